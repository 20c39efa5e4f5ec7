#include "cmd/platform/security/principals/name_pattern.h"

#define PCRE2_CODE_UNIT_WIDTH 8
#include <algorithm>
#include <array>
#include <optional>
#include <utility>
#include <vector>

#include <fmt/core.h>
#include <pcre2.h>

#include "cluster/config/config_text.h"
#include "wire/base/log.h"
#include "wire/base/text.h"
#include "wire/base/utf8.h"

namespace security {
namespace {

using cluster::config::invalid_config;

// Java's \p{Alpha} and its kin are ASCII.  PCRE2 lacks them, or reads them as Unicode's.
constexpr std::array<std::string_view, 13> kPosixClasses = {
    "Lower", "Upper", "ASCII", "Alpha", "Digit",  "Alnum", "Punct",
    "Graph", "Print", "Blank", "Cntrl", "XDigit", "Space"};

// Takes a backslash and what belongs to it off the pattern, and gives it in PCRE2's syntax.
std::string take_escape(std::string_view& pattern, bool in_class) {
  const auto take = [&](size_t size) {
    std::string taken(pattern.substr(0, size));
    pattern.remove_prefix(taken.size());
    return taken;
  };
  if (pattern.starts_with("\\Q")) return take(std::min(pattern.find("\\E"), pattern.size()) + 2);
  if (pattern.starts_with("\\u")) return fmt::format("\\x{{{}}}", take(6).substr(2));
  for (const std::string_view name : kPosixClasses) {
    const bool is_negated = pattern.starts_with(fmt::format("\\P{{{}}}", name));
    if (!is_negated && !pattern.starts_with(fmt::format("\\p{{{}}}", name))) continue;
    take(name.size() + 4);
    const std::string posix = fmt::format("[:{}{}:]", is_negated ? "^" : "", wire::to_lower(name));
    return in_class ? posix : "[" + posix + "]";
  }
  return take(2);
}

// Nothing for && and for classes within classes, which PCRE2 would take for other characters.
std::optional<std::string> to_pcre(std::string_view pattern) {
  std::string text;
  bool in_class = false;
  while (!pattern.empty()) {
    if (pattern.front() == '\\') {
      text += take_escape(pattern, in_class);
      continue;
    }
    size_t size = 1;
    if (!in_class && pattern.front() == '[') {
      in_class = true;
      if (pattern.substr(size).starts_with('^')) ++size;
      if (pattern.substr(size).starts_with(']')) ++size;
    } else if (in_class && pattern.starts_with("[:")) {
      size = std::min(pattern.find(']'), pattern.size() - 1) + 1;
    } else if (in_class && (pattern.front() == '[' || pattern.starts_with("&&"))) {
      return std::nullopt;
    } else if (pattern.front() == ']') {
      in_class = false;
    }
    text += pattern.substr(0, size);
    pattern.remove_prefix(size);
  }
  return text;
}

const pcre2_code* code_of(const std::shared_ptr<void>& code) {
  return static_cast<const pcre2_code*>(code.get());
}

size_t count_groups(const pcre2_code* code) {
  uint32_t count = 0;
  pcre2_pattern_info(code, PCRE2_INFO_CAPTURECOUNT, &count);
  return count;
}

// Takes what follows a $ off the replacement.  Of $12 the largest number counts that is a group.
wire::Result<size_t> take_group(std::string_view& text, const pcre2_code* code) {
  if (text.starts_with('{')) {
    const size_t end = text.find('}');
    if (end == std::string_view::npos) return invalid_config("${ is not closed");
    const std::string name(text.substr(1, end - 1));
    text.remove_prefix(end + 1);
    const int group =
        pcre2_substring_number_from_name(code, reinterpret_cast<PCRE2_SPTR>(name.c_str()));
    if (group < 0) return invalid_config("the pattern has no group with the name " + name);
    return static_cast<size_t>(group);
  }
  std::optional<size_t> group;
  for (; !text.empty() && text.front() >= '0' && text.front() <= '9'; text.remove_prefix(1)) {
    const size_t longer = group.value_or(0) * 10 + static_cast<size_t>(text.front() - '0');
    if (longer > count_groups(code)) break;
    group = longer;
  }
  if (!group) return invalid_config("a $ names no group of the pattern; write \\$ for the sign");
  return *group;
}

// A part of a replacement: text, and perhaps a group behind it.
struct Part {
  std::string text;
  std::optional<size_t> group;
};

wire::Result<std::vector<Part>> parse_replacement(std::string_view text, const pcre2_code* code) {
  std::vector<Part> parts(1);
  while (!text.empty()) {
    const char c = text.front();
    text.remove_prefix(1);
    if (c == '$') {
      const auto group = take_group(text, code);
      if (!group.ok()) return group.error();
      parts.back().group = *group;
      parts.emplace_back();
    } else if (c == '\\') {
      if (text.empty()) return invalid_config("it ends with a backslash");
      parts.back().text += text.front();
      text.remove_prefix(1);
    } else {
      parts.back().text += c;
    }
  }
  return parts;
}

// The matches of a pattern in one name.
class Matcher {
 public:
  Matcher(const pcre2_code* code, const std::string& name)
      : code_(code),
        name_(name),
        data_(pcre2_match_data_create_from_pattern(code, nullptr), pcre2_match_data_free) {}

  wire::Result<bool> find(size_t from, uint32_t options) {
    const int result = pcre2_match(code_, reinterpret_cast<PCRE2_SPTR>(name_.data()), name_.size(),
                                   from, options, data_.get(), nullptr);
    if (result > 0 || result == PCRE2_ERROR_NOMATCH) return result > 0;
    return invalid_config(fmt::format("the name cannot be matched (PCRE2 error {})", result));
  }

  size_t begin(size_t group) const { return pcre2_get_ovector_pointer(data_.get())[2 * group]; }
  size_t end(size_t group) const { return pcre2_get_ovector_pointer(data_.get())[2 * group + 1]; }

  std::string fill_in(const std::vector<Part>& parts) const {
    std::string text;
    for (const auto& [literal, group] : parts) {
      text += literal;
      if (group && begin(*group) != PCRE2_UNSET)
        text += name_.substr(begin(*group), end(*group) - begin(*group));
    }
    return text;
  }

 private:
  const pcre2_code* const code_;
  const std::string& name_;
  const std::unique_ptr<pcre2_match_data, void (*)(pcre2_match_data*)> data_;
};

}  // namespace

wire::Result<NamePattern> NamePattern::compile(std::string_view setting, std::string_view pattern) {
  const auto text = to_pcre(pattern);
  if (!text) {
    return invalid_config(
        fmt::format("{}: the pattern {} has && or [ within a class, which is not supported: write "
                    "one class, or a lookahead",
                    setting, pattern));
  }
  // In Java a dot matches no line end of any kind.
  const std::unique_ptr<pcre2_compile_context, void (*)(pcre2_compile_context*)> context(
      pcre2_compile_context_create(nullptr), pcre2_compile_context_free);
  pcre2_set_newline(context.get(), PCRE2_NEWLINE_ANY);
  int error = 0;
  size_t at = 0;
  pcre2_code* const code = pcre2_compile(reinterpret_cast<PCRE2_SPTR>(text->data()), text->size(),
                                         PCRE2_UTF, &error, &at, context.get());
  if (code == nullptr) {
    return invalid_config(
        fmt::format("{}: the pattern {} is wrong near character {}", setting, pattern, at));
  }
  return NamePattern(std::shared_ptr<void>(
      code, [](void* compiled) { pcre2_code_free(static_cast<pcre2_code*>(compiled)); }));
}

size_t NamePattern::group_count() const {
  return count_groups(code_of(code_));
}

wire::Result<bool> NamePattern::matches(const std::string& name) const {
  return Matcher(code_of(code_), name).find(0, PCRE2_ANCHORED | PCRE2_ENDANCHORED);
}

wire::Result<std::string> NamePattern::replace(const std::string& name,
                                               std::string_view replacement, Count count) const {
  const auto parts = parse_replacement(replacement, code_of(code_));
  Matcher matcher(code_of(code_), name);
  std::string text;
  size_t copied = 0;
  for (size_t from = 0; from <= name.size();) {
    const auto found = matcher.find(from, 0);
    if (!found.ok()) return found.error();
    if (!*found) break;
    if (!parts.ok()) return parts.error();
    text += name.substr(copied, matcher.begin(0) - copied) + matcher.fill_in(*parts);
    from = copied = matcher.end(0);
    if (count == Count::kFirst) break;
    if (matcher.begin(0) != from) continue;
    // Behind an empty match the search goes on a character later.
    ++from;
    while (from < name.size() && wire::is_utf8_continuation(name[from])) ++from;
  }
  return text + name.substr(copied);
}

void NamePattern::warn_of_bad_replacement(std::string_view setting,
                                          std::string_view replacement) const {
  const auto parts = parse_replacement(replacement, code_of(code_));
  if (parts.ok()) return;
  wire::log::warn("{}: clients that match the rule with the replacement {} are refused: {}",
                  setting, replacement, parts.error().detail);
}

}  // namespace security
