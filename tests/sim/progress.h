// Reports the digests of a series of seeds, and how far the series has come.
#pragma once

#include <chrono>
#include <cstdint>
#include <cstdio>

#include <fmt/core.h>

#include "sim/digest.h"

namespace sim {

class Progress {
 public:
  Progress(uint64_t seeds, bool prints_digests)
      : seeds_(seeds), prints_digests_(prints_digests || seeds == 1) {}

  // REQUIRES: the calls come in the order of the seeds.
  void add(uint64_t seed, uint64_t digest) {
    ++done_;
    all_.add(static_cast<int64_t>(digest));
    if (prints_digests_) {
      fmt::print("digest of seed {}: {:016x}\n", seed, digest);
    } else if (seconds() >= reported_at_ + kIntervalSeconds) {
      reported_at_ = seconds();
      fmt::print("{} of {} seeds after {:.0f} s\n", done_, seeds_, reported_at_);
    }
    std::fflush(stdout);
  }
  void add_failure() { ++done_; }
  void print_total() const {
    if (done_ > 1) fmt::print("digest of all seeds: {:016x}\n", all_.value());
  }
  double seconds() const {
    return std::chrono::duration<double>(std::chrono::steady_clock::now() - started_).count();
  }

 private:
  static constexpr double kIntervalSeconds = 10;

  const uint64_t seeds_;
  const bool prints_digests_;
  const std::chrono::steady_clock::time_point started_ = std::chrono::steady_clock::now();
  double reported_at_ = 0;
  uint64_t done_ = 0;
  Digest all_;
};

}  // namespace sim
