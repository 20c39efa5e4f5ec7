// How far a log may rely on this node's wall clock to expire what it has.
//
// What a follower deletes by a wrong clock is missing when it leads.  So it believes only the time
// that its records prove: their newest timestamp, plus the monotonic time since it has seen that
// timestamp.  That time also passes in a log that is idle, or whose producers send old timestamps.
#pragma once

#include <algorithm>
#include <cstdint>

#include "wire/base/clock.h"
#include "wire/base/elapsed.h"

namespace storage {

// Each replica that does not lead is a follower here, also one that has no role yet.
enum class LogRole : uint8_t { kLeader, kFollower };

class ExpiryBound {
 public:
  // REQUIRES: `clock` outlives this.
  explicit ExpiryBound(const wire::Clock& clock) : clock_(clock) {}

  void set_role(LogRole role) { role_ = role; }
  // Also true once a test has skipped time: it does so on all brokers, and expects the effect at once.
  bool trusts_wall_clock() const {
    if (role_ == LogRole::kLeader) return true;
    const wire::TimestampMs with_all_skips = clock_.expiry_now_ms(INT64_MAX);
    return with_all_skips > clock_.wall_ms();
  }

  // The log has a record with this timestamp.
  void note_timestamp(wire::TimestampMs timestamp) {
    at_monotonic_zero_ms_ =
        std::max(at_monotonic_zero_ms_, wire::elapsed_ms(clock_.monotonic_ms(), timestamp));
  }
  // Nothing may expire that is due later.  INT64_MAX if the wall clock alone decides.
  wire::TimestampMs latest_ms() const {
    if (trusts_wall_clock()) return INT64_MAX;
    return wire::elapsed_ms(-clock_.monotonic_ms(), at_monotonic_zero_ms_);
  }

 private:
  const wire::Clock& clock_;
  LogRole role_ = LogRole::kFollower;
  wire::TimestampMs at_monotonic_zero_ms_ = INT64_MIN;
};

}  // namespace storage
