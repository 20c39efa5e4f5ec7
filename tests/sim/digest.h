// A running hash of what a simulation does. It is the same on every machine and in every build.
#pragma once

#include <cstdint>
#include <string_view>

#include "wire/base/crc32c.h"
#include "wire/base/random.h"

namespace sim {

class Digest {
 public:
  void add(int64_t number) {
    value_ = wire::SeededRandom(value_ ^ static_cast<uint64_t>(number)).next();
  }
  // CRC-32C is quick in a debug build, too.
  void add(std::string_view bytes) {
    add(static_cast<int64_t>(bytes.size()));
    add(wire::crc32c({reinterpret_cast<const uint8_t*>(bytes.data()), bytes.size()}));
  }

  uint64_t value() const { return value_; }

 private:
  uint64_t value_ = 0;
};

}  // namespace sim
