// How much a lookup by time reads after a start, and how often it waits for the disk.
#include <memory>
#include <string>
#include <string_view>

#include <gtest/gtest.h>

#include "tests/unit/storage/faulty/faulty_file_system.h"
#include "tests/unit/storage/log_fixture.h"

namespace storage::testing {
namespace {

class TimeLookupTest : public LogFixture {
 protected:
  static constexpr wire::TimestampMs kFirstMs = 1'000'000;

  TimeLookupTest() {
    queued_.queues_calls = true;
    queued_.threads_of = [this](const std::string&) { return DirectoryThreads{disk_, idle_}; };
    EXPECT_TRUE(counted_.make_directory("/data").ok());
    directory_ = std::make_unique<LogDirectory>(queued_, "/data");
    counted_.intercept([this](std::string_view operation, const std::string& path) {
      if (operation == "open" && path.ends_with(kLogSuffix)) ++opened_segments_;
      if (operation == "read" && path.ends_with(kLogSuffix)) ++segment_reads_;
      return wire::Status();
    });
    options_.index_interval_bytes = 1;
    log_ = open();
  }
  ~TimeLookupTest() override {
    disk_.run_all();
    idle_.run_all();
    log_.reset();
    directory_.reset();
  }

  // The timestamp of a record is kFirstMs and its offset.
  void fill(int segments, int batches, size_t value_size = 0) {
    for (int i = 0; i < segments * batches; ++i) {
      EXPECT_TRUE(i % batches != 0 || log_->roll().ok());
      append(*log_, {.timestamp = kFirstMs + i, .value_size = value_size});
    }
  }
  void restart() {
    const wire::Offset end = log_->log_end_offset();
    ASSERT_TRUE(log_->close().ok());
    log_ = open(true, end);
    disk_.run_all();
    opened_segments_ = segment_reads_ = 0;
  }
  template <typename Lookup>
  wire::Offset await(Lookup lookup) {
    auto found = lookup();
    for (; !found && is_being_read(found.error()) && directory_->is_reading(); ++waits_) {
      disk_.run_all();
      found = lookup();
    }
    EXPECT_TRUE(found.ok()) << found.error().detail;
    return found ? found->value_or(TimestampOffset()).offset : wire::kNoOffset;
  }
  wire::Offset find(wire::TimestampMs timestamp) {
    return await([&] { return log_->offset_for_timestamp(timestamp); });
  }
  void overwrite_time_index(int64_t position, const std::string& bytes) {
    const auto file = *counted_.open(log_->segments()[0].path(kTimeIndexSuffix), OpenMode::kUpdate);
    ASSERT_TRUE(file->write(position, wire::Bytes::copy(bytes)).ok());
  }
  // The timestamp rises only at the offsets 2 and 200.
  void fill_behind_a_record_from_the_future() {
    for (int i = 0; i < 400; ++i) {
      const wire::TimestampMs ahead_ms = i == 2 || i == 200 ? 1'000 + i : 0;
      append(*log_, {.timestamp = kFirstMs + ahead_ms, .value_size = 20'000});
    }
  }

  FaultyFileSystem counted_{clock_};
  ManualDiskExecutor idle_;
  StorageServices queued_{counted_, clock_, random_, disk_};
  std::unique_ptr<Log> log_;
  int opened_segments_ = 0;
  int segment_reads_ = 0;
  int waits_ = 0;
};

TEST_F(TimeLookupTest, OneWaitServesManySegments) {
  fill(320, 1);
  restart();
  directory_->start_queuing();
  EXPECT_EQ(find(kFirstMs + 318), 318);
  EXPECT_LT(waits_, 30);
}

TEST_F(TimeLookupTest, JobsOpenTheIndexesOfALongLogAlsoWithoutQueuing) {
  fill(100, 1);
  restart();
  EXPECT_EQ(await([&] { return log_->offset_of_max_timestamp(); }), 99);
  EXPECT_EQ(waits_, 4);
}

TEST_F(TimeLookupTest, AllTriesTogetherCheckOnlyTheFirstShortSegments) {
  fill(20, 1, 400'000);
  restart();
  directory_->start_queuing();
  EXPECT_EQ(find(kFirstMs + 18), 18);
  EXPECT_EQ(opened_segments_, 3);
}

TEST_F(TimeLookupTest, OnlyTheEndOfAnOlderTimeIndexCounts) {
  fill(2, 100, 20'000);
  restart();
  overwrite_time_index(120, std::string(12, '\0'));
  directory_->start_queuing();
  EXPECT_EQ(find(kFirstMs + 150), 150);
  EXPECT_EQ(opened_segments_, 1) << "the one that has the record";
  EXPECT_EQ(log_->segments()[0].unchecked_bytes(), log_->segments()[0].size());
  EXPECT_EQ(find(kFirstMs + 70), 70) << "behind the damage";
}

TEST_F(TimeLookupTest, ADamagedEndOfATimeIndexHidesNoRecord) {
  fill(2, 100, 20'000);
  restart();
  overwrite_time_index(1'080, std::string(108, '\0'));
  directory_->start_queuing();
  EXPECT_EQ(find(kFirstMs + 99), 99);
}

TEST_F(TimeLookupTest, ALongCheckRunsInStepsAndDoesNotWaitForIdleThreads) {
  fill(1, 20, 500'000);
  restart();
  Segment& segment = log_->segments().active();
  ASSERT_FALSE(*segment.check_timestamps());
  bool has_retention_resumed = false;
  segment.after_timestamp_check([&] { has_retention_resumed = true; });
  ASSERT_FALSE(log_->offset_for_timestamp(kFirstMs + 20).ok());
  int steps = 0;
  for (; directory_->is_reading(); ++steps) disk_.run_one();
  EXPECT_EQ(steps, 3);
  EXPECT_EQ(find(kFirstMs + 20), wire::kNoOffset);
  segment_reads_ = 0;
  idle_.run_all();
  EXPECT_TRUE(has_retention_resumed);
  EXPECT_EQ(segment_reads_, 0);
}

TEST_F(TimeLookupTest, BatchesBehindARecordFromTheFutureAreNotScanned) {
  fill_behind_a_record_from_the_future();
  EXPECT_EQ(find(kFirstMs + 1'002), 2);
  for (const wire::TimestampMs ahead_ms : {1'003, 1'200}) {
    segment_reads_ = 0;
    EXPECT_EQ(find(kFirstMs + ahead_ms), 200);
    EXPECT_LT(segment_reads_, 15);
  }
}

TEST_F(TimeLookupTest, NoDamagedEntryMakesThatSkipARecord) {
  fill_behind_a_record_from_the_future();
  append(*log_, {.timestamp = kFirstMs + 5'000});
  ASSERT_TRUE(log_->roll().ok());
  restart();
  const std::string whole(read_file(counted_, log_->segments()[0].path(kTimeIndexSuffix))->view());
  ASSERT_EQ(whole.size(), 4 * TimeIndexEntry::kSize);
  for (size_t bit = 0; bit < 3 * TimeIndexEntry::kSize * 8; ++bit) {
    std::string damaged = whole;
    damaged[bit / 8] = static_cast<char>(damaged[bit / 8] ^ (1 << (bit % 8)));
    restart();
    overwrite_time_index(0, damaged);
    ASSERT_EQ(find(kFirstMs + 1'190), 200) << bit;
  }
}

}  // namespace
}  // namespace storage::testing
