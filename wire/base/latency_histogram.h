// Counts durations in fixed buckets.  A bucket has those that are longer than the previous bound, and
// not longer than its own.  Not thread-safe.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>

namespace wire {

class LatencyHistogram {
 public:
  static constexpr std::array<uint32_t, 17> kBoundsMicros = {
      50,     100,     250,     500,     1'000,     2'500,     5'000,     10'000,    25'000,
      50'000, 100'000, 250'000, 500'000, 1'000'000, 2'500'000, 5'000'000, 10'000'000};

  void add(uint64_t micros) {
    size_t bucket = 0;
    while (bucket < kBoundsMicros.size() && micros > kBoundsMicros[bucket]) ++bucket;
    ++buckets_[bucket];
    sum_micros_ += micros;
  }
  void merge(const LatencyHistogram& other) {
    for (size_t i = 0; i < buckets_.size(); ++i) buckets_[i] += other.buckets_[i];
    sum_micros_ += other.sum_micros_;
  }

  // One for each bound, and what is longer than the last.
  std::span<const uint64_t> buckets() const { return buckets_; }
  uint64_t sum_micros() const { return sum_micros_; }

 private:
  std::array<uint64_t, kBoundsMicros.size() + 1> buckets_{};
  uint64_t sum_micros_ = 0;
};

}  // namespace wire
