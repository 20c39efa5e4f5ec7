#include "storage/sync/journal.h"

#include <algorithm>

#include <gmock/gmock.h>

#include "storage/directory/synced_mark.h"
#include "storage/log/journal_format.h"
#include "storage/log/journal_salvage.h"
#include "storage/manager/log_directories.h"
#include "tests/unit/storage/journaled_directory.h"
#include "tests/unit/storage/log_fixture.h"
#include "wire/base/big_endian.h"
#include "wire/base/crc32c.h"

namespace storage::testing {
namespace {

constexpr size_t kJournalBlocksMax = 64;  // the default

using ::testing::ElementsAre;
using ::testing::HasSubstr;

constexpr auto kJournalPath = "/data/sync-journal";
constexpr auto kJournaledSegment = "/data/tweets-0/00000000000000000000.log";

class JournalTest : public ::testing::Test {
 protected:
  static constexpr int kLogs = 3;

  JournalTest() {
    start();
    for (int i = 0; i < kLogs; ++i) node_->create(i);
    commit("first");
    files_.intercept([this](std::string_view operation, const std::string& path) {
      if (operation == "fdatasync") synced_.push_back(path);
      return operation == failing_operation_ && path == failing_
                 ? wire::Status(file_failure(operation, path, "Input/output error"))
                 : wire::Status();
    });
  }

  void start() { node_ = std::make_unique<JournaledDirectory>(files_, ++starts_, options_); }
  void kill_and_restart() {
    files_.stop();
    node_.reset();
    files_.resume();
    start();
  }
  void cut_power() {
    files_.stop();
    node_.reset();
    files_.lose_unsynced();
    start();
  }
  Log& log(int partition) { return *node_->find(partition); }
  void request(int partition, const BatchSpec& spec, wire::Epoch epoch = 0) {
    ASSERT_TRUE(log(partition).append_as_leader(make_batch(spec), epoch).ok());
    node_->queue().sync(log(partition),
                        [this](const wire::Status& status) { ++(status ? flushed_ : failed_); });
  }
  void request_all(const BatchSpec& spec) {
    const SyncQueue::Gathering gathering(&node_->queue());
    for (int i = 0; i < kLogs; ++i) request(i, spec);
  }
  void commit(const std::string& tag, size_t value_size = 0) {
    request_all({.tag = tag, .value_size = value_size});
    node_->disk.run_all();
  }
  size_t journal_blocks() {
    return (static_cast<size_t>(files_.info(kJournalPath)->size) - 1) / kJournalBlockBytes + 1;
  }

  wire::ManualClock clock_;
  FaultyFileSystem files_{clock_};
  std::unique_ptr<JournaledDirectory> node_;
  LogOptions options_;
  uint64_t starts_ = 0;
  std::vector<std::string> synced_;
  std::string failing_;
  std::string_view failing_operation_ = "fdatasync";
  int flushed_ = 0;
  int failed_ = 0;
};

TEST_F(JournalTest, AClockThatAPowerCutHasSetBackDoesNotAgeTheRestoredRecords) {
  clock_.advance(86'400'000);
  const wire::TimestampMs written_ms = clock_.wall_ms();
  commit("second");
  clock_ = wire::ManualClock();
  // The power cut also takes back the segment's time.
  files_.open(kJournaledSegment, OpenMode::kUpdate).value()->set_modified(clock_.wall_ms());
  cut_power();
  EXPECT_EQ(log(0).segments().active().modified_ms(), written_ms);
  EXPECT_EQ(files_.info(kJournaledSegment)->modified_ms, written_ms);
}

TEST_F(JournalTest, OneSyncKeepsTheAppendsToManyLogsOverAPowerCut) {
  commit("second");
  EXPECT_THAT(synced_, ElementsAre(kJournalPath));
  EXPECT_EQ(flushed_, 2 * kLogs);
  cut_power();
  for (int i = 0; i < kLogs; ++i)
    EXPECT_THAT(read_values(log(i), 0), ElementsAre("first-0", "second-0"));
  EXPECT_FALSE(files_.exists(kJournalPath));
  cut_power();
  EXPECT_EQ(log(0).log_end_offset(), 2);
}

TEST_F(JournalTest, ItIsReplayedIntoALogThatAnOperatorHasMoved) {
  commit("second");
  files_.stop();
  node_.reset();
  files_.lose_unsynced();
  ASSERT_TRUE(files_.make_directory("/other").ok());
  ASSERT_TRUE(files_.rename("/data/tweets-1", "/other/tweets-1").ok());
  node_ = std::make_unique<JournaledDirectory>(files_, ++starts_, options_,
                                               JournaledDirectory::Writes::kAtOnce,
                                               std::vector<std::string>{"/data", "/other"});
  EXPECT_THAT(read_values(log(1), 0), ElementsAre("first-0", "second-0"));
}

TEST_F(JournalTest, SoItIsIfItsOwnDirectoryIsOffline) {
  commit("second");
  files_.stop();
  node_.reset();
  files_.lose_unsynced();
  ASSERT_TRUE(files_.make_directory("/other").ok());
  ASSERT_TRUE(files_.rename("/data/tweets-1", "/other/tweets-1").ok());
  ASSERT_TRUE(
      replace_file(files_, "/data/tweets-0/partition.metadata", wire::Bytes::copy("damaged")).ok());
  node_ = std::make_unique<JournaledDirectory>(files_, ++starts_, options_,
                                               JournaledDirectory::Writes::kAtOnce,
                                               std::vector<std::string>{"/data", "/other"});
  ASSERT_FALSE(node_->ok());
  EXPECT_THAT(read_values(log(1), 0), ElementsAre("first-0", "second-0"));
  EXPECT_TRUE(files_.exists(kJournalPath)) << "the other logs still need it";
}

TEST_F(JournalTest, MostSyncsFindTheFileAsLongAsItWas) {
  commit("second");
  const int64_t size = files_.info(kJournalPath)->size;
  for (int i = 0; i < 10; ++i) commit("later");
  EXPECT_EQ(files_.info(kJournalPath)->size, size);
  for (int i = 0; i < 10; ++i) commit("last");
  EXPECT_GT(files_.info(kJournalPath)->size, size);
  cut_power();
  EXPECT_EQ(log(0).log_end_offset(), 22);
}

TEST_F(JournalTest, LargeAppendsAreNotWrittenTwice) {
  commit("large", Journal::kEntryBytesMax);
  EXPECT_EQ(synced_.size(), size_t{kLogs});
  EXPECT_FALSE(files_.exists(kJournalPath));
}

TEST_F(JournalTest, ALogThatIsAloneSyncsItsSegment) {
  for (int i = 0; i < 100; ++i) {
    request(0, {});
    node_->disk.run_all();
  }
  EXPECT_THAT(synced_.back(), HasSubstr("tweets-0/"));
  EXPECT_EQ(log(0).syncs().synced_offset(), 101);
}

TEST_F(JournalTest, ASyncWaitsForNoEarlierOneAndForNoCheckpoint) {
  node_->queue().checkpoint(log(0));
  request(1, {});
  request(0, {});
  node_->disk.run_last();
  EXPECT_EQ(log(0).syncs().flushed_offset(), 2);
  EXPECT_TRUE(log(0).syncs().sync_in_progress());
}

TEST_F(JournalTest, ACheckpointDoesNotWaitUntilTheJournalHasRoom) {
  constexpr int kMany = 100;
  for (int i = kLogs; i <= kMany; ++i) node_->create(i);
  node_->disk.run_all();
  const auto round = [this](int number) {
    for (int i = 0; i < 4; ++i) request((4 * number + i) % kMany, {.value_size = 60'000});
    for (size_t jobs = node_->disk.jobs(); jobs > 0; --jobs) node_->disk.run_one();
  };
  int rounds = 0;
  while (rounds == 0 || journal_blocks() < kJournalBlocksMax / 2 + 3) round(rounds++);
  request(kMany, {});
  round(rounds++);
  node_->queue().checkpoint(log(kMany));
  for (int i = 0; i < 3; ++i) round(rounds++);
  EXPECT_EQ(log(kMany).syncs().recovery_point(), 1);
}

TEST_F(JournalTest, AFailedSyncFailsAllWhoWait) {
  failing_ = kJournalPath;
  request_all({});
  request_all({});
  node_->disk.run_one();
  failing_.clear();
  node_->disk.run_all();
  EXPECT_EQ(failed_, 2 * kLogs);
  EXPECT_EQ(log(0).syncs().flushed_offset(), 1);
  EXPECT_FALSE(node_->ok());
}

TEST_F(JournalTest, ACleanStopLeavesEverythingInTheSegments) {
  commit("second");
  ASSERT_TRUE(node_->directories->shut_down(1).ok());
  EXPECT_FALSE(files_.exists(kJournalPath));
  cut_power();
  EXPECT_EQ(log(2).log_end_offset(), 2);
}

// Linux reports a failed write once: the sync of the close would succeed without the records.
TEST_F(JournalTest, AStopKeepsTheJournalIfASyncHasJustFailed) {
  commit("second");
  failing_ = kJournaledSegment;
  node_->queue().checkpoint(log(0));
  node_->disk.run_only_work();
  failing_.clear();
  EXPECT_FALSE(node_->directories->shut_down(1).ok());
  EXPECT_TRUE(files_.exists(kJournalPath));
  cut_power();
  EXPECT_THAT(read_values(log(0), 0), ElementsAre("first-0", "second-0"));
}

TEST_F(JournalTest, AnUnreadableSegmentIsSyncedItself) {
  failing_operation_ = "read";
  failing_ = kJournaledSegment;
  commit("second");
  EXPECT_TRUE(node_->ok());
  EXPECT_EQ(flushed_, 2 * kLogs);
  EXPECT_EQ(log(0).syncs().synced_offset(), 2);
  EXPECT_EQ(log(1).syncs().synced_offset(), 1);
}

TEST_F(JournalTest, RestoresWhatFollowsABatchWithoutAnEpoch) {
  const auto copy = [this](wire::Offset offset, wire::Epoch epoch) {
    const auto batch = make_batch({.base_offset = offset, .leader_epoch = epoch});
    ASSERT_TRUE(log(0).append_as_follower(batch).ok());
  };
  copy(1, wire::kNoEpoch);
  // The kernel writes it back by itself.
  ASSERT_TRUE((*files_.open(kJournaledSegment, OpenMode::kUpdate))->sync().ok());
  copy(2, 0);
  commit("second");
  ASSERT_EQ(log(0).syncs().synced_offset(), 1);
  cut_power();
  EXPECT_EQ(log(0).log_end_offset(), 4);
}

// An empty log has no epoch that would tell the histories apart.
TEST_F(JournalTest, TruncatedRecordsDoNotReturnToALogThatWasEmptied) {
  commit("old-1");
  commit("old-2");
  ASSERT_TRUE(log(0).truncate_to(1).ok());
  request(0, {.tag = "new-1"}, 1);
  node_->disk.run_all();
  log(0).note_high_watermark(2);
  ASSERT_TRUE(log(0).increment_log_start_offset(2).ok());
  node_->directories->checkpoint();
  node_->disk.run_all();
  cut_power();
  EXPECT_EQ(log(0).log_start_offset(), 2);
  EXPECT_THAT(read_values(log(0), 2), ElementsAre());
}

TEST_F(JournalTest, ANewReplicaGetsNothingOfTheOneBefore) {
  commit("old-1");
  ASSERT_TRUE(node_->directories->remove({"tweets", 0}).ok());
  ASSERT_TRUE(node_->create(0)->truncate_fully_and_start_at(1).ok());
  node_->directories->checkpoint();
  node_->disk.run_all();
  cut_power();
  EXPECT_EQ(log(0).log_end_offset(), 1);
}

TEST_F(JournalTest, ABlockThatIsUsedAgainHidesItsOldFrames) {
  for (size_t i = 0; i < kJournalBlockBytes / kJournalPageBytes; ++i) commit("early");
  for (int i = 0; i < kLogs; ++i) node_->queue().checkpoint(log(i));
  node_->disk.run_all();
  commit("late");
  ASSERT_EQ(journal_blocks(), 1U);
  EXPECT_EQ(parse_journal(*read_file(files_, kJournalPath))->size(), size_t{kLogs});
}

TEST_F(JournalTest, AReplayThatFailsAtAnyCallIsMadeAgain) {
  for (int64_t call = 1; !HasFailure(); ++call) {
    commit("own sync");
    commit("journaled");
    const wire::Offset end = log(0).log_end_offset();
    ASSERT_LT(log(0).syncs().synced_offset(), end);
    files_.stop();
    node_.reset();
    files_.lose_unsynced();
    files_.plan(call % 2 == 0 ? Fault::kFail : Fault::kTear, call);
    start();
    const bool has_failed = files_.calls() >= call;
    files_.stop();
    node_.reset();
    files_.tear_unsynced(static_cast<uint64_t>(call));
    start();
    for (int i = 0; i < kLogs; ++i) EXPECT_EQ(std::ssize(read_values(log(i), 0)), end) << call;
    if (!has_failed) break;
  }
}

TEST_F(JournalTest, TruncatedRecordsDoNotFollowThoseThatReplacedThem) {
  commit("old-1");
  commit("old-2");
  ASSERT_TRUE(log(0).truncate_to(1).ok());
  request(0, {.tag = "new-1"}, 1);
  node_->disk.run_all();
  cut_power();
  EXPECT_THAT(read_values(log(0), 0), ElementsAre("first-0", "new-1-0"));
}

TEST_F(JournalTest, ASyncFromBeforeATruncationFlushesNothingBehindIt) {
  request_all({.tag = "old"});
  ASSERT_TRUE(log(0).truncate_to(1).ok());
  ASSERT_TRUE(log(0).append_as_leader(make_batch(), 1).ok());
  node_->disk.run_one();
  EXPECT_EQ(log(0).syncs().flushed_offset(), 1);
}

TEST_F(JournalTest, RestoresRecordsBehindALogStartThatOnlyItHas) {
  request_all({.count = 3, .tag = "second"});
  node_->disk.run_all();
  log(0).note_high_watermark(4);
  ASSERT_TRUE(log(0).increment_log_start_offset(2).ok());
  log(0).directory().write_checkpoints([](const wire::Status&) {});
  node_->disk.run_all();
  cut_power();
  EXPECT_EQ(log(0).log_start_offset(), 2);
  EXPECT_THAT(read_values(log(0), 2), ElementsAre("second-1", "second-2"));
}

TEST_F(JournalTest, RestoresTheEndOfARolledSegmentOfATopicThatIsCompactedByThen) {
  commit("second");
  ASSERT_TRUE(log(0).roll().ok());
  ASSERT_TRUE(log(0).append_as_leader(make_batch(), 0).ok());
  const auto next = files_.open("/data/tweets-0/00000000000000000002.log", OpenMode::kUpdate);
  ASSERT_TRUE((*next)->sync().ok());
  ASSERT_TRUE(files_.sync_directory("/data/tweets-0").ok());
  options_.compact = true;
  cut_power();
  EXPECT_THAT(read_values(log(0), 0), ElementsAre("first-0", "second-0"));
}

TEST_F(JournalTest, UsesABlockAgainOnlyWhenTheSegmentsHaveItsRecords) {
  constexpr size_t kValueBytes = 60'000;
  for (int i = 0; i < 12; ++i) commit("early", kValueBytes);
  EXPECT_EQ(journal_blocks(), 3U);
  for (int i = 0; i < kLogs; ++i) node_->queue().checkpoint(log(i));
  node_->disk.run_all();
  for (int i = 0; i < 12; ++i) commit("late", kValueBytes);
  EXPECT_EQ(journal_blocks(), 3U);
  cut_power();
  for (int i = 0; i < kLogs; ++i) EXPECT_EQ(read_values(log(i), 0).size(), 25U);
}

TEST_F(JournalTest, AJournalOfALaterReleaseTakesItsDirectoryOffline) {
  commit("second");
  std::string frame(read_file(files_, kJournalPath)->view());
  auto* const bytes = reinterpret_cast<uint8_t*>(frame.data());
  bytes[kJournalFrameHeaderBytes - 1] = 2;
  const auto size = wire::load_big_endian<uint32_t>(bytes + 4);
  wire::store_big_endian(bytes, wire::crc32c({bytes + 4, size - 4}));
  ASSERT_TRUE(replace_file(files_, kJournalPath, wire::Bytes::adopt(std::move(frame))).ok());
  cut_power();
  EXPECT_THAT(node_->directories->all().front()->failure().detail, HasSubstr("has version 2"));
  EXPECT_TRUE(files_.exists(kJournalPath));
}

TEST_F(JournalTest, AStartDoesNotBelievePagesThatCouldNotBeWritten) {
  commit("second");
  files_.fail_write_back();
  kill_and_restart();
  ASSERT_TRUE(node_->ok());
  commit("third");
  cut_power();
  for (int i = 0; i < kLogs; ++i)
    EXPECT_THAT(read_values(log(i), 0), ElementsAre("first-0", "second-0", "third-0"));
}

TEST_F(JournalTest, AStartIgnoresAFailedWriteOfBytesThatItCutsOff) {
  ASSERT_TRUE(log(0).roll().ok());
  commit("second");
  for (int i = 0; i < 3; ++i) {
    node_->queue().checkpoint(log(0));
    node_->directories->checkpoint();
    node_->disk.run_all();
  }
  const int64_t size = files_.info(kJournaledSegment)->size;
  ASSERT_TRUE((*files_.open(kJournaledSegment, OpenMode::kUpdate))
                  ->write(size, wire::Bytes::copy("no batch"))
                  .ok());
  files_.fail_write_back();
  kill_and_restart();
  ASSERT_TRUE(node_->ok());
  commit("third");
  ASSERT_TRUE(node_->ok());
  EXPECT_EQ(files_.info(kJournaledSegment)->size, size);
  EXPECT_THAT(read_values(log(0), 0), ElementsAre("first-0", "second-0", "third-0"));
}

TEST_F(JournalTest, AFlippedBitCostsOnlyTheLogsThatNeedItsFrame) {
  commit("second");
  commit("third");
  node_->queue().checkpoint(log(0));
  node_->disk.run_all();
  commit("fourth");
  const std::string whole(read_file(files_, kJournalPath)->view());
  for (const size_t at : {size_t{5}, size_t{100}, kJournalPageBytes + 8, kJournalPageBytes + 100}) {
    std::string damaged = whole;
    damaged[at] ^= 1;
    const auto bytes = wire::Bytes::adopt(std::move(damaged));
    EXPECT_EQ(parse_journal(bytes)->size() + salvage_journal(bytes)->size(), size_t{2 * kLogs});
    ASSERT_TRUE(replace_file(files_, kJournalPath, bytes).ok());
  }
  cut_power();
  EXPECT_THAT(read_values(log(0), 0), ElementsAre("first-0", "second-0", "third-0", "fourth-0"));
  EXPECT_THAT(read_values(log(1), 0), ElementsAre("first-0", "second-0"));
  EXPECT_FALSE(log(1).suspect_mark().has_value()) << "a power cut alone can leave such a gap";
}

TEST_F(JournalTest, AFlippedBitInTheFirstSaltCostsNothing) {
  commit("second");
  commit("third");
  std::string damaged(read_file(files_, kJournalPath)->view());
  damaged[12] ^= 1;
  ASSERT_TRUE(replace_file(files_, kJournalPath, wire::Bytes::adopt(std::move(damaged))).ok());
  cut_power();
  EXPECT_THAT(read_values(log(1), 0), ElementsAre("first-0", "second-0", "third-0"));
}

TEST_F(JournalTest, AJournalWithAClearedSectorIsKeptAside) {
  for (const char* tag : {"second", "third"}) commit(tag);
  const std::string whole(read_file(files_, kJournalPath)->view());
  const std::string damaged = std::string(whole).replace(0, 512, 512, '\0');
  EXPECT_FALSE(has_unreadable_block(wire::Bytes::copy(whole)));
  ASSERT_TRUE(replace_file(files_, kJournalPath, wire::Bytes::copy(damaged)).ok());
  ASSERT_TRUE(write_synced_mark(files_, "/data", 42).ok());
  cut_power();
  ASSERT_TRUE(node_->ok());
  EXPECT_EQ(read_synced_mark(files_, "/data"), -1) << "the next start does not see the damage";
  EXPECT_FALSE(files_.exists(kJournalPath));
  EXPECT_EQ(read_file(files_, "/data/sync-journal.damaged")->view(), damaged);
}

std::string sealed_frame(uint64_t salt, std::vector<wire::Bytes> batches = {}) {
  JournalFrame frame;
  frame.add({.topic_id = {7, 8}}, std::move(batches));
  std::string bytes;
  for (const wire::Bytes& chunk : frame.seal(salt)) bytes += chunk.view();
  return bytes;
}

TEST(JournalFormat, NoBitOfAFrameCanTurnUnnoticed) {
  const wire::Bytes batch = make_batch({.count = 2});
  const std::string whole = sealed_frame(1, {batch, batch});
  EXPECT_EQ(parse_journal(wire::Bytes::copy(whole))->at(0).batches.size(), 2 * batch.size());
  const size_t size = kJournalFrameHeaderBytes + kJournalEntryHeaderBytes + 2 * batch.size();
  for (size_t bit = 0; bit < 8 * size; ++bit) {
    std::string damaged = whole;
    damaged[bit / 8] = static_cast<char>(damaged[bit / 8] ^ (1 << (bit % 8)));
    EXPECT_TRUE(parse_journal(wire::Bytes::adopt(std::move(damaged)))->empty()) << bit;
  }
}

TEST(JournalFormat, ARecordThatLooksLikeAFrameIsNone) {
  const auto file_with = [](uint64_t second_salt) {
    return wire::Bytes::adopt(sealed_frame(1) + sealed_frame(second_salt));
  };
  EXPECT_EQ(parse_journal(file_with(1))->size(), 2U);
  EXPECT_EQ(parse_journal(file_with(2))->size(), 1U);
  EXPECT_TRUE(salvage_journal(file_with(1))->empty());
  EXPECT_TRUE(salvage_journal(file_with(2))->empty());
}

// With syncs that cost nothing, so that it can be filled.
TEST_F(LogFixture, AJournalAsksForRoomInTimeAndRefusesWhenItIsFull) {
  const auto log = open();
  append(*log);
  sync(*log);
  Journal journal(*directory_);
  const auto add = [&] {
    append(*log, {.value_size = 60'000});
    return journal.add(*log);
  };
  while (journal.take_overdue_logs().empty()) ASSERT_TRUE(add());
  EXPECT_NEAR(static_cast<double>(log->size_bytes()) / kJournalBlockBytes, 32, 2);
  const auto work = journal.begin_sync();
  work->run();
  journal.complete_sync(*work);
  EXPECT_FALSE(journal.is_nearly_full());
  while (add()) ASSERT_LE(log->size_bytes(), kJournalBlocksMax * kJournalBlockBytes);
  EXPECT_TRUE(journal.is_nearly_full());
  sync(*log);
  EXPECT_FALSE(journal.is_nearly_full());
  EXPECT_TRUE(add());
}

TEST_F(JournalTest, GrowsWithTheRateUnlessItsDiskIsNearlyFull) {
  log(0).directory().services().journal_blocks_max = 2;
  Journal journal(log(0).directory());
  const auto fill = [&] {
    node_->queue().checkpoint(log(0));
    node_->disk.run_all();
    if (const auto work = journal.begin_sync()) {
      work->run();
      journal.complete_sync(*work);
    }
    const int64_t size = log(0).size_bytes();
    do {
      EXPECT_TRUE(log(0).append_as_leader(make_batch({.value_size = 60'000}), 0).ok());
    } while (journal.add(log(0)));
    return static_cast<double>(log(0).size_bytes() - size) / kJournalBlockBytes;
  };
  files_.set_space({.total_bytes = int64_t{1} << 40, .free_bytes = 1 << 30});
  EXPECT_NEAR(fill(), 2, 0.5);
  files_.set_space({.total_bytes = int64_t{1} << 40, .free_bytes = int64_t{1} << 39});
  EXPECT_NEAR(fill(), 7.5, 1);
}

}  // namespace
}  // namespace storage::testing
