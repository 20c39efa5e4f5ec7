// A follower keeps what its leader keeps, whatever the records' timestamps are.  Each history runs
// with a right clock (parameter false) and with a wrong one.
#include "tests/unit/storage/compaction_fixture.h"

namespace storage::testing {
namespace {

class FollowerClock : public CompactionFixture, public ::testing::WithParamInterface<bool> {
 protected:
  static constexpr wire::DurationMs kHour = 3'600'000;
  static constexpr wire::DurationMs kDay = 24 * kHour;

  // Only the wall clock of the follower.
  void shift(wire::DurationMs by_ms) {
    if (!GetParam()) return;
    const wire::DurationMs uptime_ms = clock_.monotonic_ms();
    clock_ = wire::ManualClock(clock_.wall_ms() + by_ms - uptime_ms);
    clock_.advance(uptime_ms);
  }
  wire::TimestampMs leader_ms() const { return first_ms_ + clock_.monotonic_ms(); }
  void start() {
    const wire::Offset end = log_ ? log_->log_end_offset() : 0;
    if (log_) {
      ASSERT_TRUE(log_->close().ok());
    }
    LogOpen opening = log_ ? how(true, end) : how();
    opening.role = LogRole::kFollower;
    log_ = Log::open(*directory_, std::move(opening)).value();
    log_->expiry().set_leader_time(leader_ms(), 0);
  }
  void put_at(KeyValue record, wire::TimestampMs at_ms, wire::BatchOptions options = {}) {
    ASSERT_TRUE(log_->append_as_leader(make_keyed_batch({record}, options, at_ms), 0).ok());
  }
  void put(KeyValue record, wire::DurationMs age_ms = 0, wire::BatchOptions options = {}) {
    put_at(record, leader_ms() - age_ms, options);
  }
  bool keeps_first() {
    log_->swaps().compacted_offset.reset();
    seal_and_compact(*log_);
    const auto first = batches(*log_).at(0);
    return first.base_offset() == 0 && first.record_count() == 1;
  }
  void expect_first_to_stay_for_a_day() {
    clock_.advance(kDay - 1);
    EXPECT_TRUE(keeps_first());
    clock_.advance(1);
    EXPECT_FALSE(keeps_first());
  }
  void check_clock_ahead() {
    ASSERT_TRUE(keeps_first());
    shift(8 * kDay);
    expect_first_to_stay_for_a_day();
  }
  void check_clock_behind_then_lead(wire::DurationMs by_ms) {
    shift(-by_ms);
    ASSERT_TRUE(keeps_first());
    shift(by_ms);
    start();
    log_->expiry().set_role(LogRole::kLeader);
    expect_first_to_stay_for_a_day();
  }
  void start_with_retention() {
    options_.compact = false;
    options_.delete_by_retention = true;
    options_.retention_ms = kDay;
    start();
  }
  void copy_without_timestamp() {
    wire::BatchOptions options;
    options.base_offset = log_->log_end_offset();
    ASSERT_TRUE(
        log_->append_as_follower(make_keyed_batch({{"a", "1"}}, options, wire::kNoTimestamp)).ok());
  }
  void expect_retention_of_a_day_as_leader() {
    start();
    log_->expiry().set_role(LogRole::kLeader);
    log_->note_high_watermark(1);
    clock_.advance(kDay);
    EXPECT_EQ(log_->apply_retention().value(), 0U);
    clock_.advance(1);
    EXPECT_EQ(log_->apply_retention().value(), 1U);
  }
  void check_compaction_lag(wire::DurationMs age_ms, wire::DurationMs next_age_ms) {
    options_.min_compaction_lag_ms = kDay;
    start();
    put({"a", "1"}, age_ms);
    seal(*log_);
    put({"b", "1"}, next_age_ms);
    shift(8 * kDay);
    EXPECT_EQ(find_cleanable(*log_)->upper_bound_offset, 0);
    clock_.advance(kDay - age_ms);
    EXPECT_EQ(find_cleanable(*log_)->upper_bound_offset, 1);
  }
  void check_producer_expiry(wire::DurationMs age_ms, wire::DurationMs next_age_ms) {
    start();
    put({"a", "1"}, age_ms, of_producer(7, 0));
    put({"b", "1"}, next_age_ms, of_producer(8, 0));
    shift(8 * kDay);
    clock_.advance(options_.producer_id_expiration_check_ms);
    log_->sweep();
    EXPECT_TRUE(log_->producers().find(7));
    clock_.advance(kDay - age_ms);
    log_->sweep();
    EXPECT_FALSE(log_->producers().find(7));
  }

  const wire::TimestampMs first_ms_ = clock_.wall_ms() - clock_.monotonic_ms();
  const KeyValue tombstone_{"a", std::nullopt};
  std::unique_ptr<Log> log_;
};

TEST_P(FollowerClock, AheadOldTombstoneAlone) {
  start();
  put(tombstone_, 9 * kDay);
  check_clock_ahead();
}

TEST_P(FollowerClock, AheadOldTombstone) {
  start();
  put(tombstone_, 9 * kDay);
  put({"b", "1"});
  check_clock_ahead();
}

TEST_P(FollowerClock, BehindOldTombstone) {
  start();
  put(tombstone_, 9 * kDay);
  check_clock_behind_then_lead(8 * kDay);
}

TEST_P(FollowerClock, AheadCurrentTombstoneCompactedLate) {
  start();
  put(tombstone_);
  clock_.advance(2 * kDay);
  put({"b", "1"});
  check_clock_ahead();
}

TEST_P(FollowerClock, BehindCurrentTombstoneCompactedLate) {
  start();
  put(tombstone_);
  clock_.advance(2 * kDay);
  put({"b", "1"});
  check_clock_behind_then_lead(kDay);
}

TEST_P(FollowerClock, AheadMarkerCompactedLate) {
  start();
  append_marker(*log_, 7, false);
  clock_.advance(2 * kDay);
  put({"b", "1"});
  check_clock_ahead();
}

TEST_P(FollowerClock, BehindMarkerCompactedLate) {
  start();
  append_marker(*log_, 7, false);
  clock_.advance(2 * kDay);
  put({"b", "1"});
  check_clock_behind_then_lead(kDay);
}

TEST_P(FollowerClock, CompactionLagOfAnOldRecord) {
  check_compaction_lag(kDay - kHour / 2, 0);
}

TEST_P(FollowerClock, CompactionLagBesideAFutureTimestamp) {
  check_compaction_lag(kDay - kHour / 2, -kHour);
}

TEST_P(FollowerClock, ProducerOfAnOldRecord) {
  check_producer_expiry(kDay - kHour / 2, 0);
}

TEST_P(FollowerClock, ProducerBesideAFutureTimestamp) {
  check_producer_expiry(kDay - kHour / 2, -kHour);
}

TEST_P(FollowerClock, AheadWithRecordsWithoutTimestamps) {
  start();
  put(tombstone_);
  ASSERT_TRUE(keeps_first());
  shift(8 * kDay);
  put_at({"b", "1"}, wire::kNoTimestamp);
  EXPECT_TRUE(keeps_first());
}

TEST_P(FollowerClock, TombstoneGoesDespiteDailyRestarts) {
  start();
  put(tombstone_);
  for (int day = 0; day < 3; ++day) {
    clock_.advance(kDay - 60'000);
    put({"b", "1"});
    keeps_first();
    clock_.advance(60'000);
    start();
  }
  EXPECT_FALSE(keeps_first());
}

TEST_P(FollowerClock, BehindRecordWithoutTimestampThenLeads) {
  start_with_retention();
  shift(-8 * kDay);
  copy_without_timestamp();
  shift(8 * kDay);
  expect_retention_of_a_day_as_leader();
}

TEST_P(FollowerClock, BehindTruncationThenLeads) {
  start_with_retention();
  copy_without_timestamp();
  copy_without_timestamp();
  shift(-8 * kDay);
  ASSERT_TRUE(log_->truncate_to(1).ok());
  sync(*log_);
  shift(8 * kDay);
  expect_retention_of_a_day_as_leader();
}

TEST_P(FollowerClock, BehindRecoveryOfATornEndThenLeads) {
  start_with_retention();
  copy_without_timestamp();
  copy_without_timestamp();
  const auto file = log_->segments().active().file().value();
  ASSERT_TRUE(file->truncate(file->size().value() - 1).ok());
  log_.reset();
  shift(-8 * kDay);
  start();
  ASSERT_EQ(log_->log_end_offset(), 1);
  shift(8 * kDay);
  expect_retention_of_a_day_as_leader();
}

INSTANTIATE_TEST_SUITE_P(All, FollowerClock, ::testing::Bool());

}  // namespace
}  // namespace storage::testing
