#include "cmd/platform/security/principals/java_text.h"

#include <algorithm>
#include <span>

#include "cmd/platform/security/principals/case_tables.h"
#include "wire/base/utf8.h"

namespace security {
namespace {

struct Letter {
  int32_t code = 0;  // 0 also for a byte that is not UTF-8
  size_t size = 1;
};

Letter first_letter(std::string_view text) {
  if (text.empty()) return {};
  const wire::Utf8Character character = wire::first_character(text);
  return character.is_valid ? Letter{static_cast<int32_t>(character.code), character.size}
                            : Letter();
}

std::string to_utf8(int32_t code) {
  std::string bytes;
  wire::append_utf8(bytes, static_cast<uint32_t>(code));
  return bytes;
}

int32_t map_letter(std::span<const CaseRange> ranges, int32_t code) {
  const auto range = std::partition_point(ranges.begin(), ranges.end(),
                                          [&](const CaseRange& each) { return each.last < code; });
  const bool is_mapped =
      range != ranges.end() && code >= range->first && (code - range->first) % range->step == 0;
  return is_mapped ? code + range->offset : code;
}

bool has_case(int32_t code) {
  return map_letter(kToLower, code) != code || map_letter(kToUpper, code) != code;
}

// These two are empty for a letter that stays.
std::string lower_of(int32_t code, bool ends_word) {
  constexpr int32_t kDottedI = 0x130;
  constexpr int32_t kSigma = 0x3a3;
  if (code == kDottedI) return "i\u0307";
  if (code == kSigma && ends_word) return "\u03c2";
  const int32_t lower = map_letter(kToLower, code);
  return lower == code ? std::string() : to_utf8(lower);
}

std::string upper_of(int32_t code) {
  for (const CaseExpansion& expansion : kUpperExpansions) {
    if (expansion.letter == code) return expansion.text;
  }
  const int32_t upper = map_letter(kToUpper, code);
  return upper == code ? std::string() : to_utf8(upper);
}

}  // namespace

std::string to_case(std::string_view text, LetterCase letter_case) {
  if (letter_case == LetterCase::kUnchanged) return std::string(text);
  std::string result;
  for (int32_t previous = 0; !text.empty();) {
    const Letter letter = first_letter(text);
    const std::string_view bytes = text.substr(0, letter.size);
    text.remove_prefix(letter.size);
    const bool ends_word = has_case(previous) && !has_case(first_letter(text).code);
    const std::string mapped = letter_case == LetterCase::kLower ? lower_of(letter.code, ends_word)
                                                                 : upper_of(letter.code);
    result += mapped.empty() ? bytes : std::string_view(mapped);
    previous = letter.code;
  }
  return result;
}

}  // namespace security
