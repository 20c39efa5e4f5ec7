// Random numbers from the kernel.  For any thread.
#pragma once

#include <cstdint>

#include <sys/random.h>

#include "wire/base/check.h"
#include "wire/base/random.h"

namespace os {

// Draws no numbers ahead: a forked process would use the same ones as its parent.
class SystemRandom final : public wire::Random {
 public:
  uint64_t next() override {
    uint64_t number = 0;
    // Never interrupted or short for 256 bytes or less, once the kernel's pool is ready.
    CHECK(getrandom(&number, sizeof(number), 0) == static_cast<ssize_t>(sizeof(number)));
    return number;
  }
};

}  // namespace os
