// Fixed-width integers as the protocol and the files have them: big-endian, at any address.
#pragma once

#include <bit>
#include <concepts>
#include <cstdint>
#include <cstring>

namespace wire {

static_assert(std::endian::native == std::endian::little, "big_endian.h swaps always");

template <std::integral T>
T load_big_endian(const uint8_t* from) {
  T raw;
  std::memcpy(&raw, from, sizeof(raw));
  return std::byteswap(raw);
}

template <std::integral T>
void store_big_endian(uint8_t* to, T value) {
  const T raw = std::byteswap(value);
  std::memcpy(to, &raw, sizeof(raw));
}

}  // namespace wire
