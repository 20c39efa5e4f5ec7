// The one decoder of UTF-8.  Valid is what RFC 3629 allows: no overlong form, no surrogate, nothing
// above U+10FFFF.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <optional>
#include <string>
#include <string_view>

namespace wire {

[[gnu::always_inline]] inline bool is_ascii(std::string_view text) {
  uint64_t bits = 0;
  const auto look_at = [&](size_t position, size_t size) {
    uint64_t word = 0;
    std::memcpy(&word, text.data() + position, size);
    bits |= word;
  };
  // The last word overlaps the one before it: most strings are names of some ten bytes.
  if (text.size() >= 8) {
    for (size_t i = 0; i + 8 < text.size(); i += 8) look_at(i, 8);
    look_at(text.size() - 8, 8);
  } else if (text.size() >= 4) {
    look_at(0, 4);
    look_at(text.size() - 4, 4);
  } else {
    for (const char c : text) bits |= static_cast<uint8_t>(c);
  }
  return (bits & 0x8080808080808080) == 0;
}

// Stands for what is no character.
inline constexpr uint32_t kReplacement = 0xFFFD;
inline constexpr std::string_view kReplacementUtf8 = "\xEF\xBF\xBD";

struct Utf8Character {
  uint32_t code = kReplacement;
  // If it is not valid: the bytes that Java replaces by one U+FFFD.
  size_t size = 1;
  bool is_valid = false;
};

// REQUIRES: the bytes are not empty.
Utf8Character first_character(std::string_view bytes);
// Takes a character off the text; nothing, and a byte less, if there is none that is valid.
// REQUIRES: the text is not empty.
std::optional<uint32_t> take_utf8(std::string_view& text);

// How many of the first bytes are whole, valid characters.
size_t utf8_prefix(std::string_view bytes);
bool is_utf8(std::string_view bytes);

// Text from outside, made valid as by Java's new String(bytes, UTF_8).  At most `size_max` bytes, cut
// between characters: replacement characters are longer than what they replace.
std::string decode_utf8(std::string_view bytes, size_t size_max);

// Valid UTF-8, with a \u escape for what a terminal would obey: control characters, and those that turn
// the direction of the text.  JSON on one line stays valid.
std::string escape_controls(std::string_view text);

// True of each byte of a character but the first.
constexpr bool is_utf8_continuation(char byte) {
  return (static_cast<uint8_t>(byte) & 0xC0) == 0x80;
}
// Both count the bytes that begin a character, and do not validate.
size_t count_characters(std::string_view text);
// Java's String.length(): a character above U+FFFF counts twice.
size_t utf16_length(std::string_view text);

// The two units of UTF-16 for a character.  REQUIRES: it is above U+FFFF.
constexpr std::array<uint32_t, 2> surrogate_pair(uint32_t code) {
  return {0xD800 + ((code - 0x10000) >> 10), 0xDC00 + (code & 0x3FF)};
}

// REQUIRES: a code point below 0x110000.
void append_utf8(std::string& out, uint32_t code);

}  // namespace wire
