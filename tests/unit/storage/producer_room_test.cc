#include "storage/log/producer_room.h"

#include <memory>
#include <string>

#include <gmock/gmock.h>

#include "tests/unit/storage/log_fixture.h"
#include "wire/records/control_record.h"
#include "wire/records/record_batch_builder.h"

namespace storage::testing {
namespace {

class ProducerRoomTest : public LogFixture {
 protected:
  static constexpr wire::ProducerId kFree = 256;
  static constexpr wire::DurationMs kIdleMs = 600'000;
  static constexpr wire::ProducerId kRoom = 1'000;
  static constexpr int64_t kDiskBytes = 4 << 20;

  ProducerRoomTest() : LogFixture(kDiskBytes) {
    services_.producers.limit_bytes = (kRoom - kFree) * ProducerRoom::kBytesPerProducer;
  }

  wire::Result<AppendInfo> write(wire::ProducerId id, int32_t sequence = 0) {
    return write_at(clock_.wall_ms(), id, sequence);
  }
  wire::Result<AppendInfo> write_at(wire::TimestampMs timestamp, wire::ProducerId id,
                                    int32_t sequence = 0) {
    const BatchSpec spec{
        .timestamp = timestamp, .producer_id = id, .producer_epoch = 0, .base_sequence = sequence};
    auto appended = log_->append_as_leader(make_batch(spec), 0);
    if (commits_) log_->note_high_watermark(log_->log_end_offset());
    return appended;
  }
  void copy(wire::TimestampMs timestamp, wire::ProducerId id, int32_t sequence = 0) {
    const BatchSpec spec{.timestamp = timestamp,
                         .producer_id = id,
                         .producer_epoch = 0,
                         .base_sequence = sequence,
                         .base_offset = log_->log_end_offset(),
                         .leader_epoch = 0};
    ASSERT_TRUE(log_->append_as_follower(make_batch(spec), 0).ok());
  }
  void add_producers(wire::ProducerId first, wire::ProducerId end) {
    for (wire::ProducerId id = first; id < end; ++id) ASSERT_TRUE(write(id).ok()) << id;
  }
  void let_idle_time_pass() {
    clock_.advance(kIdleMs);
    log_->sweep();
    expect_invariants(log_->check_invariants());
  }
  // The segments of the producers 0 to 299, 300 to 599 and 600 to 899 are beyond retention.bytes.  Only the first
  // has found room for its snapshot.
  void expire_on_a_full_disk() {
    services_.producers_per_slice = 100;
    options_.retention_bytes = 1;
    log_ = open();
    add_producers(0, 300);
    ASSERT_TRUE(log_->roll().ok());
    disk_.run_all();
    const std::string ballast(kDiskBytes, 'x');
    ASSERT_TRUE(replace_file(files_, "/data/ballast", wire::Bytes::copy(ballast)).ok());
    for (const wire::ProducerId first : {300, 600}) {
      add_producers(first, first + 300);
      ASSERT_TRUE(log_->roll().ok());
    }
    add_producers(900, 901);
    sync(*log_);
  }
  // The producers are forgotten, and the disk has room for the snapshot of the few that stay.
  void forget_and_make_a_little_room() {
    let_idle_time_pass();
    let_idle_time_pass();
    ASSERT_TRUE(files_.remove("/data/ballast").ok());
    const std::string ballast(static_cast<size_t>(files_.space("/data")->free_bytes - 20'000), 'x');
    ASSERT_TRUE(replace_file(files_, "/data/ballast", wire::Bytes::copy(ballast)).ok());
    sync(*log_);
  }
  wire::Result<AppendInfo> write_with_log_append_time(wire::ProducerId id) {
    wire::BatchOptions options;
    options.producer_id = id;
    options.producer_epoch = 0;
    options.base_sequence = 0;
    options.log_append_time = clock_.wall_ms();
    wire::RecordBatchBuilder builder(options);
    builder.append(began_ms_, "key", "value");
    return log_->append_as_leader(builder.build(), 0);
  }
  wire::Result<AppendInfo> begin_transaction(wire::ProducerId id, wire::ProducerEpoch epoch) {
    const BatchSpec spec{.timestamp = began_ms_,
                         .producer_id = id,
                         .producer_epoch = epoch,
                         .base_sequence = 0,
                         .transactional = true};
    const AppendRules rules{
        .guard = log_->begin_verification(id, {.epoch = epoch, .first_sequence = 0}).value()};
    return log_->append_as_leader(make_batch(spec), 0, rules);
  }
  // Of the producers 0 to 699, all but the first 32 are forgotten.
  void forget_a_crowd() {
    add_producers(0, 700);
    let_idle_time_pass();
    let_idle_time_pass();
    ASSERT_EQ(log_->producers().size(), 32U);
  }
  void expect_refused_retry(wire::ProducerId id) {
    const auto refused = write_at(began_ms_, id);
    ASSERT_FALSE(refused.ok());
    EXPECT_EQ(refused.error().code, wire::ErrorCode::kPolicyViolation);
    EXPECT_THAT(refused.error().detail, ::testing::HasSubstr("20 minutes old, and may be stored"));
  }
  int64_t counted() const {
    return services_.producers.used_bytes / ProducerRoom::kBytesPerProducer;
  }

  const wire::TimestampMs began_ms_ = clock_.wall_ms();
  bool commits_ = true;
  std::unique_ptr<Log> log_ = open();
};

TEST_F(ProducerRoomTest, RefusesOnlyNewProducersWhenItIsFull) {
  add_producers(0, kRoom);
  const auto refused = write(kRoom);
  ASSERT_FALSE(refused.ok());
  EXPECT_EQ(refused.error().code, wire::ErrorCode::kPolicyViolation);
  EXPECT_THAT(refused.error().detail, ::testing::HasSubstr("odradek.producer.ids.max.bytes"));
  EXPECT_EQ(write(500).value().first_offset, 500);
  EXPECT_EQ(write(500, 1).value().first_offset, kRoom);
  EXPECT_EQ(append(*log_).first_offset, kRoom + 1);
}

TEST_F(ProducerRoomTest, ALogWithFewProducersNeitherRefusesNorForgets) {
  services_.producers.used_bytes = services_.producers.limit_bytes;
  add_producers(0, kFree);
  let_idle_time_pass();
  let_idle_time_pass();
  EXPECT_EQ(log_->producers().size(), kFree);
}

TEST_F(ProducerRoomTest, ForgetsOnlyIdleProducersWhenHalfIsUsed) {
  add_producers(0, 400);
  let_idle_time_pass();
  let_idle_time_pass();
  EXPECT_EQ(log_->producers().size(), 400U);
  ASSERT_TRUE(write(300, 1).ok());
  add_producers(400, 700);
  log_->sweep();
  EXPECT_FALSE(log_->producers().find(299));
  EXPECT_EQ(write(300, 1).value().first_offset, 400);
  EXPECT_EQ(write(400).value().first_offset, 401);
  EXPECT_LT(counted(), 100);
  EXPECT_EQ(write(299, 1).value().first_offset, 701);
}

TEST_F(ProducerRoomTest, KeepsAProducerWhoseBatchIsNotCommitted) {
  add_producers(0, 700);
  commits_ = false;
  add_producers(700, 701);
  for (int round = 0; round < 3; ++round) let_idle_time_pass();
  EXPECT_FALSE(log_->producers().find(699));
  EXPECT_EQ(write(700).value().first_offset, 700);
}

TEST_F(ProducerRoomTest, AKillBringsNoForgottenProducerBack) {
  add_producers(0, 700);
  sync(*log_);
  let_idle_time_pass();
  let_idle_time_pass();
  ASSERT_TRUE(log_->syncs().needs_checkpoint());
  sync(*log_);
  log_ = open();
  EXPECT_LT(log_->producers().size(), 100U);
}

TEST_F(ProducerRoomTest, RefusesTheLateRetryOfAForgottenProducer) {
  forget_a_crowd();
  expect_refused_retry(32);
  expect_refused_retry(699);
  EXPECT_EQ(write_at(began_ms_, 31).value().first_offset, 31);
  EXPECT_EQ(log_->log_end_offset(), 700);
}

TEST_F(ProducerRoomTest, TakesWhatCannotBeSuchARetry) {
  forget_a_crowd();
  EXPECT_TRUE(write_at(began_ms_, 700).ok());
  EXPECT_TRUE(write_at(began_ms_ + 1, 500, 1).ok());
  EXPECT_TRUE(write_at(began_ms_, 500, 2).ok());
  EXPECT_TRUE(begin_transaction(501, 0).ok());
}

TEST_F(ProducerRoomTest, TakesOldRecordsOfANewProducerFromEachBrokersBlock) {
  for (const wire::ProducerId block : {0, 2'000, 3'000}) add_producers(block, block + 250);
  let_idle_time_pass();
  let_idle_time_pass();
  sync(*log_);
  log_ = open();
  for (const wire::ProducerId id : {249, 2'249, 3'249}) expect_refused_retry(id);
  for (const wire::ProducerId id : {250, 1'000, 2'250, 3'250})
    EXPECT_TRUE(write_at(began_ms_, id).ok()) << id;
}

TEST_F(ProducerRoomTest, RefusesTheLateRetryAfterAKillAndATruncation) {
  services_.producers_per_slice = 7;
  forget_a_crowd();
  add_producers(700, 701);
  ASSERT_TRUE(write(0, 1).ok());
  ASSERT_TRUE(log_->roll().ok());
  disk_.run_all();
  sync(*log_);
  commits_ = false;
  add_producers(701, 702);
  log_ = open();
  expect_refused_retry(699);
  ASSERT_TRUE(log_->truncate_to(702).ok());
  expect_refused_retry(699);
}

TEST_F(ProducerRoomTest, TheDoubtEndsWhenTheProducersWouldHaveExpired) {
  forget_a_crowd();
  clock_.advance(options_.producer_id_expiration_ms);
  log_->sweep();
  EXPECT_TRUE(write_at(began_ms_, 699).ok());
}

TEST_F(ProducerRoomTest, KeepsAProducerWithATimestampOfTheFuture) {
  add_producers(0, 700);
  ASSERT_TRUE(write_at(began_ms_ + 10 * kIdleMs, 700).ok());
  let_idle_time_pass();
  let_idle_time_pass();
  EXPECT_TRUE(log_->producers().find(700));
  EXPECT_TRUE(write(699, 1).ok());
}

TEST_F(ProducerRoomTest, ForgetsNoBatchUpToTheLastOneWithLogAppendTime) {
  add_producers(0, 499);
  ASSERT_TRUE(write_with_log_append_time(499).ok());
  ASSERT_TRUE(log_->close().ok());
  log_ = open();
  add_producers(500, 700);
  let_idle_time_pass();
  let_idle_time_pass();
  EXPECT_EQ(log_->producers().size(), 500U);
}

TEST_F(ProducerRoomTest, RefusesTheLateRetryThatGetsLogAppendTime) {
  forget_a_crowd();
  EXPECT_FALSE(write_with_log_append_time(699).ok());
  EXPECT_TRUE(write_with_log_append_time(700).ok());
}

TEST_F(ProducerRoomTest, AdmitsForgottenProducersUpToTwiceTheShare) {
  add_producers(0, kRoom);
  EXPECT_FALSE(begin_transaction(kRoom, 0).ok());
  ASSERT_TRUE(begin_transaction(kRoom + 1, 3).ok());
  wire::ProducerId id = kRoom + 2;
  while (id < 3 * kRoom && write(id, 7).ok()) ++id;
  EXPECT_EQ(log_->producers().size(), 2 * kRoom - kFree);
  EXPECT_FALSE(begin_transaction(3 * kRoom, 3).ok());
}

TEST_F(ProducerRoomTest, MarkersDoNotGrowItBeyondTwiceTheShare) {
  for (wire::ProducerId id = 0; id < 5 * kRoom; ++id) {
    const wire::Bytes marker = wire::build_end_transaction_batch(
        {.producer_id = id, .producer_epoch = 1}, clock_.wall_ms());
    ASSERT_TRUE(log_->append_as_leader(marker, 0, {.origin = AppendOrigin::kCoordinator}).ok());
    ASSERT_LE(counted(), 2 * (kRoom - kFree)) << id;
  }
}

TEST_F(ProducerRoomTest, ABacklogLeavesHalfOfTheShareToNewProducers) {
  clock_.advance(2 * kIdleMs);
  for (wire::ProducerId id = 0; id < 5 * kRoom; ++id) {
    copy(began_ms_, id);
    ASSERT_LE(counted(), (kRoom - kFree) / 2) << id;
  }
  expect_refused_retry(100);
  add_producers(5 * kRoom, 5 * kRoom + (kRoom - kFree) / 2);
}

TEST_F(ProducerRoomTest, AFollowerKeepsAnActiveProducerWithOldTimestamps) {
  clock_.advance(2 * kIdleMs);
  copy(began_ms_, 500);
  for (wire::ProducerId id = 501; id < 500 + kRoom; ++id) copy(clock_.wall_ms(), id);
  copy(began_ms_, 500, 1);
  EXPECT_TRUE(write_at(began_ms_, 500, 2).ok());
}

TEST_F(ProducerRoomTest, TakesNewProducersAgainAfterTheIdleTime) {
  add_producers(0, kRoom);
  let_idle_time_pass();
  EXPECT_FALSE(write(kRoom).ok());
  let_idle_time_pass();
  EXPECT_TRUE(write(kRoom).ok());
}

TEST_F(ProducerRoomTest, BatchesAfterATruncationAreNotIdle) {
  add_producers(0, 700);
  let_idle_time_pass();
  ASSERT_TRUE(log_->truncate_to(100).ok());
  add_producers(100, 700);
  let_idle_time_pass();
  EXPECT_TRUE(log_->producers().find(100));
  EXPECT_FALSE(log_->producers().find(99));
}

TEST_F(ProducerRoomTest, CountsWhatALogLoadsAndFreesItAtItsEnd) {
  add_producers(0, 300);
  log_.reset();
  EXPECT_EQ(counted(), 0);
  log_ = open();
  EXPECT_EQ(counted(), 300 - kFree);
}

TEST_F(ProducerRoomTest, AKillAfterRetentionOnAFullDiskLosesNoProducer) {
  expire_on_a_full_disk();
  ASSERT_TRUE(log_->apply_retention().ok());
  log_ = open();
  EXPECT_EQ(log_->producers().size(), 901U);
}

TEST_F(ProducerRoomTest, RetentionOnAFullDiskDeletesIdleAndUnwantedBatches) {
  expire_on_a_full_disk();
  ASSERT_TRUE(log_->increment_log_start_offset(600).value());
  EXPECT_EQ(log_->apply_retention().value(), 2U);
  EXPECT_EQ(log_->apply_retention().value(), 0U);
  forget_and_make_a_little_room();
  EXPECT_EQ(log_->apply_retention().value(), 1U);
}

TEST_F(ProducerRoomTest, AKillAfterRetentionOfIdleBatchesOnAFullDiskLetsNoRetryIn) {
  services_.producers.limit_bytes = INT64_MAX;
  expire_on_a_full_disk();
  ASSERT_EQ(log_->apply_retention().value(), 1U);
  forget_and_make_a_little_room();
  ASSERT_EQ(log_->apply_retention().value(), 2U);
  log_ = open();
  expect_refused_retry(899);
}

// That write would take the directory offline.
TEST_F(ProducerRoomTest, ForgettingWritesNoSnapshotThatStillHasNoRoom) {
  expire_on_a_full_disk();
  ASSERT_TRUE(log_->apply_retention().ok());
  let_idle_time_pass();
  let_idle_time_pass();
  sync(*log_);
  EXPECT_FALSE(files_.exists("/data/tweets-0/00000000000000000901.snapshot"));
}

TEST_F(ProducerRoomTest, RetentionOnAFullDiskAlsoWaitsAfterAKill) {
  expire_on_a_full_disk();
  log_ = open();
  log_->note_high_watermark(log_->log_end_offset());
  EXPECT_EQ(log_->apply_retention().value(), 1U);
  log_ = open();
  EXPECT_EQ(log_->producers().size(), 901U);
}

TEST_F(ProducerRoomTest, AStartRecognisesARetryAfterAllRecordsHaveExpired) {
  options_.retention_ms = 1'000;
  log_ = open();
  add_producers(0, 3);
  clock_.advance(2 * options_.retention_ms);
  ASSERT_TRUE(log_->apply_retention().ok());
  sync(*log_);
  ASSERT_EQ(log_->apply_retention().value(), 1U);
  for (int start = 0; start < 2; ++start) log_ = open();
  EXPECT_EQ(write_at(began_ms_, 2).value().first_offset, 2);
}

TEST_F(ProducerRoomTest, RetentionGoesOnWhenTheSnapshotHasRoom) {
  expire_on_a_full_disk();
  ASSERT_TRUE(files_.remove("/data/ballast").ok());
  ASSERT_TRUE(log_->apply_retention().ok());
  sync(*log_);
  ASSERT_TRUE(log_->continue_retention().ok());
  EXPECT_EQ(log_->segments().size(), 1U);
  log_ = open();
  EXPECT_EQ(log_->producers().size(), 901U);
}

TEST_F(ProducerRoomTest, RetentionInMemoryDoesNotWait) {
  services_.has_lasting_files = false;
  expire_on_a_full_disk();
  EXPECT_EQ(log_->apply_retention().value(), 3U);
}

}  // namespace
}  // namespace storage::testing
