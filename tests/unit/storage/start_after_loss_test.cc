// What a start must not believe of a log that has lost records.
#include <string>

#include "tests/unit/storage/manifest_fixture.h"

namespace storage::testing {
namespace {

using StartAfterLossTest = ManifestTest;

TEST_F(StartAfterLossTest, OnlyALogThatLacksRecordsIsSuspect) {
  start();
  EXPECT_FALSE(log_->suspect_mark().has_value());
  remove_segment(4);
  start();
  EXPECT_TRUE(log_->suspect_mark().has_value());
}

TEST_F(StartAfterLossTest, ADamagedHeaderDoesNotRaiseTheLogEnd) {
  constexpr size_t kLastByteOfOffsetDelta = 26;
  const auto position = static_cast<size_t>(log_->segments().active().size());
  append(*log_, {.timestamp = clock_.wall_ms()});
  stop();
  std::string segment = content(path(12, kLogSuffix));
  segment[position + kLastByteOfOffsetDelta] = 4;
  put(path(12, kLogSuffix), segment);
  start();
  EXPECT_EQ(log_->log_end_offset(), 16);
  EXPECT_TRUE(log_->suspect_mark().has_value());
}

TEST_F(StartAfterLossTest, RecordsAfterATruncationAreNotCompactedYet) {
  log_->swaps().compacted_offset = 12;
  stop();
  start();
  ASSERT_EQ(log_->swaps().compacted_offset, 12);
  ASSERT_TRUE(log_->truncate_to(4).ok());
  append(*log_, {.count = 12, .timestamp = clock_.wall_ms()});
  start();
  EXPECT_EQ(log_->swaps().compacted_offset, 4);
}

}  // namespace
}  // namespace storage::testing
