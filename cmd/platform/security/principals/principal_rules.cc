#include "cmd/platform/security/principals/principal_rules.h"

#include <algorithm>
#include <utility>

#include <fmt/core.h>

#include "cluster/config/config_text.h"
#include "cmd/platform/security/principals/name_pattern.h"
#include "wire/base/text.h"

namespace security {
namespace {

constexpr std::string_view kSetting = "ssl.principal.mapping.rules";
constexpr std::string_view kDefault = "DEFAULT";
constexpr std::string_view kRule = "RULE:";

// Up to the next `/` without a backslash in front; takes that, too.
std::optional<std::string_view> take_part(std::string_view& text) {
  for (size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '\\') {
      ++i;
    } else if (text[i] == '/') {
      const std::string_view part = text.substr(0, i);
      text.remove_prefix(i + 1);
      return part;
    }
  }
  return std::nullopt;
}

// Kafka takes $3 for text if the pattern has groups, but no third one.
std::string escape_missing_groups(std::string_view replacement, size_t groups) {
  std::string text;
  for (size_t i = 0; i < replacement.size(); ++i) {
    const char next = i + 1 < replacement.size() ? replacement[i + 1] : '\0';
    const bool is_missing =
        groups > 0 && next >= '1' && next <= '9' && static_cast<size_t>(next - '0') > groups;
    if (replacement[i] == '$' && is_missing) text += '\\';
    text += replacement[i];
    if (replacement[i] == '\\' && i + 1 < replacement.size()) text += replacement[++i];
  }
  return text;
}

}  // namespace

PrincipalRules::PrincipalRules() : rules_(1) {}

wire::Result<PrincipalRules> PrincipalRules::parse(std::string_view text) {
  PrincipalRules rules;
  rules.rules_.clear();
  const auto wrong = [&](std::string_view at) {
    return cluster::config::invalid_config(
        fmt::format("ssl.principal.mapping.rules: \"{}\" is no rule: write DEFAULT, or "
                    "RULE:pattern/replacement/ with L or U behind it for lower or upper case",
                    at));
  };
  for (text = wire::trim_start(text); !text.empty(); text = wire::trim_start(text)) {
    if (text.front() == ',') {
      text.remove_prefix(1);
      continue;
    }
    const std::string_view whole = text;
    Rule& rule = rules.rules_.emplace_back();
    if (text.starts_with(kDefault)) {
      text.remove_prefix(kDefault.size());
    } else if (text.starts_with(kRule)) {
      text.remove_prefix(kRule.size());
      const auto pattern = take_part(text);
      const auto replacement = take_part(text);
      if (!pattern || !replacement) return wrong(whole);
      auto compiled = NamePattern::compile(kSetting, *pattern);
      if (!compiled.ok()) return compiled.error();
      rule.pattern = std::make_shared<NamePattern>(*std::move(compiled));
      rule.replacement = escape_missing_groups(*replacement, rule.pattern->group_count());
      rule.pattern->warn_of_bad_replacement(kSetting, rule.replacement);
      if (text.starts_with('L')) rule.letters = LetterCase::kLower;
      if (text.starts_with('U')) rule.letters = LetterCase::kUpper;
      if (rule.letters != LetterCase::kUnchanged) text.remove_prefix(1);
    } else {
      return wrong(whole);
    }
    text = wire::trim_start(text);
    if (!text.empty() && text.front() != ',') return wrong(whole);
    text = text.substr(std::min<size_t>(1, text.size()));
  }
  if (rules.rules_.empty()) return PrincipalRules();
  return rules;
}

std::optional<std::string> PrincipalRules::apply(const std::string& name) const {
  for (const Rule& rule : rules_) {
    if (rule.pattern == nullptr) return name;
    const auto matches = rule.pattern->matches(name);
    if (!matches.ok()) return std::nullopt;
    if (!*matches) continue;
    // As Kafka: each match is replaced, and a pattern without ^ and $ may match more than once.
    const auto user = rule.pattern->replace(name, rule.replacement, NamePattern::Count::kAll);
    if (!user.ok()) return std::nullopt;
    return to_case(*user, rule.letters);
  }
  return std::nullopt;
}

}  // namespace security
