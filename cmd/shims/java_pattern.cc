#include "cmd/shims/java_pattern.h"

#define PCRE2_CODE_UNIT_WIDTH 8
#include <fmt/core.h>
#include <pcre2.h>

#include "cmd/cli/surface.h"

namespace cli::shims {
namespace {

// A name has 249 characters: a pattern that needs more steps than this never ends.
constexpr uint32_t kMatchSteps = 1'000'000;
constexpr uint32_t kMatchKilobytes = 16'384;

std::string pcre_message(int error) {
  unsigned char text[128] = {};
  pcre2_get_error_message(error, text, sizeof(text));
  return reinterpret_cast<const char*>(text);
}

// Java's [a-z&&[^b]], which would be read as other characters here.
bool has_intersection(std::string_view text) {
  bool in_class = false;
  for (size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '\\') {
      ++i;
    } else if (text[i] == '[') {
      in_class = true;
    } else if (text[i] == ']') {
      in_class = false;
    } else if (in_class && text.substr(i, 2) == "&&") {
      return true;
    }
  }
  return false;
}

}  // namespace

void JavaPattern::Release::operator()(void* code) const {
  pcre2_code_free(static_cast<pcre2_code*>(code));
}

wire::Result<JavaPattern> JavaPattern::compile(std::string_view text) {
  if (has_intersection(text)) {
    return client::wrong(
        fmt::format("{}: && between classes is not known here; write a lookahead", text));
  }
  int error = 0;
  size_t at = 0;
  pcre2_code* const code = pcre2_compile(reinterpret_cast<PCRE2_SPTR>(text.data()), text.size(),
                                         PCRE2_UTF, &error, &at, nullptr);
  if (code == nullptr) {
    return client::wrong(fmt::format("{} near index {}: {}", pcre_message(error), at, text));
  }
  return JavaPattern(std::string(text), code);
}

wire::Result<bool> JavaPattern::matches(std::string_view text) const {
  const auto* const code = static_cast<const pcre2_code*>(code_.get());
  const std::unique_ptr<pcre2_match_context, void (*)(pcre2_match_context*)> limits(
      pcre2_match_context_create(nullptr), pcre2_match_context_free);
  pcre2_set_match_limit(limits.get(), kMatchSteps);
  pcre2_set_heap_limit(limits.get(), kMatchKilobytes);
  const std::unique_ptr<pcre2_match_data, void (*)(pcre2_match_data*)> found(
      pcre2_match_data_create_from_pattern(code, nullptr), pcre2_match_data_free);
  const int result = pcre2_match(code, reinterpret_cast<PCRE2_SPTR>(text.data()), text.size(), 0,
                                 PCRE2_ANCHORED | PCRE2_ENDANCHORED, found.get(), limits.get());
  if (result >= 0) return true;
  if (result == PCRE2_ERROR_NOMATCH) return false;
  return client::wrong(fmt::format("the pattern {} cannot be matched: {}; write a simpler one",
                                   text_, pcre_message(result)));
}

}  // namespace cli::shims
