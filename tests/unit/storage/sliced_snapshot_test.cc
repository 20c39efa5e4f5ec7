#include <memory>
#include <string>

#include <gmock/gmock.h>

#include "storage/producer/producer_snapshot.h"
#include "tests/unit/storage/log_fixture.h"

namespace storage::testing {
namespace {

class SlicedSnapshotTest : public LogFixture {
 protected:
  static constexpr wire::ProducerId kProducers = 12'000;

  SlicedSnapshotTest() {
    for (wire::ProducerId id = 0; id < kProducers; ++id) add_producer(id);
    log_->note_high_watermark(100);
  }
  void add_producer(wire::ProducerId id) {
    const BatchSpec first{.producer_id = id, .producer_epoch = 0, .base_sequence = 0};
    ASSERT_TRUE(log_->append_as_leader(make_batch(first), 0).ok());
  }
  // Returns -1 if there is none that can be read.
  int64_t producers_in_snapshot(wire::Offset offset) {
    const auto bytes = read_file(files_, log_->folder().path_of(offset, kSnapshotSuffix));
    if (!bytes) return -1;
    const auto states = decode_producer_snapshot(*bytes, "", 0, INT64_MAX);
    return states ? static_cast<int64_t>(states->size()) : -1;
  }
  void expect_no_leftover() {
    expect_invariants(log_->check_invariants());
    EXPECT_THAT(names(), ::testing::Each(::testing::Not(::testing::EndsWith(".tmp"))));
  }

  std::unique_ptr<Log> log_ = open();
};

TEST_F(SlicedSnapshotTest, HasTheProducersOfTheRollWhileAppendsGoOn) {
  ASSERT_TRUE(log_->roll().ok());
  for (wire::ProducerId id = kProducers; !disk_.idle(); ++id) {
    add_producer(id);
    disk_.run_one();
  }
  EXPECT_GE(log_->log_end_offset(), kProducers + 3);
  EXPECT_EQ(producers_in_snapshot(kProducers), kProducers);
  expect_no_leftover();
}

TEST_F(SlicedSnapshotTest, ATruncationBelowItEndsIt) {
  ASSERT_TRUE(log_->roll().ok());
  disk_.run_one();
  ASSERT_TRUE(log_->truncate_to(kProducers - 1).ok());
  disk_.run_all();
  EXPECT_EQ(producers_in_snapshot(kProducers), -1);
  EXPECT_EQ(producers_in_snapshot(kProducers - 1), kProducers - 1);
  expect_no_leftover();
}

TEST_F(SlicedSnapshotTest, TheNextCheckpointMakesUpForOneThatWasLeftOut) {
  ASSERT_TRUE(log_->roll().ok());
  add_producer(kProducers);
  ASSERT_TRUE(log_->roll().ok());
  disk_.run_all();
  EXPECT_EQ(producers_in_snapshot(kProducers + 1), -1);
  sync(*log_);
  disk_.run_all();
  EXPECT_EQ(producers_in_snapshot(kProducers + 1), kProducers + 1);
}

TEST_F(SlicedSnapshotTest, AKillAfterTheDeletionOfTheirBatchesLosesNoProducer) {
  ASSERT_TRUE(log_->roll().ok());
  add_producer(kProducers);
  log_->note_high_watermark(log_->log_end_offset());
  ASSERT_TRUE(log_->increment_log_start_offset(kProducers).value());
  ASSERT_EQ(log_->apply_retention().value(), 0U);
  sync(*log_);
  ASSERT_EQ(log_->apply_retention().value(), 1U);
  log_ = open();
  EXPECT_EQ(log_->producers().size(), kProducers + 1);
}

TEST_F(SlicedSnapshotTest, AStartRecognisesARetryOfEachBatchInFlight) {
  const auto write = [this](wire::ProducerId id, int32_t sequence) {
    const BatchSpec spec{.producer_id = id, .producer_epoch = 0, .base_sequence = sequence};
    return log_->append_as_leader(make_batch(spec), 0).value().first_offset;
  };
  for (const wire::ProducerId id : {wire::ProducerId{3}, kProducers - 1}) {
    for (int32_t sequence = 1; sequence <= 5; ++sequence) write(id, sequence);
  }
  ASSERT_TRUE(log_->roll().ok());
  disk_.run_all();
  log_ = open();
  for (int32_t sequence = 1; sequence <= 5; ++sequence) {
    EXPECT_EQ(write(3, sequence), kProducers + sequence - 1);
    EXPECT_EQ(write(kProducers - 1, sequence), kProducers + sequence + 4);
  }
}

TEST_F(SlicedSnapshotTest, ACloseWritesAllAtOnce) {
  ASSERT_TRUE(log_->roll().ok());
  disk_.run_one();
  ASSERT_TRUE(log_->close().ok());
  EXPECT_EQ(producers_in_snapshot(kProducers), kProducers);
  disk_.run_all();
  expect_no_leftover();
}

TEST_F(SlicedSnapshotTest, AStartAfterAKillReadsTheProducersFromTheLog) {
  ASSERT_TRUE(log_->roll().ok());
  disk_.run_one();
  log_.reset();
  disk_.run_all();
  log_ = open();
  EXPECT_EQ(log_->producers().size(), kProducers);
  expect_no_leftover();
}

}  // namespace
}  // namespace storage::testing
