#include "cmd/client/java_pattern.h"

#include <algorithm>
#include <optional>
#include <utility>

#define PCRE2_CODE_UNIT_WIDTH 8
#include <fmt/core.h>
#include <pcre2.h>

#include "cmd/client/errors.h"

namespace client {
namespace {

// A name has 249 characters: a pattern that needs more steps than this never ends.
constexpr uint32_t kMatchSteps = 1'000'000;
constexpr uint32_t kMatchKilobytes = 16'384;
// PCRE2 compiles no longer one.
constexpr size_t kPatternBytesMax = 65'536;

std::string pcre_message(int error) {
  unsigned char text[128] = {};
  pcre2_get_error_message(error, text, sizeof(text));
  return reinterpret_cast<const char*>(text);
}

// Rewrites what PCRE2 would refuse or misread: classes within classes, as in [a-z&&[^b]], and names such
// as \p{Digit}.
class JavaTranslation {
 public:
  explicit JavaTranslation(std::string_view java) : rest_(java) {}

  // Returns nothing if a class has no end.
  std::optional<std::string> run() {
    std::string pattern;
    while (!rest_.empty()) pattern += take("[") ? take_class(0) : take_atom(Place::kOutside);
    return is_malformed_ ? std::nullopt : std::optional(std::move(pattern));
  }

 private:
  enum class Place : bool { kOutside, kInClass };
  static constexpr int kDepthMax = 50;

  bool take(std::string_view start) {
    if (!rest_.starts_with(start)) return false;
    rest_.remove_prefix(start.size());
    return true;
  }
  std::string take_bytes(size_t size) {
    std::string bytes(rest_.substr(0, size));
    rest_.remove_prefix(bytes.size());
    return bytes;
  }
  std::string take_through(std::string_view end) {
    return take_bytes(std::min(rest_.find(end), rest_.size()) + end.size());
  }

  std::string take_atom(Place place) {
    constexpr std::pair<std::string_view, std::string_view> kPosixNames[] = {
        {"Alnum", "alnum"}, {"Blank", "blank"}, {"Cntrl", "cntrl"}, {"Digit", "digit"},
        {"Graph", "graph"}, {"Print", "print"}, {"Punct", "punct"}, {"XDigit", "xdigit"}};
    if (rest_.starts_with("\\Q")) return take_through("\\E");
    if (!rest_.starts_with("\\p{") && !rest_.starts_with("\\P{"))
      return take_bytes(rest_.starts_with('\\') ? 2 : 1);
    std::string property = take_through("}");
    for (const auto& [java, posix] : kPosixNames) {
      if (property.substr(2) != fmt::format("{{{}}}", java)) continue;
      const std::string name = fmt::format("[:{}{}:]", property[1] == 'P' ? "^" : "", posix);
      return place == Place::kInClass ? name : '[' + name + ']';
    }
    return property;
  }

  // Returns the alternatives of a class up to its end or the next &&.
  std::string take_union(int depth) {
    std::string characters = take("]") ? "\\]" : "";
    std::string classes;
    while (!rest_.empty() && !rest_.starts_with(']') && !rest_.starts_with("&&")) {
      if (rest_.starts_with("[:")) {
        // The patterns of kcat have POSIX's classes, such as [[:digit:]].
        characters += take_through("]");
      } else if (take("[")) {
        classes += '|' + take_class(depth + 1);
      } else {
        // The hyphen in [\w-.] stands for itself.
        const bool is_set =
            rest_.starts_with('\\') && rest_.substr(1, 1).find_first_of("dDsSwWpP") == 0;
        characters += take("^") ? "\\^" : take_atom(Place::kInClass);
        if (is_set && take("-")) characters += "\\-";
      }
    }
    // PCRE2 would take [.-.] for a collating element of POSIX.
    if (characters.find_first_of(".:=") == 0) characters.insert(0, "\\");
    if (!characters.empty()) classes.insert(0, "|[" + characters + ']');
    // Java ignores an empty side of &&.
    return classes.empty() ? "[\\s\\S]" : "(?:" + classes.substr(1) + ')';
  }

  // Returns a pattern for one character.  REQUIRES: the opening bracket is taken.
  std::string take_class(int depth) {
    if (depth == kDepthMax) rest_ = {};
    const bool is_negated = take("^");
    std::string pattern = take_union(depth);
    while (take("&&")) pattern = fmt::format("(?:(?={}){})", pattern, take_union(depth));
    if (!take("]")) is_malformed_ = true;
    return is_negated ? fmt::format("(?:(?!{})[\\s\\S])", pattern) : pattern;
  }

  std::string_view rest_;
  bool is_malformed_ = false;
};

}  // namespace

void JavaPattern::Release::operator()(void* code) const {
  pcre2_code_free(static_cast<pcre2_code*>(code));
}

wire::Result<JavaPattern> JavaPattern::compile(std::string_view text) {
  if (text.size() > kPatternBytesMax)
    return wrong(fmt::format("a pattern has at most {} bytes", kPatternBytesMax));
  const auto pattern = JavaTranslation(text).run();
  if (!pattern) return wrong(fmt::format("a character class lacks its ]: {}", text));
  int error = 0;
  size_t at = 0;
  pcre2_code* const code = pcre2_compile(reinterpret_cast<PCRE2_SPTR>(pattern->data()),
                                         pattern->size(), PCRE2_UTF, &error, &at, nullptr);
  if (code == nullptr) {
    return wrong(
        fmt::format("{} near index {}: {}", pcre_message(error), std::min(at, text.size()), text));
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
  return wrong(fmt::format("the pattern {} cannot be matched: {}; write a simpler one", text_,
                           pcre_message(result)));
}

}  // namespace client
