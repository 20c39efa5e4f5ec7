// The checkpoints of a log directory, when logs are removed and created again.
#include "storage/manager/checkpoint_writer.h"

#include <optional>

#include <gmock/gmock.h>

#include "storage/manager/log_directories.h"
#include "tests/unit/storage/crash_harness.h"
#include "tests/unit/storage/log_fixture.h"
#include "wire/base/log.h"

namespace storage::testing {
namespace {

const TopicPartition kReused{"tweets", 0};
constexpr wire::Uuid kOldTopic{1, 1000};
constexpr wire::Uuid kNewTopic{2, 2000};

// One log directory on a disk that can fail.
struct OneDirectory {
  wire::Status start(FaultyFileSystem& files) {
    services.reset(new StorageServices{files, clock, random, disk});
    auto opened = LogDirectories::open(
        *services,
        {.paths = {"/a"}, .cluster_id = "cluster", .node_id = 1, .metadata_directory = {}});
    if (!opened) return opened.error();
    directories = std::move(*opened);
    return directories->load([](const std::string&) { return std::make_shared<LogOptions>(); });
  }
  void kill() {
    directories.reset();
    disk = ManualDiskExecutor();
  }
  wire::Result<Log*> open_log(wire::Uuid topic_id) {
    return directories->open_log({.name = kReused, .topic_id = topic_id},
                                 std::make_shared<LogOptions>());
  }
  LogDirectory& directory() { return *directories->all().front(); }
  wire::Status write_checkpoints() {
    wire::Status result = wire::Error{wire::ErrorCode::kRequestTimedOut, "no response"};
    directory().write_checkpoints([&](wire::Status status) { result = std::move(status); });
    disk.run_all();
    return result;
  }
  // Appends `count` records, syncs them, and deletes those below `start`.
  wire::Status fill(Log& log, int count, wire::Offset start) {
    if (auto info = log.append_as_leader(make_batch({.count = count}), 0); !info)
      return info.error();
    directories->sync_queue().checkpoint(log);
    disk.run_all();
    log.note_high_watermark(log.log_end_offset());
    const auto moved = log.increment_log_start_offset(start);
    return moved ? wire::Status() : moved.error();
  }

  wire::ManualClock clock;
  wire::SeededRandom random{1};
  ManualDiskExecutor disk;
  std::unique_ptr<StorageServices> services;
  std::unique_ptr<LogDirectories> directories;
};

class RecreationWorkload final : public CrashWorkload {
 public:
  void run(FaultyFileSystem& files) override {
    (void)script(files);  // ends where the plan says
    node_.kill();
  }

  void check(FaultyFileSystem& files) override {
    ASSERT_TRUE(node_.start(files).ok());
    const auto log = node_.open_log(kNewTopic);
    ASSERT_TRUE(log.ok()) << log.error().detail;
    EXPECT_GE((*log)->log_end_offset(), acknowledged_);
    EXPECT_LE((*log)->log_end_offset(), 3);
    EXPECT_GE((*log)->log_start_offset(), deleted_);
    EXPECT_LE((*log)->log_start_offset(), 1);
    EXPECT_EQ((*log)->swaps().compacted_offset, std::nullopt);
    node_.kill();
  }

 private:
  wire::Status script(FaultyFileSystem& files) {
    if (auto status = node_.start(files); !status) return status;
    auto log = node_.open_log(kOldTopic);
    if (!log) return log.error();
    if (auto status = node_.fill(**log, 10, 8); !status) return status;
    (*log)->swaps().compacted_offset = 9;
    if (auto status = node_.write_checkpoints(); !status) return status;

    if (auto status = node_.directories->remove(kReused); !status) return status;
    log = node_.open_log(kNewTopic);
    if (!log) return log.error();
    if (auto status = node_.fill(**log, 3, 1); !status) return status;
    acknowledged_ = 3;
    if (auto status = node_.write_checkpoints(); !status) return status;
    deleted_ = 1;
    return {};
  }

  OneDirectory node_;
  wire::Offset acknowledged_ = 0;
  wire::Offset deleted_ = 0;
};

TEST(CheckpointWriter, ANewTopicInheritsNothingWhereverTheBrokerStops) {
  wire::log::set_level(wire::log::Level::kOff);
  const int64_t calls =
      CrashMatrix{.make = [] { return std::make_unique<RecreationWorkload>(); }}.run();
  wire::log::set_level(wire::log::Level::kInfo);
  EXPECT_GT(calls, 40);
}

class CheckpointWriterTest : public ::testing::Test {
 protected:
  void SetUp() override {
    ASSERT_TRUE(node_.start(files_).ok());
    log_ = *node_.open_log(kOldTopic);
    ASSERT_TRUE(node_.fill(*log_, 10, 8).ok());
  }

  const wire::ManualClock clock_;
  FaultyFileSystem files_{clock_};
  OneDirectory node_;
  Log* log_ = nullptr;
};

TEST_F(CheckpointWriterTest, RemovingAndCreatingALogSyncsNothingOnTheShard) {
  node_.directories->checkpoint();
  int syncs = 0;
  files_.intercept([&syncs](std::string_view operation, const std::string&) {
    if (operation.ends_with("sync")) ++syncs;
    return wire::Status();
  });
  ASSERT_TRUE(node_.directories->remove(kReused).ok());
  ASSERT_TRUE(node_.open_log(kNewTopic).ok());
  node_.directories->checkpoint();
  EXPECT_EQ(syncs, 0);
  node_.disk.run_all();
  EXPECT_GT(syncs, 0);
  files_.intercept(nullptr);
}

TEST_F(CheckpointWriterTest, TheMarkerOutlastsARoundThatHasTheOldLogsOffsets) {
  const std::string marker = join_path(log_->path(), kStaleCheckpointsFile);
  node_.directories->checkpoint();
  ASSERT_TRUE(node_.directories->remove(kReused).ok());
  ASSERT_TRUE(node_.open_log(kNewTopic).ok());
  node_.disk.run_all();
  EXPECT_TRUE(files_.exists(marker));
  node_.directories->checkpoint();
  node_.disk.run_all();
  EXPECT_FALSE(files_.exists(marker));
}

TEST_F(CheckpointWriterTest, ARequestDuringARoundWaitsForTheNext) {
  node_.directories->checkpoint();
  ASSERT_TRUE(log_->increment_log_start_offset(9).ok());
  std::optional<OffsetCheckpoint> written;
  node_.directory().write_checkpoints([&](const wire::Status& status) {
    EXPECT_TRUE(status.ok());
    written = *read_offset_checkpoint(files_, join_path("/a", kLogStartOffsetFile));
  });
  node_.disk.run_all();
  EXPECT_EQ(written, (OffsetCheckpoint{{kReused, 9}}));
}

TEST_F(CheckpointWriterTest, AFailedWriteTakesTheDirectoryOffline) {
  files_.plan(Fault::kFail, 1);
  EXPECT_EQ(node_.write_checkpoints().error().code, wire::ErrorCode::kKafkaStorageError);
  EXPECT_FALSE(node_.directory().online());
}

}  // namespace
}  // namespace storage::testing
