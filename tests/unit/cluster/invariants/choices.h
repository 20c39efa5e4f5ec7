// The seeded choices of a test that sends requests in an order that no real client would.
#pragma once

#include <cstdint>
#include <initializer_list>

#include "wire/base/random.h"

namespace cluster {

class Choices {
 public:
  explicit Choices(int seed) : random_(static_cast<uint64_t>(seed)) {}

  int below(int bound) { return static_cast<int>(random_.below(static_cast<uint64_t>(bound))); }
  bool one_in(int count) { return below(count) == 0; }
  template <typename T>
  T of(std::initializer_list<T> values) {
    return values.begin()[random_.below(values.size())];
  }

 private:
  wire::SeededRandom random_;
};

}  // namespace cluster
