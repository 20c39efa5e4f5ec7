// Appends that wait for their sync, and large ones that then bypass the page cache.
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <gmock/gmock.h>

#include "storage/log/journal_format.h"
#include "tests/unit/storage/journaled_directory.h"

namespace storage::testing {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::SizeIs;

class DeferredWritesTest : public ::testing::Test {
 protected:
  static constexpr size_t kLarge = 100'000;
  static constexpr size_t kSmall = 3'000;

  DeferredWritesTest() {
    files_.set_uncached_bytes_min(48 << 10);
    start();
    for (int partition = 0; partition < 2; ++partition) {
      node_->create(partition);
      append(partition, "first", 0);
    }
    node_->disk.run_all();
    files_.observe_writes(
        [this](const std::string& path, int64_t, std::string_view) { written_.push_back(path); });
  }

  void start() {
    node_ = std::make_unique<JournaledDirectory>(files_, ++starts_, LogOptions(),
                                                 JournaledDirectory::Writes::kDeferred);
  }
  void kill() {
    files_.stop();
    node_.reset();
    files_.resume();
  }
  Log& log(int partition = 0) { return *node_->find(partition); }
  void append(int partition, const std::string& tag, size_t size) {
    ASSERT_TRUE(
        log(partition).append_as_leader(make_batch({.tag = tag, .value_size = size}), 0).ok());
    node_->queue().sync(log(partition),
                        [this](const wire::Status& status) { failed_ += status ? 0 : 1; });
  }
  void commit(const std::string& tag, size_t size = kLarge) {
    append(0, tag, size);
    node_->disk.run_all();
  }
  // The first characters of each value.
  std::vector<std::string> tags(int partition = 0) {
    std::vector<std::string> values = node_->read_all(log(partition));
    for (std::string& value : values) value.resize(value.find('-'));
    return values;
  }
  static std::string segment(int partition = 0) {
    return "/data/tweets-" + std::to_string(partition) + "/00000000000000000000.log";
  }
  int64_t padding() { return files_.info(segment())->size - log().segments()[0].size(); }
  void sweep_after(wire::DurationMs delay_ms) {
    node_->clock.advance(delay_ms);
    for (int round = 0; round < 3; ++round) {
      node_->directories->checkpoint();
      node_->disk.run_all();
    }
  }

  wire::ManualClock clock_;
  FaultyFileSystem files_{clock_};
  std::unique_ptr<JournaledDirectory> node_;
  uint64_t starts_ = 0;
  std::vector<std::string> written_;
  int failed_ = 0;
};

TEST_F(DeferredWritesTest, LargeAppendsBypassThePageCacheAndSurviveAPowerCut) {
  for (const char* tag : {"a", "b", "c"}) commit(tag);
  EXPECT_EQ(files_.uncached_writes(), 3);
  EXPECT_GT(padding(), 0);
  kill();
  files_.lose_unsynced();
  start();
  EXPECT_THAT(tags(), ElementsAre("first", "a", "b", "c"));
  EXPECT_FALSE(log().suspect_mark().has_value());
  node_->disk.run_all();
  EXPECT_EQ(padding(), 0);
}

TEST_F(DeferredWritesTest, SmallAndLargeAppendsShareTheirPages) {
  for (const size_t size : {kLarge, size_t{10}, kLarge, kSmall, kSmall, kLarge}) commit("v", size);
  EXPECT_THAT(tags(), SizeIs(7));
}

TEST_F(DeferredWritesTest, ASmallAppendWritesTheWholePageThatALargeOneHasLeftOnTheDisk) {
  commit("a");
  std::vector<std::pair<int64_t, int64_t>> writes;
  files_.observe_writes([&](const std::string& path, int64_t position, std::string_view bytes) {
    if (path == segment()) writes.emplace_back(position % kUncachedPageBytes, std::ssize(bytes));
  });
  commit("b", 10);
  EXPECT_THAT(writes, ElementsAre(std::pair(int64_t{0}, kUncachedPageBytes)));
  EXPECT_THAT(tags(), ElementsAre("first", "a", "b"));
}

TEST_F(DeferredWritesTest, AJobWritesOnlyTheFilesThatItSyncs) {
  append(0, "a", kLarge);
  append(1, "b", kLarge);
  node_->disk.run_last();
  EXPECT_THAT(written_, ElementsAre(segment(1)));
  EXPECT_EQ(log(1).syncs().flushed_offset(), 2);
  EXPECT_THAT(read_values(log(0), 0), SizeIs(2)) << "a reader finds the append in memory";
}

TEST_F(DeferredWritesTest, AReadFromTheDiskFindsNoPaddingInThePlaceOfAnAppend) {
  commit("a");
  ASSERT_TRUE(log().append_as_leader(make_batch({.tag = "b"}), 0).ok());
  EXPECT_THAT(tags(), ElementsAre("first", "a", "b"));
}

TEST_F(DeferredWritesTest, AKillLeavesInTheSegmentsWhatTheJournalHasAcknowledged) {
  for (const char* tag : {"a", "b"}) {
    {
      const SyncQueue::Gathering one_sync(&node_->queue());
      for (int partition = 0; partition < 2; ++partition) append(partition, tag, 40'000);
    }
    node_->disk.run_all();
  }
  EXPECT_EQ(log().syncs().flushed_offset(), 3);
  EXPECT_EQ(log().syncs().synced_offset(), 1);
  EXPECT_EQ(files_.uncached_writes(), 2) << "the two frames";
  kill();
  ASSERT_TRUE(files_.remove(join_path("/data", kJournalFile)).ok());
  start();
  EXPECT_THAT(tags(1), ElementsAre("first", "a", "b"));
}

TEST_F(DeferredWritesTest, WhoWaitsOnlyForTheWriteGetsItThroughThePageCache) {
  bool is_written = false;
  {
    const SyncQueue::Gathering end_of_turn(&node_->queue());
    append(0, "a", kLarge);
    append(1, "b", kLarge);
    EXPECT_EQ(log().writes().written_offset(), 1);
    log().writes().when_written([&](const wire::Status& status) { is_written = status.ok(); });
  }
  node_->disk.run_one();
  EXPECT_TRUE(is_written);
  EXPECT_THAT(written_, ElementsAre(segment(0)));
  node_->disk.run_all();
  EXPECT_EQ(files_.uncached_writes(), 1) << "that of the other log";
}

TEST_F(DeferredWritesTest, AppendsStayInThePageCacheWhileAConsumerLags) {
  for (int i = 0; i < 30; ++i) commit("backlog");
  const auto before = files_.uncached_writes();
  EXPECT_THAT(tags(), SizeIs(31));
  node_->clock.advance(200'000);
  commit("a");
  EXPECT_EQ(files_.uncached_writes(), before);
  node_->clock.advance(200'000);
  commit("b");
  EXPECT_EQ(files_.uncached_writes(), before + 1);
}

TEST_F(DeferredWritesTest, AConsumerThatStartsNearTheEndKeepsThePageCacheForASecond) {
  EXPECT_THAT(tags(), ElementsAre("first"));
  commit("a");
  EXPECT_EQ(files_.uncached_writes(), 0);
  node_->clock.advance(1'000);
  commit("b");
  EXPECT_EQ(files_.uncached_writes(), 1);
}

TEST_F(DeferredWritesTest, AConsumerAtTheEndNeedsNoPageCache) {
  EXPECT_THAT(read_values(log(), 1), IsEmpty());
  for (const wire::Offset offset : {1, 2}) {
    // A fetch session does not read an idle log.
    for (int i = 0; i < 3; ++i) sweep_after(1'000);
    commit("a");
    EXPECT_THAT(read_values(log(), offset), SizeIs(1));
  }
  EXPECT_EQ(files_.uncached_writes(), 2);
}

TEST_F(DeferredWritesTest, ACompactedLogStaysInThePageCacheForTheCleaner) {
  log().set_options(std::make_shared<LogOptions>(LogOptions{.compact = true}));
  commit("a");
  EXPECT_EQ(files_.uncached_writes(), 0);
}

TEST_F(DeferredWritesTest, AFileSystemThatRefusesGetsNoPadding) {
  files_.refuse_uncached_writes();
  for (const char* tag : {"a", "b"}) commit(tag);
  EXPECT_EQ(padding(), 0);
  EXPECT_THAT(tags(), ElementsAre("first", "a", "b"));
}

TEST_F(DeferredWritesTest, ARollCutsThePaddingOffBeforeALaterRecordIsAcknowledged) {
  commit("a");
  ASSERT_TRUE(log().roll().ok());
  commit("b", kSmall);
  kill();
  files_.lose_unsynced();
  start();
  EXPECT_THAT(tags(), ElementsAre("first", "a", "b"));
  EXPECT_EQ(padding(), 0);
}

TEST_F(DeferredWritesTest, AStopCutsThePaddingOffForGood) {
  commit("a");
  sweep_after(1'000);
  const int64_t size = log().size_bytes();
  ASSERT_TRUE(node_->directories->shut_down(7).ok());
  node_.reset();
  files_.lose_unsynced();
  EXPECT_EQ(files_.info(segment())->size, size);
}

TEST_F(DeferredWritesTest, AStopWritesWhatNoSyncHasTaken) {
  commit("a");
  ASSERT_TRUE(log().append_as_leader(make_batch({.tag = "b", .value_size = kLarge}), 0).ok());
  const int64_t size = log().size_bytes();
  ASSERT_TRUE(node_->directories->shut_down(7).ok());
  EXPECT_EQ(files_.info(segment())->size, size);
  node_.reset();
  start();
  EXPECT_THAT(tags(), ElementsAre("first", "a", "b"));
}

TEST_F(DeferredWritesTest, APauseOfTheAppendsCutsThePaddingOff) {
  commit("a");
  sweep_after(1'000);
  EXPECT_GT(padding(), 0);
  sweep_after(10'000);
  const int64_t size = log().size_bytes();
  kill();
  files_.lose_unsynced();
  EXPECT_EQ(files_.info(segment())->size, size);
}

TEST_F(DeferredWritesTest, AFailedWriteFailsItsSyncAndTheDirectory) {
  files_.plan(Fault::kFail, 1);
  commit("a");
  EXPECT_EQ(failed_, 1);
  EXPECT_FALSE(node_->ok());
}

TEST_F(DeferredWritesTest, AFailedWriteThatNoSyncAwaitsFailsTheDirectory) {
  ASSERT_TRUE(log().append_as_leader(make_batch({.tag = "a", .value_size = kLarge}), 0).ok());
  const std::shared_ptr<File> file = log().segments()[0].file().value();
  const std::shared_ptr<WriteQueue> queue = log().directory().write_queue();
  ASSERT_TRUE(queue->finish(queue->last()).ok());
  ASSERT_GT(queue->deferred_bytes(), 0);
  files_.plan(Fault::kFail, 1);
  ASSERT_FALSE(file->make_writes(file->last_write(), Caching::kKeep).ok());
  log().directory().watch();
  node_->disk.run_all();
  EXPECT_FALSE(node_->ok());
}

TEST_F(DeferredWritesTest, WhileTheDiskHangsAppendsCountAgainstTheLimitOfTheQueue) {
  append(0, "a", kLarge);
  node_->clock.advance(1'000);
  append(0, "b", kLarge);
  EXPECT_GT(log().directory().write_queue()->bytes(), kLarge);
  node_->disk.run_all();
  EXPECT_FALSE(log().directory().has_queued_changes());
  EXPECT_THAT(tags(), ElementsAre("first", "a", "b"));
}

}  // namespace
}  // namespace storage::testing
