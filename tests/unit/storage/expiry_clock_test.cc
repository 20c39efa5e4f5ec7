#include "storage/log/expiry_clock.h"

#include <gmock/gmock.h>

#include "storage/log/retention.h"
#include "tests/unit/storage/compaction_fixture.h"

namespace storage::testing {
namespace {

class FollowerExpiry : public CompactionFixture {
 protected:
  static constexpr wire::DurationMs kDay = 86'400'000;

  // The monotonic clock stays.
  void shift_wall_clock(wire::DurationMs shift_ms) {
    const wire::DurationMs uptime_ms = clock_.monotonic_ms();
    clock_ = wire::ManualClock(clock_.wall_ms() + shift_ms - uptime_ms);
    clock_.advance(uptime_ms);
  }
  std::unique_ptr<Log> open_follower() {
    LogOpen opening = how();
    opening.role = LogRole::kFollower;
    return Log::open(*directory_, std::move(opening)).value();
  }
  // A marker whose transaction has no records, and a tombstone.
  void append_deletions(Log& log) {
    append_marker(log, 7, false);
    append_keyed(log, {{"a", std::nullopt}});
  }
  // One round sets the horizons, and the next applies them.
  int64_t records_after_compactions(Log& log) {
    for (int round = 0; round < 2; ++round) {
      log.swaps().compacted_offset.reset();
      seal_and_compact(log);
    }
    int64_t records = 0;
    for (const auto& batch : batches(log)) records += batch.record_count();
    return records;
  }
  void use_retention() {
    options_.compact = false;
    options_.delete_by_retention = true;
  }
};

TEST_F(FollowerExpiry, RetentionByTimeAndSizeWaitsForLeadership) {
  use_retention();
  options_.retention_bytes = 0;
  const auto log = open_follower();
  append(*log);
  seal(*log);
  clock_.advance(8 * kDay);
  EXPECT_EQ(log->apply_retention().value(), 0U);
  log->expiry().set_role(LogRole::kLeader);
  EXPECT_EQ(log->apply_retention().value(), 1U);
}

TEST_F(FollowerExpiry, ActiveSegmentGoesOnceItIsAllBelowTheStart) {
  use_retention();
  options_.file_delete_delay_ms = 0;
  const auto log = open_follower();
  append(*log, {.count = 2});
  log->note_high_watermark(2);
  for (const wire::Offset start : {1, 2}) {
    ASSERT_TRUE(log->increment_log_start_offset(start).ok());
    ASSERT_TRUE(delete_segments_below_start(*log).ok());
    EXPECT_EQ(log->size_bytes() == 0, start == 2);
  }
  disk_.run_all();
  EXPECT_THAT(names(), ::testing::Not(::testing::Contains(::testing::HasSubstr("0.log"))));
}

TEST_F(FollowerExpiry, CompactionWaitsForALeadersTime) {
  const auto log = open_follower();
  append_deletions(*log);
  seal(*log);
  const Cleanable without_time = find_cleanable(*log).value();
  EXPECT_EQ(without_time.dirty_bytes, 0);
  EXPECT_FALSE(plan_compaction(*log, without_time).ok());
  log->expiry().set_leader_time(clock_.wall_ms(), 0);
  EXPECT_EQ(find_cleanable(*log)->dirty_bytes, log->size_bytes());
}

TEST_F(FollowerExpiry, ADelayedResponseShortensNoHorizon) {
  const auto log = open_follower();
  append_deletions(*log);
  log->expiry().set_leader_time(clock_.wall_ms() - 60'000, 60'000);
  EXPECT_EQ(records_after_compactions(*log), 2);
  clock_.advance(kDay - 1);
  // Here the request was delayed.
  log->expiry().set_leader_time(clock_.wall_ms(), 60'000);
  EXPECT_EQ(records_after_compactions(*log), 2);
  clock_.advance(1);
  EXPECT_EQ(records_after_compactions(*log), 0);
}

TEST_F(FollowerExpiry, LongestDeleteRetentionDoesNotOverflow) {
  options_.delete_retention_ms = INT64_MAX;
  const auto log = open();
  append_deletions(*log);
  EXPECT_EQ(records_after_compactions(*log), 2);
}

TEST_F(FollowerExpiry, MaxCompactionLagCountsByTheLeadersClock) {
  options_.max_compaction_lag_ms = kDay;
  const auto log = open_follower();
  log->expiry().set_leader_time(clock_.wall_ms(), 0);
  append_keyed(*log, {{"a", "1"}});
  seal(*log);
  shift_wall_clock(-8 * kDay);
  clock_.advance(kDay);
  EXPECT_FALSE(find_cleanable(*log)->overdue);
  clock_.advance(1);
  EXPECT_TRUE(find_cleanable(*log)->overdue);
}

TEST_F(FollowerExpiry, AnIdleSegmentRollsByTheLeadersClock) {
  options_.max_compaction_lag_ms = kDay;
  const auto log = open_follower();
  const wire::TimestampMs leader_ms = clock_.wall_ms();
  log->expiry().set_leader_time(leader_ms, 0);
  shift_wall_clock(-8 * kDay);
  ASSERT_TRUE(log->append_as_follower(make_keyed_batch({{"a", "1"}}, {}, leader_ms)).ok());
  clock_.advance(kDay + 1);
  ASSERT_TRUE(roll_overdue(*log).ok());
  EXPECT_EQ(log->segments().size(), 2U);
}

TEST_F(FollowerExpiry, ClockAheadExpiresNoProducerAtAStartOrLater) {
  auto log = open_follower();
  append_keyed(*log, {{"a", "1"}}, of_producer(7, 0));
  ASSERT_TRUE(log->close().ok());
  shift_wall_clock(8 * kDay);
  LogOpen opening = how(true, 1);
  opening.role = LogRole::kFollower;
  log = Log::open(*directory_, std::move(opening)).value();
  clock_.advance(options_.producer_id_expiration_check_ms);
  log->sweep();
  EXPECT_TRUE(log->producers().find(7));
  log->expiry().set_leader_time(clock_.wall_ms() - 8 * kDay, 0);
  clock_.advance(kDay);
  log->sweep();
  EXPECT_FALSE(log->producers().find(7));
}

TEST_F(FollowerExpiry, ALogWithoutALeadersTimeExpiresNoVerification) {
  const auto log = open_follower();
  const VerificationGuard guard = log->begin_verification(7, {.epoch = 0}).value();
  clock_.advance(options_.producer_id_expiration_check_ms);
  log->sweep();
  EXPECT_EQ(log->begin_verification(7, {.epoch = 0}).value(), guard);
}

TEST_F(FollowerExpiry, RecordsWithoutTimestampsAreRetainedByTheirFile) {
  use_retention();
  const auto log = open();
  for (int i = 0; i < 2; ++i) append(*log, {.timestamp = wire::kNoTimestamp});
  EXPECT_TRUE(retains_records_below(*log, 1).value());
  clock_.advance(8 * kDay);
  EXPECT_FALSE(retains_records_below(*log, 1).value());
}

}  // namespace
}  // namespace storage::testing
