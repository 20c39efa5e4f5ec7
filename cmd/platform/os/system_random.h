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
    CHECK(::getentropy(&number, sizeof(number)) == 0);
    return number;
  }
};

}  // namespace os
