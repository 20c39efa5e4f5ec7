// The clock by which a log compacts records, and expires tombstones, markers and producers.
//
// What a follower deletes by a wrong clock is missing when it leads.  So a follower takes the time
// from its leader, and counts on with its own monotonic clock.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>

#include "wire/base/clock.h"

namespace storage {

// Each replica that does not lead is a follower here, also one that has no role yet.
enum class LogRole : uint8_t { kLeader, kFollower };

class ExpiryClock final : public wire::Clock {
 public:
  // REQUIRES: `own` outlives this.
  explicit ExpiryClock(const wire::Clock& own) : own_(own) {}

  void set_role(LogRole role) {
    role_ = role;
    leader_offset_ms_.reset();
  }
  // The leader's clock showed `time_ms` at some moment of the last `round_trip_ms`.
  void set_leader_time(wire::TimestampMs time_ms, wire::DurationMs round_trip_ms) {
    leader_offset_ms_ = std::min(time_ms, kLatestTimeMs) - monotonic_ms();
    round_trip_ms_ = round_trip_ms;
  }

  // Also true once a test has skipped time: it does so on all brokers, and expects the effect at once.
  bool trusts_wall_clock() const {
    if (role_ == LogRole::kLeader) return true;
    // A clock that is set between two readings must not look like a skip.
    const wire::TimestampMs before = own_.wall_ms();
    const wire::TimestampMs with_all_skips = own_.expiry_now_ms(INT64_MAX);
    return with_all_skips > std::max(before, own_.wall_ms());
  }
  bool knows_time() const { return leader_offset_ms_ || trusts_wall_clock(); }
  // By how much the leader's clock may be ahead of wall_ms().
  wire::DurationMs uncertainty_ms() const { return trusts_wall_clock() ? 0 : round_trip_ms_; }

  // Not ahead of the leader's clock.  0 unless knows_time(), so that nothing expires.
  wire::TimestampMs wall_ms() const override {
    return trusts_wall_clock() ? own_.wall_ms() : leader_ms();
  }
  wire::TimestampMs expiry_now_ms(wire::DurationMs lifetime_ms) const override {
    return trusts_wall_clock() ? own_.expiry_now_ms(lifetime_ms) : leader_ms();
  }
  wire::DurationMs monotonic_ms() const override { return own_.monotonic_ms(); }
  int64_t precise_ns() const override { return own_.precise_ns(); }

 private:
  // Sums do not overflow, whatever a leader sends.
  static constexpr wire::TimestampMs kLatestTimeMs = INT64_MAX / 2;

  wire::TimestampMs leader_ms() const {
    return leader_offset_ms_ ? monotonic_ms() + *leader_offset_ms_ : 0;
  }

  const wire::Clock& own_;
  LogRole role_ = LogRole::kFollower;
  std::optional<wire::DurationMs> leader_offset_ms_;  // from the monotonic clock
  wire::DurationMs round_trip_ms_ = 0;
};

}  // namespace storage
