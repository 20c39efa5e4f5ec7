// Retention by time of segments that a start has found, and that may be damaged.
#include <memory>
#include <string>

#include <gmock/gmock.h>

#include "tests/unit/storage/manifest_fixture.h"

namespace storage::testing {
namespace {

using RetentionAfterStartTest = ManifestTest;

TEST_F(RetentionAfterStartTest, AMissingSegmentDoesNotExpireWithOlderRecordsBehindIt) {
  clock_.advance(120'000);
  for (const wire::DurationMs age_ms : {0, 120'000, 0}) {
    ASSERT_TRUE(log_->roll().ok());
    append(*log_, {.timestamp = clock_.wall_ms() - age_ms});
  }
  log_->note_high_watermark(log_->log_end_offset());
  settle();
  stop();
  ASSERT_TRUE(files_.remove(path(16, kLogSuffix)).ok());
  options_.retention_ms = 60'000;
  start();
  ASSERT_TRUE(log_->apply_retention().ok());
  EXPECT_EQ(log_->log_start_offset(), 16);
}

TEST_F(RetentionAfterStartTest, AShortSegmentDoesNotExpireByTheRecordsThatAreLeft) {
  ASSERT_TRUE(log_->roll().ok());
  append(*log_, {.timestamp = clock_.wall_ms()});
  const auto old_bytes = static_cast<size_t>(log_->segments().active().size());
  clock_.advance(120'000);
  append(*log_, {.timestamp = clock_.wall_ms()});
  ASSERT_TRUE(log_->roll().ok());
  append(*log_, {.timestamp = clock_.wall_ms()});
  log_->note_high_watermark(log_->log_end_offset());
  settle();
  stop();
  put(path(16, kLogSuffix), content(path(16, kLogSuffix)).substr(0, old_bytes));
  options_.retention_ms = 60'000;
  start();
  ASSERT_TRUE(log_->apply_retention().ok());
  EXPECT_EQ(log_->log_start_offset(), 16);
}

// With more segments than descriptors, a pass that has to open each would begin again for ever.
TEST_F(RetentionAfterStartTest, SegmentsThatThisProcessHasWrittenExpireUnread) {
  clock_.advance(120'000);
  ASSERT_TRUE(log_->roll().ok());
  append(*log_, {.timestamp = clock_.wall_ms() - 120'000});
  ASSERT_TRUE(log_->roll().ok());
  log_->note_high_watermark(log_->log_end_offset());
  settle();
  const auto file = *files_.open(path(16, kLogSuffix), OpenMode::kUpdate);
  ASSERT_TRUE(file->write(0, wire::Bytes::adopt(std::string(30, '\0'))).ok());
  options_.retention_ms = 60'000;
  log_->set_options(std::make_shared<LogOptions>(options_));
  log_->expiry().set_role(LogRole::kLeader);
  ASSERT_TRUE(log_->apply_retention().ok());
  EXPECT_EQ(log_->log_start_offset(), 17);
}

TEST_F(RetentionAfterStartTest, SegmentsWithoutTimestampsExpireInOnePass) {
  for (int i = 0; i < 3; ++i) {
    ASSERT_TRUE(log_->roll().ok());
    append(*log_, {.timestamp = wire::kNoTimestamp, .value_size = 600'000});
    append(*log_, {.timestamp = wire::kNoTimestamp, .value_size = 600'000});
  }
  log_->note_high_watermark(log_->log_end_offset());
  stop();
  clock_.advance(120'000);
  options_.retention_ms = 60'000;
  start();
  ASSERT_TRUE(log_->apply_retention().ok());
  EXPECT_TRUE(log_->empty());
}

TEST_F(RetentionAfterStartTest, NoRecordsExpireByAnOldFileTimeWithAnEmptyTimeIndex) {
  options_.retention_ms = 60'000;
  stop();
  put(path(0, kTimeIndexSuffix), "");
  (*files_.open(path(0, kLogSuffix), OpenMode::kUpdate))->set_modified(clock_.wall_ms() - 120'000);
  start();
  EXPECT_EQ(log_->apply_retention().value(), 0U);
}

TEST_F(RetentionAfterStartTest, NorByTheBatchesBeforeADamagedOne) {
  clock_.advance(120'000);
  ASSERT_TRUE(log_->roll().ok());
  append(*log_, {.timestamp = clock_.wall_ms() - 120'000});
  const auto second = static_cast<size_t>(log_->segments().active().size());
  append(*log_, {.timestamp = clock_.wall_ms()});
  ASSERT_TRUE(log_->roll().ok());
  log_->note_high_watermark(log_->log_end_offset());
  stop();
  put(path(16, kTimeIndexSuffix), "");
  const std::string whole = content(path(16, kLogSuffix));
  options_.retention_ms = 60'000;
  // Of its length, and of its first timestamp.
  for (const size_t byte : {8U, 27U}) {
    std::string damaged = whole;
    damaged[second + byte] ^= '\x80';
    put(path(16, kLogSuffix), damaged);
    start();
    ASSERT_TRUE(log_->segments()[log_->segments().index_of(16)].check_timestamps().value());
    ASSERT_TRUE(log_->apply_retention().ok());
    EXPECT_EQ(log_->log_start_offset(), 16) << byte;
    stop();
  }
}

TEST_F(RetentionAfterStartTest, ADamagedTimestampKeepsNoSegmentForEver) {
  constexpr size_t kInFirstTimestamp = 28;
  stop();
  std::string damaged = content(path(0, kLogSuffix));
  damaged[kInFirstTimestamp] ^= 1;
  put(path(0, kLogSuffix), damaged);
  options_.retention_ms = 60'000;
  start();
  ASSERT_TRUE(log_->segments()[0].check_timestamps().value());
  EXPECT_TRUE(log_->segments()[0].misdated().empty());
  clock_.advance(120'000);
  EXPECT_EQ(log_->apply_retention().value(), 4U);
}

TEST_F(RetentionAfterStartTest, APassGoesOnWhenALongSegmentIsChecked) {
  clock_.advance(120'000);
  for (int i = 0; i < 3; ++i) {
    ASSERT_TRUE(log_->roll().ok());
    for (int batch = 0; batch < 2; ++batch)
      append(*log_, {.timestamp = clock_.wall_ms() - 120'000, .value_size = 600'000});
  }
  log_->note_high_watermark(log_->log_end_offset());
  stop();
  options_.retention_ms = 60'000;
  start();
  directories_->apply_retention();
  disk_.run_all();
  EXPECT_TRUE(log_->empty());
}

}  // namespace
}  // namespace storage::testing
