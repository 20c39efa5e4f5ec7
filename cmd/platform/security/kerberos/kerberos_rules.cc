#include "cmd/platform/security/kerberos/kerberos_rules.h"

#include <algorithm>
#include <utility>

#include <fmt/core.h>

#include "cluster/config/config_text.h"
#include "wire/base/number.h"

namespace security {
namespace {

constexpr std::string_view kKerberosRulesSetting = "sasl.kerberos.principal.to.local.rules";

bool take(std::string_view& text, std::string_view expected) {
  if (!text.starts_with(expected)) return false;
  text.remove_prefix(expected.size());
  return true;
}

// Up to this character; takes that, too.
std::optional<std::string_view> take_until(std::string_view& text, char end) {
  const size_t at = text.find(end);
  if (at == std::string_view::npos) return std::nullopt;
  const std::string_view part = text.substr(0, at);
  text.remove_prefix(at + 1);
  return part;
}

wire::Error no_rule(std::string_view text) {
  return cluster::config::invalid_config(fmt::format(
      "{}: \"{}\" is no rule: write DEFAULT, or RULE:[1:$1](pattern)s/from/to/g with /L "
      "or /U behind it for lower or upper case",
      kKerberosRulesSetting, text));
}

// "anna/admin@EXAMPLE.COM": the realm first, as the formats of rules count them.
std::vector<std::string> components_of(std::string_view principal) {
  const size_t at = principal.find('@');
  const std::string_view name = principal.substr(0, at);
  const size_t slash = name.find('/');
  std::vector<std::string> components = {std::string(principal.substr(at + 1)),
                                         std::string(name.substr(0, slash))};
  if (slash != std::string_view::npos) components.emplace_back(name.substr(slash + 1));
  return components;
}

// Nothing if it names a component that is not there.
std::optional<std::string> fill_in(std::string_view format,
                                   const std::vector<std::string>& components) {
  std::string text;
  while (!format.empty()) {
    const size_t dollar = std::min(format.find('$'), format.size());
    text += format.substr(0, dollar);
    format.remove_prefix(dollar);
    if (!take(format, "$")) break;
    const size_t digits = std::min(format.find_first_not_of("0123456789"), format.size());
    const auto number = wire::parse_number<size_t>(format.substr(0, digits));
    if (!number || *number >= components.size()) return std::nullopt;
    text += components[*number];
    format.remove_prefix(digits);
  }
  return text;
}

bool is_plain(std::string_view name) {
  return name.find_first_of("/@") == std::string_view::npos;
}

}  // namespace

wire::Result<KerberosRules::Rule> KerberosRules::parse_rule(std::string_view text) {
  Rule rule;
  const std::string_view whole = text;
  rule.is_default = text == "DEFAULT";
  if (rule.is_default) return rule;
  if (!take(text, "RULE:[")) return no_rule(whole);
  const auto components = take_until(text, ':');
  const auto number = wire::parse_number<size_t>(components.value_or(""));
  const auto format = take_until(text, ']');
  if (!number || !format) return no_rule(whole);
  rule.components = *number;
  rule.format = *format;
  if (take(text, "(")) {
    const auto pattern = take_until(text, ')');
    if (!pattern) return no_rule(whole);
    auto compiled = NamePattern::compile(kKerberosRulesSetting, *pattern);
    if (!compiled.ok()) return compiled.error();
    rule.match = *std::move(compiled);
  }
  if (take(text, "s/")) {
    const auto from = take_until(text, '/');
    const auto to = take_until(text, '/');
    if (!from || !to) return no_rule(whole);
    auto compiled = NamePattern::compile(kKerberosRulesSetting, *from);
    if (!compiled.ok()) return compiled.error();
    rule.from = *std::move(compiled);
    rule.to = *to;
    rule.from->warn_of_bad_replacement(kKerberosRulesSetting, rule.to);
    if (take(text, "g")) rule.count = NamePattern::Count::kAll;
  }
  take(text, "/");
  if (take(text, "L")) {
    rule.letters = LetterCase::kLower;
  } else if (take(text, "U")) {
    rule.letters = LetterCase::kUpper;
  }
  if (!text.empty()) return no_rule(whole);
  return rule;
}

wire::Result<KerberosRules> KerberosRules::parse(const std::vector<std::string>& rules,
                                                 std::string default_realm) {
  KerberosRules parsed;
  parsed.default_realm_ = std::move(default_realm);
  for (const std::string& text : rules) {
    auto rule = parse_rule(text);
    if (!rule.ok()) return rule.error();
    parsed.rules_.push_back(*std::move(rule));
  }
  return parsed;
}

std::optional<std::string> KerberosRules::apply(std::string_view principal) const {
  const auto components = components_of(principal);
  // Kafka knows no names of three parts.
  if (std::any_of(components.begin(), components.end(),
                  [](const std::string& each) { return !is_plain(each); })) {
    return std::nullopt;
  }
  for (const Rule& rule : rules_) {
    std::optional<std::string> user;
    if (rule.is_default) {
      if (components.front() == default_realm_) user = components[1];
    } else if (rule.components == components.size() - 1) {
      user = fill_in(rule.format, components);
      if (!user) return std::nullopt;
      const auto matches = rule.match ? rule.match->matches(*user) : wire::Result<bool>(true);
      if (!matches.ok()) return std::nullopt;
      if (!*matches) continue;
      if (rule.from) {
        auto replaced = rule.from->replace(*user, rule.to, rule.count);
        if (!replaced.ok()) return std::nullopt;
        user = *std::move(replaced);
      }
    }
    if (!user) continue;
    if (!is_plain(*user)) return std::nullopt;
    return to_case(*user, rule.letters);
  }
  return std::nullopt;
}

}  // namespace security
