// The zigzag varints of Avro's data, and of the message indexes in front of Protobuf's.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace schema {

// Removes it from the front of `data`.  Nothing if that ends too early, or it has more than 64 bits.
inline std::optional<uint64_t> take_unsigned_varint(std::string_view& data) {
  uint64_t bits = 0;
  for (unsigned shift = 0; shift < 64 && !data.empty(); shift += 7) {
    const auto byte = static_cast<uint8_t>(data.front());
    data.remove_prefix(1);
    bits |= uint64_t{byte & 0x7FU} << shift;
    if (byte < 0x80) return bits;
  }
  return std::nullopt;
}

inline std::optional<int64_t> take_varint(std::string_view& data) {
  const auto bits = take_unsigned_varint(data);
  if (!bits) return std::nullopt;
  return static_cast<int64_t>((*bits >> 1) ^ (0 - (*bits & 1)));
}

// Removes the one at the front.
inline void erase_varint(std::string& data) {
  std::string_view rest = data;
  take_unsigned_varint(rest);
  data.erase(0, data.size() - rest.size());
}

inline void append_unsigned_varint(uint64_t bits, std::string& to) {
  for (; bits >= 0x80; bits >>= 7) to += static_cast<char>(bits | 0x80);
  to += static_cast<char>(bits);
}

inline void append_varint(int64_t value, std::string& to) {
  append_unsigned_varint((static_cast<uint64_t>(value) << 1) ^ static_cast<uint64_t>(value >> 63),
                         to);
}

}  // namespace schema
