// A truncation waits for no sync, and no crash mixes what it dropped with what came after it.
#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include <gmock/gmock.h>

#include "storage/compaction/compaction_plan.h"
#include "storage/log/recovery_markers.h"
#include "storage/manager/log_directories.h"
#include "storage/segment/segment.h"
#include "tests/unit/sanitized.h"
#include "tests/unit/storage/compaction_fixture.h"
#include "tests/unit/storage/faulty/faulty_file_system.h"
#include "wire/base/log.h"

namespace storage::testing {

namespace {

using ::testing::ElementsAre;

// A follower that truncates and appends at random, with syncs and checkpoints that lag behind.  All
// batches have one size, so that old bytes behind new ones would pass for batches.
class TruncatingFollower {
 public:
  explicit TruncatingFollower(uint64_t seed) : script_(seed) {
    options_->segment_bytes = 900;
    options_->index_interval_bytes = 100;
    options_->compact = seed % 2 == 0;
  }

  FaultyFileSystem& files() { return files_; }

  // Until the disk stops.
  void run() {
    if (!start()) return;
    const auto created = directories_->create(kName, {1, 2}, options_);
    if (!created.ok()) return;
    log_ = *created;
    for (int i = 0; i < 60 && !files_.stopped(); ++i) step();
  }

  // Destroys the process, and then calls `crash`.
  template <typename Crash>
  void check_after(Crash crash, bool is_kill) {
    directories_.reset();
    disk_ = std::make_unique<ManualDiskExecutor>();
    crash();
    ASSERT_TRUE(start());
    EXPECT_FALSE(directories_->is_damaged()) << "a crash passes for damage";
    Log* const log = directories_->find(kName);
    EXPECT_FALSE(log != nullptr && log->suspect_mark()) << "a crash passes for damage";
    Records found;
    if (log != nullptr) read(*log, found);
    EXPECT_TRUE(std::ranges::includes(found, synced_)) << "synced records are lost";
    if (is_kill) {
      EXPECT_TRUE(std::ranges::includes(found, written_)) << "written records are lost";
    }
    const auto begins_so = [&](const Records& history) {
      return found.size() <= history.size() &&
             std::equal(found.begin(), found.end(), history.begin());
    };
    EXPECT_TRUE(std::ranges::any_of(histories_, begins_so)) << "the log never was like this";
  }

 private:
  using Records = std::map<wire::Offset, wire::Epoch>;
  static inline const TopicPartition kName{"tweets", 0};

  bool start() {
    services_.reset(new StorageServices{files_, clock_, random_, *disk_});
    auto opened = LogDirectories::open(
        *services_,
        {.paths = {"/a"}, .cluster_id = "cluster", .node_id = 1, .metadata_directory = {}});
    if (!opened.ok()) return false;
    directories_ = std::move(*opened);
    return directories_->load([this](const std::string&) { return options_; }).ok();
  }

  void step() {
    const uint64_t choice = script_.below(20);
    if (choice < 8) return append();
    if (choice < 10) return truncate();
    if (choice < 11) return restart();
    if (choice < 13) return request_sync();
    if (choice < 15) return directories_->checkpoint();
    for (uint64_t jobs = 1 + script_.below(3); jobs > 0 && !disk_->idle(); --jobs) disk_->run_one();
  }

  template <typename Call>
  bool without_sync(Call call) {
    files_.intercept([](std::string_view operation, const std::string& path) {
      EXPECT_TRUE(operation != "fsync" && operation != "fdatasync") << "the shard syncs " << path;
      return wire::Status();
    });
    const bool ok = call().ok();
    files_.intercept(nullptr);
    return ok;
  }

  void append() {
    const wire::Offset offset = log_->log_end_offset();
    histories_.back()[offset] = epoch_;
    const auto batch =
        make_batch({.value_size = 200, .base_offset = offset, .leader_epoch = epoch_});
    if (without_sync([&] { return log_->append_as_follower(batch); })) written_[offset] = epoch_;
  }

  void drop_from(wire::Offset offset) {
    ++epoch_;
    histories_.push_back(histories_.back());
    for (Records* records : {&histories_.back(), &synced_, &written_}) {
      records->erase(records->lower_bound(offset), records->end());
    }
  }

  void truncate() {
    if (log_->empty()) return;
    const wire::Offset offset = std::max<wire::Offset>(
        0, log_->log_end_offset() - 1 - static_cast<wire::Offset>(script_.below(5)));
    drop_from(offset);
    without_sync([&] { return log_->truncate_to(offset); });
  }

  void restart() {
    drop_from(0);
    const auto offset = static_cast<wire::Offset>(script_.below(30));
    without_sync([&] { return log_->truncate_fully_and_start_at(offset); });
  }

  void request_sync() {
    if (log_->syncs().flushed_offset() == log_->log_end_offset()) return;
    directories_->sync_queue().sync(
        *log_, [this, epoch = epoch_, records = written_](const wire::Status& status) {
          if (!status.ok() || epoch != epoch_) return;
          synced_ = records;
          // A sync of records that came after a truncation makes that final.
          if (!records.empty() && records.rbegin()->second == epoch_) {
            histories_.erase(histories_.begin(), histories_.end() - 1);
          }
        });
  }

  static void read(Log& log, Records& found) {
    for (wire::Offset offset = log.log_start_offset(); offset < log.log_end_offset(); ++offset) {
      const auto fetched = log.read({.offset = offset, .max_bytes = 1});
      ASSERT_TRUE(fetched.ok()) << fetched.error().detail;
      const auto batch = wire::RecordBatchView::parse(fetched->records);
      ASSERT_TRUE(batch.ok() && batch->crc_is_valid()) << "at " << offset;
      ASSERT_EQ(batch->base_offset(), offset);
      EXPECT_EQ(log.leader_epochs().epoch_of(offset), batch->partition_leader_epoch());
      found[offset] = batch->partition_leader_epoch();
    }
  }

  wire::ManualClock clock_;
  wire::SeededRandom random_{1};
  wire::SeededRandom script_;
  FaultyFileSystem files_{clock_};
  std::unique_ptr<ManualDiskExecutor> disk_ = std::make_unique<ManualDiskExecutor>();
  std::shared_ptr<LogOptions> options_ = std::make_shared<LogOptions>();
  std::unique_ptr<StorageServices> services_;
  std::unique_ptr<LogDirectories> directories_;
  Log* log_ = nullptr;
  wire::Epoch epoch_ = 0;
  std::vector<Records> histories_{1};  // what the log was before each truncation that may be undone
  Records written_;
  Records synced_;
};

void crash_in_each_way(uint64_t seed, int64_t call) {
  for (int way = 0; way < 4 && !::testing::Test::HasFailure(); ++way) {
    SCOPED_TRACE("seed " + std::to_string(seed) + ", call " + std::to_string(call) + ", way " +
                 std::to_string(way));
    TruncatingFollower follower(seed);
    FaultyFileSystem& files = follower.files();
    files.plan(Fault::kStop, call);
    follower.run();
    const auto luck = seed * 1000 + static_cast<uint64_t>(call);
    follower.check_after(
        [&] {
          if (way == 0) files.plan(Fault::kNone, 0);
          if (way == 1) files.lose_unsynced();
          if (way == 2) files.lose_some_unsynced(luck);
          if (way == 3) files.tear_unsynced(luck);
        },
        way == 0);
    // The recovery may be cut short, too.
    follower.check_after([&] { files.lose_some_unsynced(luck + 1); }, false);
  }
}

class LogTruncationTest : public CompactionFixture {
 protected:
  LogTruncationTest() { options_.compact = false; }

  size_t markers() {
    return static_cast<size_t>(std::ranges::count_if(names(), [](const std::string& name) {
      return TruncationMarker::parse(name).has_value();
    }));
  }
  static std::string path(wire::Offset base, std::string_view suffix = kLogSuffix) {
    return "/data/tweets-0/" + segment_file_name(base, suffix);
  }
};

TEST(TruncationCrash, NoCrashLosesSyncedRecordsOrMixesOldOnesWithNew) {
  wire::log::set_level(wire::log::Level::kOff);
  for (uint64_t seed = 1; seed <= (kAddressSanitized ? 2 : 8); ++seed) {
    TruncatingFollower whole(seed);
    whole.run();
    for (int64_t call = 1; call <= whole.files().calls() + 1; call += kAddressSanitized ? 5 : 1) {
      crash_in_each_way(seed, call);
    }
  }
  wire::log::set_level(wire::log::Level::kInfo);
}

// The disk may keep the cut and lose the names, which brings the later segments back behind a hole.
TEST_F(LogTruncationTest, NoFileIsCutBeforeTheMarkerIsOnTheDisk) {
  FaultyFileSystem files(clock_);
  StorageServices services{files, clock_, random_, disk_};
  LogDirectory directory(services, "/data");
  ASSERT_TRUE(files.make_directory("/data").ok());
  const auto log = std::move(*Log::open(directory, how()));
  for (int i = 0; i < 4; ++i) append(*log);
  sync(*log);
  std::vector<std::string> calls;
  files.intercept([&](std::string_view operation, const std::string& file) {
    if (operation == "fsync" || (operation == "truncate" && file == path(0)))
      calls.emplace_back(operation);
    return wire::Status();
  });
  ASSERT_TRUE(*log->truncate_to(2));
  EXPECT_TRUE(calls.empty());
  sync(*log, false);
  EXPECT_THAT(calls, ElementsAre("fsync", "truncate", "fsync"));
}

TEST_F(LogTruncationTest, TheNextSyncCutsTheFileAndRemovesTheMarker) {
  auto log = open();
  for (int i = 0; i < 4; ++i) append(*log);
  sync(*log);
  const int64_t size = files_.info(path(0))->size;
  ASSERT_TRUE(*log->truncate_to(2));
  EXPECT_EQ(files_.info(path(0))->size, size);
  EXPECT_EQ(markers(), 1U);
  EXPECT_TRUE(log->syncs().needs_checkpoint_soon());
  sync(*log, false);
  EXPECT_EQ(files_.info(path(0))->size, size / 2);
  EXPECT_EQ(markers(), 0U);
}

TEST_F(LogTruncationTest, ACleanStopLeavesFilesThatApacheKafkaOpens) {
  auto log = open();
  for (int i = 0; i < 4; ++i) append(*log);
  const int64_t size = log->size_bytes();
  ASSERT_TRUE(*log->truncate_to(2));
  const auto unfinished = log->syncs().begin_sync();
  ASSERT_TRUE(log->close().ok());
  EXPECT_EQ(files_.info(path(0))->size, size / 2);
  EXPECT_TRUE(files_.exists(path(0, kOffsetIndexSuffix)));
  EXPECT_EQ(markers(), 0U);
}

TEST_F(LogTruncationTest, TheLogEndsBehindItsLastRecord) {
  auto log = open();
  ASSERT_TRUE(log->append_as_follower(make_batch({.count = 2})).ok());
  const auto batch = make_batch({.count = 5, .base_offset = 10});
  for (const wire::Offset offset : {12, 5}) {
    ASSERT_TRUE(log->append_as_follower(batch).ok());
    ASSERT_TRUE(*log->truncate_to(offset));
    EXPECT_EQ(log->log_end_offset(), 2);
  }
}

TEST_F(LogTruncationTest, DeletedRecordsStayDeleted) {
  auto log = open();
  append(*log, {.count = 10});
  log->note_high_watermark(10);
  ASSERT_TRUE(*log->increment_log_start_offset(5));
  ASSERT_TRUE(*log->truncate_to(7));
  EXPECT_EQ(log->log_start_offset(), 5);
  EXPECT_EQ(log->log_end_offset(), 5);
}

TEST_F(LogTruncationTest, ARecoveryIgnoresALogStartOffsetThatWasLowered) {
  auto log = open();
  ASSERT_TRUE(log->truncate_fully_and_start_at(50).ok());
  sync(*log);
  ASSERT_TRUE(*log->truncate_to(10));
  append(*log, {.count = 5});
  log->note_high_watermark(15);
  ASSERT_TRUE(*log->increment_log_start_offset(12));
  LogOpen stale = how(false, 50);
  stale.log_start_offset = stale.high_watermark = 50;
  log = std::move(*Log::open(*directory_, stale));
  EXPECT_EQ(log->log_start_offset(), 12);
  EXPECT_EQ(log->log_end_offset(), 15);
  EXPECT_EQ(log->noted_high_watermark(), 12);
}

TEST_F(LogTruncationTest, ARecoveryPointBehindTheEndVouchesForNothing) {
  append(*open(), {}, 0);
  append(*open(false, 100), {}, 1);
  const auto log = open(false, 100);
  EXPECT_EQ(log->syncs().flushed_offset(), 1);
  EXPECT_EQ(log->leader_epochs().epoch_of(1), 1);
}

// Before the new segment is swapped in, and after.
TEST_F(LogTruncationTest, ACompactionBringsNoTruncatedRecordBack) {
  options_.compact = true;
  for (const bool swapped : {false, true}) {
    auto log = open();
    for (const char* key : {"a", "b", "c"}) append_keyed(*log, {{key, "old"}});
    seal(*log);
    const auto compaction = begin(*log);
    while (!files_.exists(path(0, ".log.swap")) || (swapped && files_.exists(path(0)))) {
      compaction->work();
      ASSERT_TRUE(compaction->advance(*log));
    }
    ASSERT_TRUE(*log->truncate_to(1));
    append_keyed(*log, {{"d", "new"}});
    log = open(false, 3);
    EXPECT_THAT(contents(*log), ElementsAre("a=old@0", "d=new@1"));
    ASSERT_TRUE(remove_tree(files_, "/data/tweets-0").ok());
  }
}

TEST_F(LogTruncationTest, TheNextSyncFinishesTheSwapOfAnAbandonedCompaction) {
  options_.compact = true;
  auto log = open();
  append_keyed(*log, {{"a", "1"}, {"a", "2"}});
  seal(*log);
  const auto compaction = begin(*log);
  while (files_.exists(path(0))) {
    compaction->work();
    ASSERT_TRUE(compaction->advance(*log));
  }
  compaction->abandon(*log);
  EXPECT_EQ(find_cleanable(*log)->dirty_bytes, 0);
  sync(*log);
  EXPECT_TRUE(files_.exists(path(0)));
  EXPECT_THAT(contents(*log), ElementsAre("a=2@1"));
}

TEST_F(LogTruncationTest, AStartFinishesTheSwapOfASegmentThatKeptNothing) {
  options_.compact = true;
  auto log = open();
  append_keyed(*log, {{"a", "1"}});
  seal(*log);
  options_.segment_bytes = log->size_bytes();  // so that each segment is compacted alone
  log->set_options(std::make_shared<const LogOptions>(options_));
  append_keyed(*log, {{"a", "2"}});
  seal(*log);
  auto compaction = begin(*log);
  while (!files_.exists(path(0) + ".swap")) {
    compaction->work();
    ASSERT_TRUE(compaction->advance(*log));
  }
  ASSERT_TRUE(files_.exists(path(0)));
  compaction.reset();
  log.reset();

  log = open();
  EXPECT_EQ(log->segments().size(), 3U);
  EXPECT_THAT(contents(*log), ElementsAre("a=2@1"));
}

// A follower would report the new log end, join the in-sync replicas, and lose it in a power cut.
TEST_F(LogTruncationTest, ALogThatStartsAgainIsFlushedOnlyAfterASync) {
  auto log = open();
  ASSERT_TRUE(log->truncate_fully_and_start_at(50).ok());
  EXPECT_EQ(log->syncs().flushed_offset(), 0);
  sync(*log);
  EXPECT_EQ(log->syncs().flushed_offset(), 50);
}

TEST_F(LogTruncationTest, ARenamedLogGoesOn) {
  auto log = open();
  append(*log);
  ASSERT_TRUE(log->roll().ok());
  append(*log);
  ASSERT_TRUE(*log->truncate_to(1));
  ASSERT_TRUE(log->rename_directory("/data/renamed-0").ok());
  append(*log, {.tag = "new"});
  sync(*log);
  clock_.advance(options_.file_delete_delay_ms);
  for (int i = 0; i < 2; ++i) log->sweep();
  disk_.run_all();
  EXPECT_THAT(read_values(*log, 0), ElementsAre("v-0", "new-0"));
  EXPECT_THAT(names("/data/renamed-0"),
              ::testing::Each(::testing::Not(::testing::EndsWith(".deleted"))));
}

}  // namespace

}  // namespace storage::testing
