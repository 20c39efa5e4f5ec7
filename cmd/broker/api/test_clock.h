// The clock of a broker with odradek.test.control: a test can skip time.
//
// Wall clock and monotonic clock stay real.  Only what was stamped before a skip counts as older
// (expiry_now_ms()).  So records that clients stamp afterwards are new, and nothing is stored with a
// time in the future.  Lives on shard 0.
#pragma once

#include <atomic>
#include <cstddef>
#include <vector>

#include "wire/base/clock.h"

namespace api {

class TestClock final : public wire::Clock {
 public:
  // REQUIRES: `real` outlives this.
  explicit TestClock(const wire::Clock& real) : real_(real), timeouts_(*this) {}
  TestClock(const TestClock&) = delete;
  TestClock& operator=(const TestClock&) = delete;

  wire::TimestampMs wall_ms() const override { return real_.wall_ms(); }
  wire::DurationMs monotonic_ms() const override { return real_.monotonic_ms(); }
  int64_t precise_ns() const override { return real_.precise_ns(); }
  wire::TimestampMs expiry_now_ms(wire::DurationMs lifetime_ms) const override;

  // The same, but its monotonic time jumps with each skip: for quotas and the locks of share groups.
  const wire::Clock& timeouts() const { return timeouts_; }
  // By how much timeouts() is ahead.  From any thread.
  wire::DurationMs jumped_ms() const { return jumped_ms_; }

  // What is stamped before `at_ms` becomes `duration_ms` older.
  void skip(wire::TimestampMs at_ms, wire::DurationMs duration_ms);
  // Everything has its real age again.  timeouts() jumps on, so that quotas forget past traffic.
  void forget_skips();
  // Since forget_skips().
  wire::DurationMs skipped_ms() const { return skipped_ms_; }
  size_t skip_count() const { return skips_.size(); }

 private:
  struct Skip {
    wire::TimestampMs at_ms;
    wire::DurationMs duration_ms;
  };
  class Timeouts final : public wire::Clock {
   public:
    explicit Timeouts(const TestClock& clock) : clock_(clock) {}
    wire::TimestampMs wall_ms() const override { return clock_.wall_ms(); }
    wire::DurationMs monotonic_ms() const override {
      return clock_.monotonic_ms() + clock_.jumped_ms_;
    }
    int64_t precise_ns() const override { return clock_.precise_ns(); }
    wire::TimestampMs expiry_now_ms(wire::DurationMs lifetime_ms) const override {
      return clock_.expiry_now_ms(lifetime_ms);
    }

   private:
    const TestClock& clock_;
  };

  const wire::Clock& real_;
  const Timeouts timeouts_;
  std::vector<Skip> skips_;  // the oldest first
  wire::DurationMs skipped_ms_ = 0;
  std::atomic<wire::DurationMs> jumped_ms_ = 0;
};

}  // namespace api
