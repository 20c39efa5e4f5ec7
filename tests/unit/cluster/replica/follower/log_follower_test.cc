#include "cluster/replica/follower/log_follower.h"

#include <memory>

#include <gtest/gtest.h>

#include "storage/fs/memory_file_system.h"
#include "storage/log/log.h"
#include "wire/records/record_batch_builder.h"

namespace cluster::replica {
namespace {

class LogFollowerTest : public ::testing::Test {
 protected:
  static constexpr wire::Uuid kId{5, 6};

  std::unique_ptr<storage::Log> open(const std::string& path) {
    EXPECT_TRUE(files_.exists("/data") || files_.make_directory("/data").ok());
    return storage::Log::open(directory_, {.name = {"tweets", 0},
                                           .path = path,
                                           .options = std::make_shared<const storage::LogOptions>(),
                                           .topic_id = kId})
        .value();
  }
  void write(storage::Log& log, wire::Epoch epoch, int records) {
    wire::RecordBatchBuilder builder;
    for (int i = 0; i < records; ++i) builder.append(clock_.wall_ms(), "key", "value");
    ASSERT_TRUE(log.append_as_leader(builder.build(), epoch).ok());
  }
  void delete_before(wire::Offset offset) {
    source_->note_high_watermark(source_->log_end_offset());
    ASSERT_TRUE(source_->increment_log_start_offset(offset).ok());
  }
  wire::Result<FetchOutcome> fetch() {
    LogFollower follower(*copy_);
    const wire::Offset offset = follower.fetch_offset();
    if (const auto diverging = find_divergence(*source_, offset, follower.last_fetched_epoch()))
      return follower.apply(
          {.diverging = diverging, .log_start_offset = source_->log_start_offset()});
    const auto read = source_->read({.offset = offset, .max_bytes = 1 << 20});
    if (!read.ok()) return follower.reset(source_->log_start_offset(), source_->log_end_offset());
    return follower.apply({.topic_id = kId,
                           .records = read->records,
                           .high_watermark = source_->noted_high_watermark(),
                           .log_start_offset = source_->log_start_offset()});
  }
  // One read ends with its segment, and a truncation starts a new one.
  static std::string batches_of(storage::Log& log) {
    std::string all;
    for (wire::Offset offset = log.log_start_offset(); offset < log.log_end_offset();) {
      const auto batch = wire::RecordBatchView::parse(log.read({.offset = offset})->records);
      all.append(batch->bytes().view());
      offset = batch->next_offset();
    }
    return all;
  }
  void expect_equal_logs() {
    for (int i = 0; i < 4; ++i) ASSERT_TRUE(fetch().ok());
    ASSERT_EQ(copy_->log_start_offset(), source_->log_start_offset());
    EXPECT_EQ(copy_->log_end_offset(), source_->log_end_offset());
    EXPECT_EQ(copy_->noted_high_watermark(), source_->noted_high_watermark());
    EXPECT_EQ(copy_->leader_epochs().entries(), source_->leader_epochs().entries());
    EXPECT_EQ(batches_of(*copy_), batches_of(*source_));
  }

  wire::ManualClock clock_;
  wire::SeededRandom random_{1};
  storage::ManualDiskExecutor disk_;
  storage::MemoryFileSystem files_{clock_};
  storage::StorageServices services_{files_, clock_, random_, disk_};
  storage::LogDirectory directory_{services_, "/data"};
  std::unique_ptr<storage::Log> source_ = open("/data/source");
  std::unique_ptr<storage::Log> copy_ = open("/data/copy");
};

TEST_F(LogFollowerTest, TruncatesADivergingEndOfTheSameLength) {
  write(*source_, 0, 2);
  ASSERT_TRUE(fetch().ok());
  write(*copy_, 1, 3);
  write(*source_, 2, 3);
  EXPECT_TRUE(std::holds_alternative<LogTruncated>(fetch().value()));
  EXPECT_EQ(copy_->log_end_offset(), 2);
  expect_equal_logs();
}

TEST_F(LogFollowerTest, AnEmptyLogCopiesASourceThatStartsInsideABatch) {
  for (int i = 0; i < 3; ++i) write(*source_, 0, 10);
  delete_before(15);
  expect_equal_logs();
}

TEST_F(LogFollowerTest, ALogThatIsTruncatedToTheMiddleOfABatchCopiesThatBatch) {
  write(*source_, 0, 10);
  ASSERT_TRUE(fetch().ok());
  write(*copy_, 0, 10);
  write(*source_, 1, 10);
  delete_before(15);
  expect_equal_logs();
}

TEST_F(LogFollowerTest, ALogWhoseOwnBatchEndsInsideTheFirstOfItsSourceStartsAgain) {
  write(*source_, 0, 10);
  ASSERT_TRUE(fetch().ok());
  write(*copy_, 0, 5);
  write(*copy_, 0, 5);
  write(*source_, 1, 10);
  delete_before(15);
  expect_equal_logs();
}

// Its producers and transactions would be those of records that were never committed.
TEST_F(LogFollowerTest, ALogThatDivergesAmongDeletedRecordsKeepsNoneOfThem) {
  write(*source_, 0, 10);
  ASSERT_TRUE(fetch().ok());
  for (int i = 0; i < 2; ++i) {
    write(*copy_, 0, 5);
    write(*source_, 1, 5);
  }
  delete_before(15);
  expect_equal_logs();
  EXPECT_EQ(copy_->segments()[0].base_offset(), 15);
}

TEST_F(LogFollowerTest, NorDoesOneThatEndsWhereALaterLeaderStarts) {
  write(*copy_, 0, 10);
  const auto outcome =
      LogFollower(*copy_).apply({.high_watermark = 10, .log_start_offset = 10, .leader_epoch = 1});
  EXPECT_TRUE(std::holds_alternative<LogTruncated>(*outcome));
  EXPECT_EQ(copy_->segments()[0].base_offset(), 10);
}

TEST_F(LogFollowerTest, DeletedRecordsOfTheSameLeaderCannotHaveDiverged) {
  write(*copy_, 1, 10);
  const auto outcome =
      LogFollower(*copy_).apply({.high_watermark = 10, .log_start_offset = 10, .leader_epoch = 1});
  EXPECT_TRUE(std::holds_alternative<LogUnchanged>(*outcome));
}

TEST_F(LogFollowerTest, FollowsTheLogStartOnlyUpToItsHighWatermark) {
  write(*copy_, 0, 10);
  ASSERT_TRUE(LogFollower(*copy_).apply({.high_watermark = 30, .log_start_offset = 20}).ok());
  EXPECT_EQ(copy_->noted_high_watermark(), 10);
  EXPECT_EQ(copy_->log_start_offset(), 10);
}

TEST_F(LogFollowerTest, LeavesOutBatchesOfAnEpochAfterThatOfTheFetch) {
  write(*source_, 1, 2);
  write(*source_, 2, 2);
  const auto records = source_->read({.max_bytes = 1 << 20})->records;
  ASSERT_TRUE(LogFollower(*copy_).apply({.records = records, .leader_epoch = 1}).ok());
  EXPECT_EQ(copy_->log_end_offset(), 2);
}

TEST_F(LogFollowerTest, RefusesAnotherTopicOfTheSameName) {
  const auto applied = LogFollower(*copy_).apply({.topic_id = {7, 8}});
  ASSERT_FALSE(applied.ok());
  EXPECT_EQ(applied.error().code, wire::ErrorCode::kInconsistentTopicId);
}

TEST_F(LogFollowerTest, DropsAnEpochWithoutRecordsBeforeTheFirstFetch) {
  write(*copy_, 0, 1);
  ASSERT_TRUE(copy_->assign_epoch(3).ok());
  LogFollower follower(*copy_);
  ASSERT_TRUE(follower.start().ok());
  EXPECT_EQ(follower.last_fetched_epoch(), 0);
  EXPECT_EQ(follower.fetch_offset(), 1);
}

}  // namespace
}  // namespace cluster::replica
