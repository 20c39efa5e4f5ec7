// The encodings in which people save configuration: Notepad writes a byte-order mark, PowerShell's `>` UTF-16, and Java
// reads properties as ISO-8859-1.  Whoever reads a file decodes it here, and goes on in UTF-8.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "wire/base/result.h"

namespace wire {

// What a line means that is not valid UTF-8.
enum class LegacyLines : uint8_t {
  kRefuse,  // JSON, YAML and CSV are UTF-8
  // Of properties: ISO-8859-1, with the letters of windows-1252 where that has control characters.
  kLatin1,
};

// The text of a file as UTF-8, without a byte-order mark.  UTF-16 is recognized with and without one.
// INVALID_CONFIG names the line that cannot be read, and what to do.
Result<std::string> decode_text(std::string_view bytes, LegacyLines legacy);

// Makes UTF-8 of UTF-16 that arrives in pieces.
class Utf16Decoder {
 public:
  enum class Order : bool { kLittleEndian, kBigEndian };
  explicit Utf16Decoder(Order order) : order_(order) {}

  void append(std::string_view bytes, std::string& out);
  // Whether the bytes ended in the middle of a character.
  bool is_cut() const { return half_.has_value() || high_surrogate_ != 0; }

 private:
  void append_unit(uint16_t unit, std::string& out);

  const Order order_;
  std::optional<uint8_t> half_;  // the first byte of a unit
  uint16_t high_surrogate_ = 0;
};

// The byte order that a byte-order mark of UTF-16 tells.
std::optional<Utf16Decoder::Order> utf16_mark(std::string_view bytes);

inline constexpr std::string_view kUtf8Mark = "\xEF\xBB\xBF";

}  // namespace wire
