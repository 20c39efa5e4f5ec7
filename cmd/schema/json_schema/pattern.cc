// The regular expressions of JSON Schema.  RE2 needs linear time, whatever a user has written.
// What it does not take goes to PCRE2, with a limit on its steps.
#define PCRE2_CODE_UNIT_WIDTH 8
#include <pcre2.h>
#include <re2/re2.h>

#include "cmd/schema/json_schema/nodes.h"

namespace schema::json_schema {
namespace {

template <typename T>
using Owned = std::unique_ptr<T, void (*)(T*)>;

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

struct Pattern::Backtracking {
  Owned<pcre2_code> code;
};

Pattern::Pattern(const std::string& text)
    : expression_(std::make_shared<const re2::RE2>(for_re2(text), pattern_options())) {
  if (expression_->ok()) return;
  const std::string escaped = for_re2(text);
  int error = 0;
  PCRE2_SIZE offset = 0;
  Owned<pcre2_code> code(
      pcre2_compile(reinterpret_cast<PCRE2_SPTR>(escaped.data()), escaped.size(),
                    PCRE2_UTF | PCRE2_NEVER_BACKSLASH_C, &error, &offset, nullptr),
      pcre2_code_free);
  if (code != nullptr)
    backtracking_ = std::make_shared<const Backtracking>(Backtracking{std::move(code)});
}

bool Pattern::is_malformed() const {
  const auto code = expression_->error_code();
  return code == re2::RE2::ErrorMissingBracket || code == re2::RE2::ErrorMissingParen ||
         code == re2::RE2::ErrorUnexpectedParen || code == re2::RE2::ErrorRepeatArgument ||
         code == re2::RE2::ErrorTrailingBackslash;
}

size_t Pattern::cost_of(std::string_view text) const {
  constexpr size_t kStepsOfBacktracking = 200;
  constexpr size_t kInstructionsPerStep = 128;
  if (!expression_->ok()) return kStepsOfBacktracking;
  return 1 + text.size() * static_cast<size_t>(expression_->ProgramSize()) / kInstructionsPerStep;
}

std::optional<bool> Pattern::is_found_in(std::string_view text) const {
  constexpr size_t kTextBytesMax = 1'000;
  constexpr size_t kStepsMax = 100'000;
  constexpr uint32_t kHeapKibMax = 1'024;
  if (expression_->ok()) return re2::RE2::PartialMatch({text.data(), text.size()}, *expression_);
  if (backtracking_ == nullptr || text.size() > kTextBytesMax) return std::nullopt;
  const Owned<pcre2_match_context> limits(pcre2_match_context_create(nullptr),
                                          pcre2_match_context_free);
  const Owned<pcre2_match_data> match(pcre2_match_data_create(1, nullptr), pcre2_match_data_free);
  // It counts anew from each start.
  pcre2_set_match_limit(limits.get(), static_cast<uint32_t>(kStepsMax / (1 + text.size())));
  pcre2_set_heap_limit(limits.get(), kHeapKibMax);
  const std::string subject(text);  // never null
  const int result =
      pcre2_match(backtracking_->code.get(), reinterpret_cast<PCRE2_SPTR>(subject.c_str()),
                  subject.size(), 0, 0, match.get(), limits.get());
  if (result < 0 && result != PCRE2_ERROR_NOMATCH) return std::nullopt;
  return result >= 0;
}

Pattern PatternCache::compiled(const std::string& text) const {
  constexpr size_t kPatternsKeptMax = 64;  // each may take 256 KiB
  const std::lock_guard lock(mutex_);
  if (const auto known = patterns_.find(text); known != patterns_.end()) return known->second;
  Pattern pattern(text);
  if (patterns_.size() < kPatternsKeptMax) patterns_.emplace(text, pattern);
  return pattern;
}

}  // namespace schema::json_schema
