#include "cluster/share/in_flight_records.h"

#include <string>
#include <vector>

#include <fmt/core.h>
#include <gtest/gtest.h>

#include "cluster/share/record_selection.h"

namespace cluster::share {
namespace {

using share_state::StateBatch;
using wire::ErrorCode;
using wire::Offset;

// A log of 100 batches of 10 records.
class RecordsInFlight : public ::testing::Test {
 protected:
  static constexpr int8_t kGap = 0, kAccept = 1, kRelease = 2, kReject = 3, kRenew = 4;

  RecordsInFlight() {
    config_.share_record_lock_duration_ms = 1'000;
    config_.share_delivery_count_limit = 5;
    config_.share_partition_max_record_locks = 100;
    for (Offset first = 0; first < 1'000; first += 10) log_.push_back({first, first + 9, 100});
  }

  // "0-9x1 10-19x2": offsets and delivery counts.
  std::string acquire(Owner owner, int64_t max_records, int32_t batch_size = 500) {
    const auto selection =
        select_records(records_, {owner, mode_, max_records, batch_size, now_ms_}, config_, log_,
                       log_.back().last_offset);
    records_.acquire(selection);
    std::string text;
    for (const auto& each : acquired_records(selection)) {
      text += fmt::format("{}{}-{}x{}", text.empty() ? "" : " ", each.first_offset,
                          each.last_offset, each.delivery_count);
    }
    return text;
  }
  share_state::StateResult begin(Owner owner, const std::vector<AcknowledgementBatch>& batches) {
    return records_.acknowledge(owner, batches, ++write_, config_, now_ms_);
  }
  ErrorCode acknowledge(Owner owner, const std::vector<AcknowledgementBatch>& batches) {
    const auto state = begin(owner, batches);
    records_.complete_write(write_, true);
    return state ? ErrorCode::kNone : state.error().code;
  }

  groups::GroupConfig config_;
  std::vector<storage::BatchExtent> log_;
  InFlightRecords records_;
  AcquireMode mode_ = AcquireMode::kBatchOptimized;
  wire::DurationMs now_ms_ = 0;
  WriteId write_ = 0;
};

TEST_F(RecordsInFlight, AreAcquiredInWholeBatchesAndDividedByTheBatchSize) {
  EXPECT_EQ(acquire(1, 15), "0-19x1");
  EXPECT_EQ(acquire(2, 50, 15), "20-39x1 40-59x1 60-69x1");
  EXPECT_EQ(acknowledge(2, {{20, 69, {kRelease}}}), ErrorCode::kNone);
  EXPECT_EQ(acquire(1, 1), "20-39x2");
}

TEST_F(RecordsInFlight, RecordLimitCutsBatches) {
  mode_ = AcquireMode::kRecordLimit;
  EXPECT_EQ(acquire(1, 13, 5), "0-12x1");
  EXPECT_EQ(acquire(2, 3), "13-15x1");
  EXPECT_EQ(acquire(1, 6), "16-19x1 20-21x1");
}

TEST_F(RecordsInFlight, AreLimitedFromTheStartOffsetButStillRedelivered) {
  EXPECT_EQ(acquire(1, 500), "0-99x1");
  EXPECT_EQ(acknowledge(1, {{1, 98, {kAccept}}}), ErrorCode::kNone);
  EXPECT_EQ(records_.next_offset(config_), wire::kNoOffset);
  EXPECT_EQ(acknowledge(1, {{99, 99, {kRelease}}}), ErrorCode::kNone);
  EXPECT_EQ(acquire(2, 500), "99-99x2");
  EXPECT_EQ(acknowledge(1, {{0, 0, {kReject}}}), ErrorCode::kNone);
  EXPECT_EQ(records_.start_offset(), 99);
  EXPECT_EQ(acquire(2, 500), "100-199x1");
}

TEST_F(RecordsInFlight, AnAcknowledgementTakesEffectWithItsWrite) {
  acquire(1, 10);
  const auto state = begin(1, {{0, 4, {kAccept, kAccept, kRelease, kGap, kReject}}});
  ASSERT_TRUE(state.ok());
  EXPECT_EQ(state->batches, (std::vector<StateBatch>{{0, 1, 2, 1}, {2, 2, 0, 1}, {3, 4, 4, 1}}));
  EXPECT_EQ(state->start_offset, 0);
  EXPECT_EQ(state->delivery_complete_count, 4);
  EXPECT_EQ(records_.next_offset(config_), 10);
  records_.complete_write(write_, true);
  EXPECT_EQ(records_.start_offset(), 2);
  EXPECT_EQ(records_.next_offset(config_), 2);
}

TEST_F(RecordsInFlight, StayWithTheirOwnerAfterAFailedWrite) {
  acquire(1, 10);
  ASSERT_TRUE(begin(1, {{0, 9, {kAccept}}}).ok());
  EXPECT_TRUE(records_.expire_locks(config_, 5'000).batches.empty());
  records_.complete_write(write_, false);
  EXPECT_EQ(records_.next_deadline_ms(), 1'000);
  EXPECT_EQ(acknowledge(1, {{0, 9, {kAccept}}}), ErrorCode::kNone);
}

TEST_F(RecordsInFlight, ARefusedAcknowledgementChangesNothing) {
  EXPECT_EQ(acknowledge(1, {{0, 0, {kAccept}}}), ErrorCode::kInvalidRecordState);
  acquire(1, 10);
  acquire(2, 10);
  const auto before = records_.ranges();
  EXPECT_EQ(acknowledge(1, {{0, 19, {kAccept}}}), ErrorCode::kInvalidRecordState);
  EXPECT_EQ(acknowledge(1, {{0, 5, {kAccept}}, {5, 9, {kAccept}}}), ErrorCode::kInvalidRecordState);
  EXPECT_EQ(acknowledge(2, {{10, 20, {kAccept}}}), ErrorCode::kInvalidRequest);
  EXPECT_EQ(acknowledge(2, {{10, INT64_MAX, {kAccept}}}), ErrorCode::kInvalidRequest);
  config_.share_renew_acknowledge_enable = false;
  EXPECT_EQ(acknowledge(1, {{0, 1, {kAccept, kRenew}}}), ErrorCode::kInvalidRecordState);
  EXPECT_EQ(records_.ranges(), before);
}

TEST_F(RecordsInFlight, ARenewalWritesNothing) {
  acquire(1, 10);
  now_ms_ = 900;
  EXPECT_TRUE(begin(1, {{0, 4, {kRenew}}})->batches.empty());
  EXPECT_EQ(records_.expire_locks(config_, 1'000).batches, (std::vector<StateBatch>{{5, 9, 0, 1}}));
  EXPECT_EQ(records_.next_deadline_ms(), 1'900);
}

TEST_F(RecordsInFlight, DeliveriesShrinkTowardsTheLimit) {
  log_.resize(2);
  for (const char* expected : {"0-19x1", "0-19x2", "0-19x3", "0-9x4", "0-0x5", "1-1x5"}) {
    EXPECT_EQ(acquire(1, 500), expected);
    records_.expire_locks(config_, 1'000);
  }
  EXPECT_EQ(records_.start_offset(), 2);
}

TEST_F(RecordsInFlight, AbortedBatchesAreArchived) {
  log_[1].is_aborted = log_[3].is_aborted = true;
  EXPECT_EQ(acquire(1, 40), "0-9x1 20-29x1");
  EXPECT_EQ(acknowledge(1, {{0, 9, {kAccept}}, {20, 29, {kAccept}}}), ErrorCode::kNone);
  EXPECT_EQ(records_.start_offset(), 40);
}

TEST_F(RecordsInFlight, AreRestoredWithTheOffsetsBetweenTheirBatches) {
  const std::vector<StateBatch> stored = {{5, 6, 2, 1}, {35, 39, 0, 2}, {40, 49, 4, 1}};
  records_ = *InFlightRecords::restore(5, stored);
  EXPECT_EQ(acquire(1, 5), "7-19x1");
  EXPECT_EQ(acquire(1, 25), "20-34x1 35-39x3 50-59x1");
  for (const StateBatch& damaged : std::vector<StateBatch>{
           {9, 8, 0, 1}, {6, 7, 0, 1}, {7, 7, 5, 1}, {7, 7, 0, -1}, {7, INT64_MAX, 0, 1}}) {
    EXPECT_FALSE(InFlightRecords::restore(5, std::vector{stored[0], damaged}).ok());
  }
}

TEST(ShareAcknowledgementBatches, MustAscendAndHaveKnownTypes) {
  using Batches = std::vector<AcknowledgementBatch>;
  EXPECT_TRUE(are_valid(Batches{{0, 9, {1}}, {10, 11, {0, 3}}}, false));
  EXPECT_TRUE(are_valid(Batches{{0, 9, {4}}}, true));
  for (const Batches& invalid : std::vector<Batches>{{{1, 0, {1}}},
                                                     {{-2, 0, {1}}},
                                                     {{0, 0, {}}},
                                                     {{0, 2, {1, 1}}},
                                                     {{-1, INT64_MAX, {1, 1}}},
                                                     {{0, 0, {4}}},
                                                     {{0, 0, {-1}}},
                                                     {{5, 9, {1}}, {0, 4, {1}}}}) {
    EXPECT_FALSE(are_valid(invalid, false));
  }
}

}  // namespace
}  // namespace cluster::share
