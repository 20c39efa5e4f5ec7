// The regular expressions of JSON Schema.  RE2 needs linear time, whatever a user has written.
#include <re2/re2.h>

#include "cmd/schema/json_schema/nodes.h"

namespace schema::json_schema {
namespace {

// JavaScript and Java write \u00e4 where RE2 has \x{00e4}.
std::string for_re2(std::string text) {
  constexpr size_t kDigits = 4;
  for (size_t at = 0; (at = text.find('\\', at)) != std::string::npos; at += 2) {
    if (at + 2 + kDigits <= text.size() && text[at + 1] == 'u' && text[at + 2] != '{')
      text.replace(at, 2 + kDigits, "\\x{" + text.substr(at + 2, kDigits) + "}");
  }
  return text;
}

re2::RE2::Options pattern_options() {
  re2::RE2::Options options;
  options.set_log_errors(false);
  options.set_never_capture(true);
  options.set_max_mem(256 << 10);
  return options;
}

}  // namespace

Pattern::Pattern(const std::string& text)
    : expression_(std::make_shared<const re2::RE2>(for_re2(text), pattern_options())) {}

bool Pattern::is_malformed() const {
  const auto code = expression_->error_code();
  return code == re2::RE2::ErrorMissingBracket || code == re2::RE2::ErrorMissingParen ||
         code == re2::RE2::ErrorUnexpectedParen || code == re2::RE2::ErrorRepeatArgument ||
         code == re2::RE2::ErrorTrailingBackslash;
}

std::optional<bool> Pattern::is_found_in(std::string_view text) const {
  if (!expression_->ok()) return std::nullopt;
  return re2::RE2::PartialMatch({text.data(), text.size()}, *expression_);
}

}  // namespace schema::json_schema
