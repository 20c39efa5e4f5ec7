#include "storage/manager/log_cleaner.h"

#include <deque>

#include <gmock/gmock.h>

#include "storage/directory/checkpoints.h"
#include "storage/manager/log_directories.h"
#include "tests/unit/storage/compaction_fixture.h"
#include "tests/unit/storage/faulty/faulty_file_system.h"

namespace storage::testing {

using ::testing::ElementsAre;

class LogCleanerTest : public CompactionFixture {
 protected:
  LogCleanerTest() { start(); }
  ~LogCleanerTest() override { disk_.run_all(); }

  void start() { start(services_); }
  void start(StorageServices& services) {
    auto opened = LogDirectories::open(services, {.paths = {"/data", "/other"},
                                                  .cluster_id = "cluster",
                                                  .node_id = 1,
                                                  .metadata_directory = {}});
    ASSERT_TRUE(opened.ok());
    directories_ = std::move(*opened);
    ASSERT_TRUE(
        directories_
            ->load([this](const std::string&) { return std::make_shared<LogOptions>(options_); })
            .ok());
  }
  Log* create(const std::string& topic) {
    auto log = directories_->create({topic, 0}, {1, ++ids_}, std::make_shared<LogOptions>(options_),
                                    directories_->find_path("/data"));
    EXPECT_TRUE(log.ok());
    (*log)->expiry().set_role(LogRole::kLeader);
    return *log;
  }
  void start_cleaner() {
    directories_->start_cleaner({.disk = cleaner_disk_,
                                 .schedule =
                                     [this](wire::DurationMs delay, wire::Callback<void()> action) {
                                       delays_.push_back(delay);
                                       timers_.push_back(std::move(action));
                                     },
                                 .options = [this] { return cleaner_options_; }});
  }
  // The timers that are set now go off.
  void pass_time() {
    auto due = std::exchange(timers_, {});
    for (auto& action : due) action();
  }
  OffsetCheckpoint checkpoint() {
    disk_.run_all();
    return *read_offset_checkpoint(files_, "/data/cleaner-offset-checkpoint");
  }
  void fill(Log& log, int copies) {
    for (int i = 0; i < copies; ++i) append_keyed(log, {{"k", std::to_string(i)}, {"other", "x"}});
    seal(log);
  }

  CleanerOptions cleaner_options_;
  ManualDiskExecutor cleaner_disk_;
  std::deque<wire::Callback<void()>> timers_;
  std::vector<wire::DurationMs> delays_;
  std::unique_ptr<LogDirectories> directories_;
  uint64_t ids_ = 100;
};

class LogCleanerOnAFullDisk : public LogCleanerTest {
 protected:
  LogCleanerOnAFullDisk() {
    disk_.run_all();
    start(small_services_);
    log_ = create("tweets");
    fill(*log_, 5);
    small_disk_.set_space({.total_bytes = 1000, .free_bytes = 99});
    start_cleaner();
    cleaner_disk_.run_all();
  }
  ~LogCleanerOnAFullDisk() override {
    disk_.run_all();
    timers_.clear();
    directories_.reset();
  }

  void wait(wire::DurationMs time_ms) {
    clock_.advance(time_ms);
    pass_time();
    cleaner_disk_.run_all();
  }
  void make_room() { small_disk_.set_space({.total_bytes = 1000, .free_bytes = 100}); }

  FaultyFileSystem small_disk_{clock_};
  StorageServices small_services_{small_disk_, clock_, random_, disk_};
  Log* log_ = nullptr;
};

TEST_F(LogCleanerTest, LeavesASuspectLogAloneUntilItIsWhole) {
  Log& log = *create("tweets");
  fill(log, 5);
  log.mark_suspect(SuspectMark::Cause::kDamagedBatch, 0);
  start_cleaner();
  cleaner_disk_.run_all();
  EXPECT_EQ(contents(log).size(), 10U);
  ASSERT_TRUE(log.accept_damage().ok());
  pass_time();
  cleaner_disk_.run_all();
  EXPECT_THAT(contents(log), ElementsAre("k=4@8", "other=x@9"));
}

TEST_F(LogCleanerTest, LeavesAFollowerAloneUntilItHasItsLeadersTime) {
  Log& log = *create("tweets");
  log.expiry().set_role(LogRole::kFollower);
  fill(log, 5);
  start_cleaner();
  cleaner_disk_.run_all();
  EXPECT_EQ(contents(log).size(), 10U);
  log.expiry().set_leader_time(clock_.wall_ms(), 0);
  pass_time();
  cleaner_disk_.run_all();
  EXPECT_THAT(contents(log), ElementsAre("k=4@8", "other=x@9"));
}

TEST_F(LogCleanerOnAFullDisk, WaitsForTheRemovalOfDeletedSegments) {
  wait(options_.file_delete_delay_ms);
  EXPECT_EQ(contents(*log_).size(), 10U);
  make_room();
  wait(1'000);
  EXPECT_THAT(contents(*log_), ElementsAre("k=4@8", "other=x@9"));
}

TEST_F(LogCleanerOnAFullDisk, ASmallCopyIsMadeInTheLastRoom) {
  small_disk_.set_space({.total_bytes = 1'000'000'000, .free_bytes = 5'000'000});
  wait(1'000);
  EXPECT_THAT(contents(*log_), ElementsAre("k=4@8", "other=x@9"));
}

TEST_F(LogCleanerOnAFullDisk, GivesUpItsCopyAndTriesAgainLater) {
  wait(options_.file_delete_delay_ms + 10'000);
  EXPECT_FALSE(directories_->cleaner()->is_compacting(*log_));
  EXPECT_FALSE(small_disk_.exists("/data/tweets-0/00000000000000000000.log.cleaned"));
  make_room();
  wait(299'000);
  EXPECT_EQ(contents(*log_).size(), 10U);
  wait(1'000);
  EXPECT_THAT(contents(*log_), ElementsAre("k=4@8", "other=x@9"));
}

TEST_F(LogCleanerOnAFullDisk, CountsTheLogAsPostponedUntilItIsCompacted) {
  EXPECT_EQ(directories_->cleaner()->stats().postponed, 1U);
  wait(options_.file_delete_delay_ms + 10'000);
  EXPECT_EQ(directories_->cleaner()->stats().postponed, 1U);
  make_room();
  wait(300'000);
  EXPECT_EQ(directories_->cleaner()->stats().postponed, 0U);
}

TEST_F(LogCleanerTest, ReportsItsBacklogAndItsWork) {
  options_.max_compaction_lag_ms = 600'000;
  cleaner_options_.dedupe_buffer_bytes = 8 * OffsetMap::kEntrySize;
  Log* log = create("tweets");
  fill(*log, 5);
  const int64_t size = log->size_bytes();
  clock_.advance(605'000);
  start_cleaner();
  clock_.advance(30);
  const CleanerStats during = directories_->cleaner()->stats();
  EXPECT_EQ(during.backlog.dirty_ratio_max, 1.0);
  EXPECT_EQ(during.backlog.overdue_ms_max, 5'000);
  EXPECT_EQ(during.since_search_ms, 30);
  EXPECT_EQ(during.running, 1U);
  EXPECT_EQ(during.map_bytes, 8 * OffsetMap::kEntrySize);

  cleaner_disk_.run_all();
  const CleanerStats after = directories_->cleaner()->stats();
  EXPECT_EQ(after.backlog.dirty_ratio_max, 0.0);
  EXPECT_EQ(after.backlog.overdue_ms_max, 0);
  EXPECT_EQ(after.map_bytes, 0U);
  EXPECT_EQ(after.total.compactions, 1);
  EXPECT_EQ(after.total.bytes_read, size);
  EXPECT_EQ(after.total.bytes_written, log->size_bytes());
  EXPECT_EQ(after.recent.duration_ms_max, 30);
  EXPECT_EQ(after.recent.map_utilization_max, 0.25);
}

TEST_F(LogCleanerTest, GoesOnWhenALogIsDeletedDuringAPause) {
  cleaner_options_.io_bytes_per_second = 1;
  fill(*create("tweets"), 5);
  start_cleaner();
  cleaner_disk_.run_all();
  Log* next = create("next");
  fill(*next, 5);
  ASSERT_TRUE(directories_->remove({"tweets", 0}).ok());
  pass_time();
  EXPECT_TRUE(directories_->cleaner()->is_compacting(*next));
}

TEST_F(LogCleanerTest, CompactsWhatIsDirtyAndKeepsHowFar) {
  Log* log = create("tweets");
  fill(*log, 5);
  start_cleaner();
  cleaner_disk_.run_all();
  EXPECT_THAT(contents(*log), ElementsAre("k=4@8", "other=x@9"));
  EXPECT_THAT(checkpoint(), ElementsAre(std::pair(TopicPartition{"tweets", 0}, 10)));
  EXPECT_THAT(delays_, ElementsAre(cleaner_options_.backoff_ms));
  // After a restart the compacted part counts as clean.
  directories_->stop_cleaner();
  ASSERT_TRUE(directories_->shut_down(1).ok());
  directories_.reset();
  start();
  log = directories_->find({"tweets", 0});
  EXPECT_EQ(log->swaps().compacted_offset, 10);
}

// With a higher offset it would drop tombstones, and keep the records that they delete.
TEST_F(LogCleanerTest, NoDamageChangesHowFarALogCountsAsCompacted) {
  fill(*create("tweets"), 5);
  start_cleaner();
  cleaner_disk_.run_all();
  const OffsetCheckpoint right = checkpoint();
  const std::string path = "/data/cleaner-offset-checkpoint";
  for_each_turned_bit(path, [&] {
    if (auto read = read_offset_checkpoint(files_, path)) {
      EXPECT_EQ((*read)[right.begin()->first], right.begin()->second);
    }
  });
}

TEST_F(LogCleanerTest, LooksAgainAfterTheBackoff) {
  Log* log = create("tweets");
  start_cleaner();
  fill(*log, 3);
  EXPECT_TRUE(cleaner_disk_.idle());
  pass_time();
  cleaner_disk_.run_all();
  EXPECT_EQ(contents(*log).size(), 2U);
}

TEST_F(LogCleanerTest, RecordsOlderThanTheMaximumLagLeaveTheActiveSegmentOfAnIdleTopic) {
  options_.max_compaction_lag_ms = 600'000;
  Log* log = create("prices");
  append_keyed(*log, {{"k", "1"}});
  append_keyed(*log, {{"k", "2"}});
  log->note_high_watermark(log->log_end_offset());
  start_cleaner();
  clock_.advance(600'000);
  pass_time();
  EXPECT_EQ(log->segments().size(), 1U);
  clock_.advance(1);
  pass_time();
  EXPECT_EQ(log->segments().size(), 2U);
  sync(*log);
  pass_time();
  cleaner_disk_.run_all();
  EXPECT_THAT(contents(*log), ElementsAre("k=2@1"));
  // Nothing is left to close.
  clock_.advance(1'000'000);
  pass_time();
  EXPECT_EQ(log->segments().size(), 2U);
}

TEST_F(LogCleanerTest, OldRecordsThatStillArriveCloseNoSegmentAtEachLook) {
  options_.max_compaction_lag_ms = 600'000;
  Log* log = create("prices");
  ASSERT_TRUE(log->append_as_leader(make_batch({.timestamp = clock_.wall_ms() - 700'000}), 0).ok());
  start_cleaner();
  EXPECT_EQ(log->segments().size(), 1U);
  clock_.advance(60'000);
  pass_time();
  EXPECT_EQ(log->segments().size(), 2U);
}

TEST_F(LogCleanerTest, BelowTheDirtyRatioNothingHappens) {
  options_.min_cleanable_dirty_ratio = 0.5;
  Log* log = create("tweets");
  fill(*log, 4);
  log->swaps().compacted_offset = log->log_end_offset();
  fill(*log, 3);
  start_cleaner();
  EXPECT_TRUE(cleaner_disk_.idle());
  fill(*log, 3);
  pass_time();
  EXPECT_FALSE(cleaner_disk_.idle());
}

TEST_F(LogCleanerTest, TheDirtiestComesFirstOneAtATime) {
  Log* some = create("some");
  Log* most = create("most");
  fill(*some, 2);
  some->swaps().compacted_offset = some->log_end_offset();
  fill(*some, 4);
  fill(*most, 2);
  start_cleaner();
  EXPECT_EQ(contents(*some).size(), 12U);
  cleaner_disk_.run_all();
  EXPECT_EQ(contents(*some).size(), 2U);
  EXPECT_EQ(contents(*most).size(), 2U);
  EXPECT_EQ(checkpoint().size(), 2U);
}

TEST_F(LogCleanerTest, TopicsThatAreNotCompactedAreLeftAlone) {
  options_.compact = false;
  Log* log = create("tweets");
  fill(*log, 5);
  start_cleaner();
  EXPECT_TRUE(cleaner_disk_.idle());
}

TEST_F(LogCleanerTest, AnUncleanableLogIsSkippedFromThenOn) {
  Log* broken = create("broken");
  Log* sound = create("sound");
  fill(*broken, 5);
  fill(*sound, 2);
  auto file = files_.open("/data/broken-0/00000000000000000000.log", OpenMode::kUpdate);
  ASSERT_TRUE((*file)->write(wire::kBatchHeaderSize + 5, wire::Bytes::copy("!")).ok());
  start_cleaner();
  cleaner_disk_.run_all();
  pass_time();
  cleaner_disk_.run_all();
  EXPECT_EQ(contents(*sound).size(), 2U);
  EXPECT_EQ(broken->log_end_offset(), 10);
  EXPECT_TRUE(directory_->online());
  EXPECT_EQ(checkpoint().count({"broken", 0}), 0U);
  const auto uncleanable = directories_->cleaner()->stats().uncleanable;
  EXPECT_EQ(uncleanable.at("/data").logs, 1);
  EXPECT_EQ(uncleanable.at("/data").dirty_bytes, broken->size_bytes());
  EXPECT_EQ(uncleanable.at("/other").logs, 0);
}

TEST_F(LogCleanerTest, ADamagedOffsetInAReplicatedLogIsReportedAndNotCompacted) {
  Log* log = create("tweets");
  fill(*log, 5);
  std::optional<wire::Offset> suspect;
  log->checks().set_listener([&](wire::Offset offset) { suspect = offset; });
  const int64_t size = log->size_bytes();
  auto file = files_.open("/data/tweets-0/00000000000000000000.log", OpenMode::kUpdate);
  ASSERT_TRUE((*file)->write(7, wire::Bytes::copy("\1")).ok());
  start_cleaner();
  cleaner_disk_.run_all();
  EXPECT_EQ(log->size_bytes(), size);
  ASSERT_TRUE(suspect.has_value());
  EXPECT_EQ(*log->checks().locate_damage(*suspect), 0);
}

TEST_F(LogCleanerTest, ADamagedLeaderEpochIsReportedAfterTheCompaction) {
  std::vector<std::pair<Log*, wire::Offset>> suspects;
  for (const char* topic : {"sound", "tweets"}) {
    Log* log = create(topic);
    for (const char* key : {"first", "k", "k", "last"}) append_keyed(*log, {{key, "v"}});
    seal(*log);
    log->checks().set_listener(
        [&suspects, log](wire::Offset offset) { suspects.emplace_back(log, offset); });
  }
  auto file = files_.open("/data/tweets-0/00000000000000000000.log", OpenMode::kUpdate);
  ASSERT_TRUE((*file)->write(14, wire::Bytes::copy("\1")).ok());
  start_cleaner();
  cleaner_disk_.run_all();
  ASSERT_EQ(suspects.size(), 1U);
  const auto [log, offset] = suspects.front();
  EXPECT_EQ(log->name().topic, "tweets");
  EXPECT_EQ(log->swaps().compacted_offset, 4);
  EXPECT_EQ(*log->checks().locate_damage(offset), 0);
}

TEST_F(LogCleanerTest, ASegmentThatHasShrunkIsReportedAndItsDirectoryStaysOnline) {
  Log* log = create("tweets");
  fill(*log, 5);
  std::optional<wire::Offset> suspect;
  log->checks().set_listener([&](wire::Offset offset) { suspect = offset; });
  auto file = files_.open("/data/tweets-0/00000000000000000000.log", OpenMode::kUpdate);
  ASSERT_TRUE((*file)->truncate(log->segments()[0].size() - 2).ok());
  start_cleaner();
  cleaner_disk_.run_all();
  EXPECT_TRUE(log->directory().online());
  ASSERT_TRUE(suspect.has_value());
  EXPECT_TRUE(log->checks().locate_damage(*suspect).value().has_value());
}

TEST_F(LogCleanerTest, SoIsOneThatTheDiskCannotRead) {
  for (const std::string_view suffix : {kLogSuffix, kOffsetIndexSuffix}) {
    FaultyFileSystem files(clock_);
    StorageServices services{files, clock_, random_, disk_};
    start(services);
    Log* log = create("tweets");
    fill(*log, 5);
    disk_.run_all();
    bool is_reported = false;
    log->checks().set_listener([&](wire::Offset /*offset*/) { is_reported = true; });
    start_cleaner();
    files.intercept([&](std::string_view operation, const std::string& path) -> wire::Status {
      if (operation != "read" || !path.ends_with(suffix)) return {};
      return wire::Error{wire::ErrorCode::kKafkaStorageError, "Input/output error"};
    });
    cleaner_disk_.run_all();
    EXPECT_TRUE(log->directory().online()) << suffix;
    EXPECT_TRUE(is_reported) << suffix;
    disk_.run_all();
    directories_.reset();
  }
}

TEST_F(LogCleanerTest, ABatchThatHasMovedWithinItsGapIsReportedAndNotCompactedAgain) {
  Log* log = create("tweets");
  for (int i = 0; i < 12; ++i) append_keyed(*log, {{i % 4 == 0 ? std::to_string(i) : "k", "v"}});
  append_keyed(*log, {{"12", "v"}});
  seal_and_compact(*log);
  ASSERT_EQ(contents(*log).size(), 5U);  // at 0, 4, 8, 11 and 12
  append_keyed(*log, {{"13", "v"}});
  seal(*log);
  log->checks().set_listener([](wire::Offset) {});
  const auto file = *files_.open("/data/tweets-0/00000000000000000000.log", OpenMode::kUpdate);
  const auto size = static_cast<int64_t>(batches(*log).front().bytes().size());

  struct Move {
    int64_t batch;
    char from, to;
  };
  for (const auto& [batch, from, to] :
       {Move{0, 0, 2}, Move{1, 4, 5}, Move{2, 8, 6}, Move{3, 11, 9}}) {
    ASSERT_TRUE(file->write(batch * size + 7, wire::Bytes::copy(std::string(1, to))).ok());
    const auto refused = compact(*log);
    ASSERT_FALSE(refused->result().ok()) << "batch " << batch;
    EXPECT_TRUE(log->checks().locate_damage(refused->suspect_offset())->has_value());
    ASSERT_TRUE(file->write(batch * size + 7, wire::Bytes::copy(std::string(1, from))).ok());
  }
  EXPECT_TRUE(compact(*log)->result().ok());
}

TEST_F(LogCleanerTest, TheThrottleWaitsForWhatWasReadAndWritten) {
  cleaner_options_.io_bytes_per_second = 1000;
  Log* log = create("tweets");
  for (int i = 0; i < 10; ++i) append_keyed(*log, {{"k", std::string(1000, 'x')}});
  seal(*log);
  const int64_t size = log->size_bytes();
  start_cleaner();
  cleaner_disk_.run_all();
  // The mapping has read everything: that many seconds are to pass.
  ASSERT_EQ(delays_.size(), 1U);
  EXPECT_NEAR(static_cast<double>(delays_[0]), static_cast<double>(size), 5);
  clock_.advance(delays_[0]);
  pass_time();
  cleaner_disk_.run_all();
  EXPECT_GE(delays_.size(), 2U);
  while (log->segments().size() < 2 || contents(*log).size() > 1) {
    clock_.advance(delays_.back());
    pass_time();
    cleaner_disk_.run_all();
  }
}

TEST_F(LogCleanerTest, ALogThatIsDeletedMeanwhileIsForgotten) {
  Log* log = create("tweets");
  fill(*log, 5);
  start_cleaner();
  ASSERT_FALSE(cleaner_disk_.idle());
  ASSERT_TRUE(directories_->remove({"tweets", 0}).ok());
  cleaner_disk_.run_all();
  EXPECT_EQ(directories_->log_count(), 0U);
}

TEST_F(LogCleanerTest, ALogIsNotCompactedWhileItMoves) {
  Log* log = create("tweets");
  fill(*log, 5);
  start_cleaner();
  ASSERT_TRUE(directories_->cleaner()->is_compacting(*log));
  ASSERT_TRUE(directories_->futures().create(log->name(), *directories_->find_path("/other")).ok());
  cleaner_disk_.run_all();
  pass_time();
  cleaner_disk_.run_all();
  EXPECT_EQ(contents(*log).size(), 10U);

  directories_->futures().discard(log->name());
  pass_time();
  cleaner_disk_.run_all();
  EXPECT_EQ(contents(*log).size(), 2U);
}

TEST_F(LogCleanerTest, CompactAndDeleteAlsoDeletes) {
  options_.delete_by_retention = true;
  options_.retention_ms = 1000;
  Log* log = create("tweets");
  fill(*log, 5);
  clock_.advance(2000);
  start_cleaner();
  cleaner_disk_.run_all();
  EXPECT_EQ(log->log_start_offset(), 10);
}

TEST_F(LogCleanerTest, AStopInTheMiddleLeavesTheLogWhole) {
  Log* log = create("tweets");
  fill(*log, 5);
  start_cleaner();
  directories_->stop_cleaner();
  cleaner_disk_.run_all();
  EXPECT_EQ(contents(*log).size(), 10U);
  ASSERT_TRUE(directories_->shut_down(1).ok());
}

}  // namespace storage::testing
