// Moves of a log between two directories, under the crash matrix.
#include <algorithm>

#include <gmock/gmock.h>

#include "storage/directory/partition_directory.h"
#include "storage/manager/log_directories.h"
#include "tests/unit/storage/crash_harness.h"
#include "tests/unit/storage/log_fixture.h"
#include "wire/base/log.h"

namespace storage::testing {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::EndsWith;
using ::testing::IsEmpty;
using ::testing::Not;

namespace {

const TopicPartition kName{"tweets", 0};
constexpr wire::Uuid kTopicId{7, 8};

const auto kOptions = std::make_shared<const LogOptions>();

// Copies all that the log has beyond its future log.
wire::Status copy_rest(LogDirectories& directories) {
  Log& log = *directories.find(kName);
  Log& future = *directories.future(kName);
  if (future.log_end_offset() < log.log_start_offset()) {
    if (auto status = future.truncate_fully_and_start_at(log.log_start_offset()); !status)
      return status;
  }
  while (future.log_end_offset() < log.log_end_offset()) {
    auto read = log.read({.offset = future.log_end_offset(), .max_bytes = 100});
    if (!read) return read.error();
    if (auto appended = future.append_as_follower(read->records); !appended)
      return appended.error();
  }
  future.note_high_watermark(log.noted_high_watermark());
  const auto moved = future.increment_log_start_offset(log.log_start_offset());
  return moved ? wire::Status() : moved.error();
}

wire::Status sync_future(LogDirectories& directories, ManualDiskExecutor& disk) {
  wire::Status result = wire::Error{wire::ErrorCode::kRequestTimedOut, "no response"};
  directories.futures().sync(kName, [&](wire::Status status) { result = std::move(status); });
  disk.run_all();
  return result;
}

// A log is moved while records arrive, and goes on in its new directory.
class MoveWorkload final : public CrashWorkload {
 public:
  void run(FaultyFileSystem& files) override {
    const wire::Status ended = script(files);
    EXPECT_TRUE(ended.ok() || files.stopped() || has_failed_call_ || directories_ == nullptr)
        << ended.error().detail;
    stop();
  }

  void check(FaultyFileSystem& files) override {
    const wire::Status started = start(files);
    ASSERT_TRUE(started.ok()) << started.error().detail;
    // Apache Kafka would not start otherwise.  A failed directory may keep its log.
    if (!has_failed_call_) {
      EXPECT_FALSE(files.exists("/a/tweets-0") && files.exists("/b/tweets-0"));
    }
    const auto opened = directories_->open_log(
        {.name = kName, .topic_id = kTopicId, .directory_id = directory(assigned_).id()}, kOptions);
    ASSERT_TRUE(opened.ok()) << opened.error().detail;
    disk_.run_all();
    const Log& log = **opened;
    EXPECT_THAT(log.path(), EndsWith("/tweets-0"));
    EXPECT_GE(log.log_start_offset(), deleted_);
    EXPECT_GE(log.log_end_offset(), acknowledged_);
    wire::Offset offset = log.log_start_offset();
    for (const std::string& value : read_values(**opened, offset))
      EXPECT_EQ(value, "v" + std::to_string(offset++) + "-0");
    EXPECT_EQ(offset, log.log_end_offset());
    stop();
  }

 private:
  LogDirectory& directory(size_t index) { return *directories_->all().at(index); }

  wire::Status start(FaultyFileSystem& files) {
    services_.reset(new StorageServices{files, clock_, random_, disk_});
    auto opened = LogDirectories::open(
        *services_,
        {.paths = {"/a", "/b"}, .cluster_id = "cluster", .node_id = 1, .metadata_directory = {}});
    if (!opened) return opened.error();
    directories_ = std::move(*opened);
    has_failed_call_ |= !files.stopped() && !(directory(0).online() && directory(1).online());
    directories_->on_directory_failed(
        [this, &files](LogDirectory&) { has_failed_call_ |= !files.stopped(); });
    return directories_->load([](const std::string&) { return kOptions; });
  }

  void stop() {
    directories_.reset();
    disk_ = ManualDiskExecutor();
  }

  // The record counts as acknowledged when the disk has run.
  wire::Status produce() {
    Log& log = *directories_->find(kName);
    const wire::Offset offset = log.log_end_offset();
    auto info = log.append_as_leader(make_batch({.tag = "v" + std::to_string(offset)}), 0);
    if (!info) return info.error();
    directories_->sync_queue().sync(log, [this, offset](const wire::Status& status) {
      if (status) acknowledged_ = std::max(acknowledged_, offset + 1);
    });
    return {};
  }

  wire::Status fill() {
    auto created = directories_->create(kName, kTopicId, kOptions, &directory(0));
    if (!created) return created.error();
    if (!directory(0).online()) return directory(0).failure();
    for (int i = 0; i < 4; ++i) {
      if (auto status = produce(); !status) return status;
    }
    disk_.run_all();
    (*created)->note_high_watermark(4);
    if (auto moved = (*created)->increment_log_start_offset(2); !moved) return moved.error();
    directory(0).write_checkpoints(
        [this](const wire::Status& status) { deleted_ = status ? 2 : 0; });
    disk_.run_all();
    return {};
  }

  wire::Status script(FaultyFileSystem& files) {
    if (auto status = start(files); !status) return status;
    if (auto status = fill(); !status) return status;
    auto future = directories_->futures().create(kName, directory(1));
    if (!future) return future.error();
    if (auto status = copy_rest(*directories_); !status) return status;
    if (auto status = sync_future(*directories_, disk_); !status) return status;
    assigned_ = 1;
    directories_->sync_queue().hold(*directories_->find(kName));
    if (auto status = produce(); !status) return status;
    if (auto status = copy_rest(*directories_); !status) return status;
    if (!directories_->futures().may_promote(kName)) {
      return wire::Error{wire::ErrorCode::kKafkaStorageError, "it may not be promoted"};
    }
    if (auto promoted = directories_->futures().promote(kName); !promoted) return promoted.error();
    if (auto status = produce(); !status) return status;
    disk_.run_all();
    if (directory(1).online()) {
      EXPECT_EQ(acknowledged_, 6);
    }
    return {};
  }

  wire::ManualClock clock_;
  wire::SeededRandom random_{1};
  ManualDiskExecutor disk_;
  std::unique_ptr<StorageServices> services_;
  std::unique_ptr<LogDirectories> directories_;
  size_t assigned_ = 0;  // the directory that the controller has
  wire::Offset acknowledged_ = 0;
  wire::Offset deleted_ = 0;
  bool has_failed_call_ = false;
};

}  // namespace

TEST(LogMove, SurvivesAStopAtEveryCall) {
  wire::log::set_level(wire::log::Level::kOff);
  const int64_t calls = CrashMatrix{.make = [] { return std::make_unique<MoveWorkload>(); }}.run();
  wire::log::set_level(wire::log::Level::kInfo);
  EXPECT_GT(calls, 40);
}

class LogMoveTest : public LogFixture {
 protected:
  LogMoveTest() {
    restart();
    log_ = open_log(from().id());
  }
  // As after a kill.
  void restart() {
    directories_.reset();
    disk_ = ManualDiskExecutor();
    auto opened = LogDirectories::open(
        services_,
        {.paths = {"/a", "/b"}, .cluster_id = "cluster", .node_id = 1, .metadata_directory = {}});
    ASSERT_TRUE(opened.ok());
    directories_ = std::move(*opened);
    ASSERT_TRUE(directories_->load([](const std::string&) { return kOptions; }).ok());
  }
  Log* open_log(wire::Uuid directory, wire::Uuid topic_id = kTopicId) {
    const auto opened = directories_->open_log({.name = kName,
                                                .topic_id = topic_id,
                                                .directory_id = directory,
                                                .is_only_replica = is_only_replica_},
                                               std::make_shared<const LogOptions>(options_));
    return opened ? *opened : nullptr;
  }
  void copy_and_sync() {
    ASSERT_TRUE(directories_->futures().create(kName, to()).ok());
    ASSERT_TRUE(copy_rest(*directories_).ok());
    ASSERT_TRUE(sync_future(*directories_, disk_).ok());
  }
  // The broker is killed, and starts with another disk in /a.
  void replace_source() {
    directories_.reset();
    ASSERT_TRUE(files_.rename("/a", "/lost").ok());
    restart();
  }
  // The broker is killed, and cannot read /a at its start.
  void restart_with_offline_source() {
    const std::string path = "/a/meta.properties";
    const wire::Bytes whole = *read_file(files_, path);
    ASSERT_TRUE(replace_file(files_, path, wire::Bytes::copy(std::string_view("damaged"))).ok());
    restart();
    ASSERT_FALSE(from().online());
    ASSERT_TRUE(replace_file(files_, path, whole).ok());
  }
  Log& promote() { return **directories_->futures().promote(kName); }
  LogDirectory& from() { return *directories_->all().at(0); }
  LogDirectory& to() { return *directories_->all().at(1); }

  const wire::Error bad_block_{wire::ErrorCode::kKafkaStorageError, "a bad block"};
  std::unique_ptr<LogDirectories> directories_;
  Log* log_ = nullptr;
  bool is_only_replica_ = false;
};

TEST_F(LogMoveTest, TheFutureLogReplacesTheLog) {
  append(*log_, {.count = 3, .tag = "a"});
  append(*log_, {.count = 2, .tag = "b"});
  log_->note_high_watermark(5);
  ASSERT_TRUE(log_->increment_log_start_offset(2).ok());
  copy_and_sync();
  EXPECT_THAT(names("/b"), Contains(EndsWith("-future")));

  Log& promoted = promote();
  disk_.run_all();
  EXPECT_EQ(directories_->find(kName), &promoted);
  EXPECT_EQ(directories_->future(kName), nullptr);
  EXPECT_EQ(promoted.path(), "/b/tweets-0");
  EXPECT_EQ(promoted.topic_id(), kTopicId);
  EXPECT_EQ(promoted.log_start_offset(), 2);
  EXPECT_EQ(promoted.noted_high_watermark(), 5);
  EXPECT_TRUE(promoted.options().delete_by_retention);
  EXPECT_THAT(read_values(promoted, 2), ElementsAre("a-2", "b-0", "b-1"));
  EXPECT_THAT(names("/a"), Contains(EndsWith("-delete")));
  EXPECT_THAT(names("/a"), Not(Contains("tweets-0")));
  EXPECT_THAT(names("/b"), Not(Contains(EndsWith("-future"))));
}

TEST_F(LogMoveTest, KnowsTheProducersInItsNewDirectory) {
  const BatchSpec batch{.count = 2, .producer_id = 9, .producer_epoch = 0, .base_sequence = 0};
  append(*log_, batch);
  copy_and_sync();
  const auto again = append(promote(), batch);
  EXPECT_TRUE(again.duplicate);
  EXPECT_EQ(again.first_offset, 0);
}

TEST_F(LogMoveTest, AVerificationOutlastsThePromotion) {
  const auto guard = log_->begin_verification(9, {.epoch = 0, .first_sequence = 0});
  ASSERT_TRUE(guard.ok());
  copy_and_sync();
  const auto appended = promote().append_as_leader(
      make_batch(
          {.producer_id = 9, .producer_epoch = 0, .base_sequence = 0, .transactional = true}),
      0, {.guard = *guard});
  EXPECT_TRUE(appended.ok()) << appended.error().detail;
}

TEST_F(LogMoveTest, IsNotPromotedBeforeItIsAsDurableAsTheLog) {
  ASSERT_TRUE(directories_->futures().create(kName, to()).ok());
  EXPECT_FALSE(directories_->futures().may_promote(kName)) << "its directory is not synced";
  ASSERT_TRUE(sync_future(*directories_, disk_).ok());
  EXPECT_TRUE(directories_->futures().may_promote(kName));

  append(*log_);
  sync(*log_);
  ASSERT_TRUE(copy_rest(*directories_).ok());
  EXPECT_FALSE(directories_->futures().may_promote(kName)) << "its record is not synced";
  ASSERT_TRUE(sync_future(*directories_, disk_).ok());

  log_->note_high_watermark(1);
  ASSERT_TRUE(log_->increment_log_start_offset(1).ok());
  ASSERT_TRUE(copy_rest(*directories_).ok());
  EXPECT_FALSE(directories_->futures().may_promote(kName))
      << "its log start offset is in no checkpoint";
  ASSERT_TRUE(sync_future(*directories_, disk_).ok());

  directories_->future(kName)->epochs().set_source(log_->leader_epochs());
  EXPECT_FALSE(directories_->futures().may_promote(kName))
      << "the epochs in its gaps are in no file";
  ASSERT_TRUE(sync_future(*directories_, disk_).ok());
  EXPECT_TRUE(directories_->futures().may_promote(kName));
}

TEST_F(LogMoveTest, APromotionDoesNotWaitForEverForTheOldDirectory) {
  copy_and_sync();
  Log& promoted = promote();
  disk_ = ManualDiskExecutor();  // the sync of the old directory never ends
  append(promoted);
  bool is_checkpointed = false;
  to().write_checkpoints([&](const wire::Status& status) { is_checkpointed = status.ok(); });
  directories_->checkpoint();
  disk_.run_all();
  EXPECT_EQ(promoted.syncs().flushed_offset(), 0);
  EXPECT_FALSE(is_checkpointed);
  clock_.advance(5'000);
  directories_->checkpoint();
  disk_.run_all();
  EXPECT_EQ(promoted.path(), "/b/tweets-0");
  EXPECT_EQ(promoted.syncs().flushed_offset(), 1);
  EXPECT_TRUE(is_checkpointed);
}

TEST_F(LogMoveTest, ACleanShutdownEndsThePromotion) {
  copy_and_sync();
  append(promote());
  ASSERT_TRUE(directories_->shut_down(1).ok());
  disk_.run_all();
  restart();
  ASSERT_NE(directories_->find(kName), nullptr);
  EXPECT_EQ(directories_->find(kName)->path(), "/b/tweets-0");
  EXPECT_EQ(directories_->find(kName)->log_end_offset(), 1);
}

TEST_F(LogMoveTest, AFutureLogIsResumedWhereItEnds) {
  append(*log_, {.count = 3});
  copy_and_sync();
  restart();
  ASSERT_NE(open_log(from().id()), nullptr);
  const Log* const future = directories_->futures().resume(kName);
  ASSERT_NE(future, nullptr);
  EXPECT_EQ(future->log_end_offset(), 3);
}

TEST_F(LogMoveTest, ASuspectFutureLogStartsOver) {
  append(*log_, {.count = 3});
  for (const auto cause : {SuspectMark::Cause::kLostSegment, SuspectMark::Cause::kWrongState}) {
    copy_and_sync();
    directories_->future(kName)->mark_suspect(cause, 0);
    EXPECT_FALSE(directories_->futures().may_promote(kName));
    restart();
    ASSERT_NE(open_log(from().id()), nullptr);
    const Log* const future = directories_->futures().resume(kName);
    ASSERT_NE(future, nullptr);
    EXPECT_EQ(future->log_end_offset(), 0);
    EXPECT_FALSE(future->suspect_mark());
    directories_->futures().discard(kName);
  }
}

TEST_F(LogMoveTest, TheFutureLogOfACompactedLogStartsOver) {
  options_.compact = true;
  append(*log_, {.count = 3});
  copy_and_sync();
  restart();
  ASSERT_NE(open_log(from().id()), nullptr);
  const Log* const future = directories_->futures().resume(kName);
  ASSERT_NE(future, nullptr);
  EXPECT_EQ(future->log_end_offset(), 0);
}

TEST_F(LogMoveTest, TheFutureLogOfAnotherTopicIdIsAStray) {
  append(*log_, {.count = 3});
  copy_and_sync();
  restart();
  const Log* const log = open_log(to().id(), wire::Uuid{9, 9});
  ASSERT_NE(log, nullptr);
  EXPECT_EQ(log->log_end_offset(), 0);
  EXPECT_EQ(directories_->futures().resume(kName), nullptr);
  EXPECT_THAT(names("/a"), Contains(EndsWith("-stray")));
  EXPECT_THAT(names("/b"), Contains(EndsWith("-stray")));
}

TEST_F(LogMoveTest, TheFutureLogOfADeletedTopicIsAStray) {
  copy_and_sync();
  restart();
  EXPECT_THAT(directories_->set_strays_aside([](const auto&, auto) { return false; }),
              ElementsAre(kName));
  EXPECT_THAT(names("/b"), Contains(EndsWith("-stray")));
  EXPECT_THAT(names("/b"), Not(Contains(EndsWith("-future"))));
}

TEST_F(LogMoveTest, AnUnfinishedFutureLogDoesNotReplaceAnOfflineLog) {
  append(*log_);
  copy_and_sync();
  restart();
  from().fail(bad_block_);
  const Log* const log = open_log(from().id());
  EXPECT_TRUE(log == nullptr || &log->directory() == &from());
  EXPECT_THAT(directories_->set_strays_aside([](const auto&, auto) { return true; }), IsEmpty());
  EXPECT_THAT(names("/b"), Contains(EndsWith("-future")));
}

TEST_F(LogMoveTest, AnUnfinishedFutureLogIsKeptWhenTheDiskOfItsLogIsGone) {
  append(*log_, {.count = 3});
  copy_and_sync();
  const wire::Uuid lost = from().id();
  replace_source();
  const Log* const log = open_log(lost);
  ASSERT_NE(log, nullptr);
  EXPECT_EQ(log->log_end_offset(), 0);
  directories_->checkpoint();
  disk_.run_all();
  EXPECT_THAT(names("/b"), Contains(EndsWith("-stray")));
}

TEST_F(LogMoveTest, AnAssignedFutureLogWaitsForTheLastRecordsOfItsOfflineSource) {
  is_only_replica_ = true;
  append(*log_);
  copy_and_sync();
  append(*log_);
  sync(*log_);
  const wire::Uuid source = from().id();
  restart_with_offline_source();
  EXPECT_EQ(open_log(to().id()), nullptr);
  EXPECT_EQ(directories_->missing_source(kName), source);
  EXPECT_EQ(open_log(source), nullptr);
  EXPECT_EQ(directories_->missing_source(kName), std::nullopt);
  disk_.run_all();
  restart();
  const Log* const log = open_log(source);
  ASSERT_NE(log, nullptr);
  EXPECT_EQ(log->log_end_offset(), 2);
}

TEST_F(LogMoveTest, APromotedLogDoesNotWaitForItsOfflineSource) {
  append(*log_);
  copy_and_sync();
  append(promote());
  restart_with_offline_source();
  const Log* const log = open_log(to().id());
  ASSERT_NE(log, nullptr);
  EXPECT_EQ(log->log_end_offset(), 2);
}

TEST_F(LogMoveTest, TheFutureLogOfALostSourceIsServedOnlyIfThereIsNoOtherReplica) {
  append(*log_);
  copy_and_sync();
  const wire::Uuid source = from().id();
  replace_source();
  EXPECT_EQ(open_log(to().id()), nullptr);
  EXPECT_EQ(directories_->missing_source(kName), source);
  is_only_replica_ = true;
  const Log* const log = open_log(to().id());
  ASSERT_NE(log, nullptr);
  EXPECT_EQ(log->log_end_offset(), 1);
}

TEST_F(LogMoveTest, OfTwoLogsOfAReplicaTheAssignedOneIsServed) {
  append(*log_, {.count = 3, .tag = "old"});
  from().fail(bad_block_);
  ASSERT_TRUE(directories_->remove(kName).ok());
  append(*open_log(wire::kUnassignedDirectory), {.tag = "new"});
  restart();
  Log* const log = open_log(to().id());
  ASSERT_NE(log, nullptr);
  EXPECT_THAT(read_values(*log, 0), ElementsAre("new-0"));
  EXPECT_THAT(names("/a"), Contains(EndsWith("-stray")));
}

TEST_F(LogMoveTest, ADiscardedFutureLogLeavesNothing) {
  append(*log_);
  ASSERT_TRUE(directories_->futures().create(kName, to()).ok());
  directories_->futures().discard(kName);
  EXPECT_EQ(directories_->future(kName), nullptr);
  directories_->checkpoint();
  disk_.run_all();
  EXPECT_THAT(names("/b"), Not(Contains(EndsWith("-future"))));
  EXPECT_THAT(names("/b"), Not(Contains(EndsWith("-delete"))));
  EXPECT_EQ(log_->log_end_offset(), 1);
}

TEST(PartitionDirectory, AVeryLongTopicLeavesNoRoomForACopy) {
  EXPECT_TRUE(may_have_future_directory({"tweets", 0}));
  EXPECT_TRUE(may_have_future_directory({std::string(213, 't'), 0}));
  EXPECT_FALSE(may_have_future_directory({std::string(214, 't'), 0}));
}

}  // namespace storage::testing
