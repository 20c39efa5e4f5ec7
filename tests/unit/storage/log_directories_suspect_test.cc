// Which damage becomes the mark of one log, and which costs the broker its previous epoch.
#include <gtest/gtest.h>

#include "storage/manager/log_directories.h"
#include "tests/unit/storage/faulty/faulty_file_system.h"
#include "tests/unit/storage/log_fixture.h"

namespace storage::testing {
namespace {

// A broker has stopped cleanly, with three records in /a/tweets-0.
class SuspectInDirectoriesTest : public LogFixture {
 protected:
  static constexpr int64_t kBrokerEpoch = 7;

  void SetUp() override {
    start();
    append(**open_log(), {.count = 3});
    ASSERT_TRUE(directories_->shut_down(kBrokerEpoch).ok());
    assignment_.directory_id = directories_->all().front()->id();
  }
  void start() {
    directories_.reset();
    auto opened = LogDirectories::open(
        on_disks_,
        {.paths = {"/a", "/b"}, .cluster_id = "cluster", .node_id = 1, .metadata_directory = {}});
    ASSERT_TRUE(opened.ok());
    directories_ = std::move(*opened);
    ASSERT_TRUE(
        directories_->load([](const std::string&) { return std::make_shared<LogOptions>(); }).ok());
  }
  void cut_power_and_start() {
    for (const auto& directory : directories_->all()) directory->stop_queuing();
    // Any checkpoint does this.
    ASSERT_TRUE(disks_.sync_directory("/a").ok());
    directories_.reset();
    disks_.lose_unsynced();
    start();
  }
  wire::Result<Log*> open_log() {
    return directories_->open_log(assignment_, std::make_shared<LogOptions>());
  }
  void lose_records() {
    ASSERT_TRUE(replace_file(disks_, "/a/tweets-0/00000000000000000000.log", {}).ok());
  }
  // The metadata has a suspect in a directory that no broker has.
  void report_suspect() {
    assignment_.directory_id = wire::Uuid{2, 0};
    assignment_.is_suspect = true;
  }

  FaultyFileSystem disks_{clock_};
  StorageServices on_disks_{disks_, clock_, random_, disk_};
  LogDirectories::Assignment assignment_{.name = {"tweets", 0},
                                         .topic_id = wire::Uuid::random(random_)};
  std::unique_ptr<LogDirectories> directories_;
};

TEST_F(SuspectInDirectoriesTest, AMarkedLogLeavesTheBrokerItsEpoch) {
  lose_records();
  start();
  EXPECT_TRUE((*open_log())->suspect_mark());
  EXPECT_FALSE(directories_->is_damaged());
  EXPECT_EQ(directories_->previous_broker_epoch(), kBrokerEpoch);
}

TEST_F(SuspectInDirectoriesTest, TheMarkOfALoadIsDurableAtOnce) {
  lose_records();
  start();
  const std::string mark = (*open_log())->suspect_mark().value().file_name();
  directories_.reset();
  disks_.lose_unsynced();
  EXPECT_TRUE(disks_.exists("/a/tweets-0/" + mark));
}

TEST_F(SuspectInDirectoriesTest, APowerCutDoesNotBringARemovedMarkBack) {
  lose_records();
  on_disks_.queues_calls = true;
  start();
  Log& log = **open_log();
  const std::string mark = log.suspect_mark().value().file_name();
  ASSERT_TRUE(log.directory().is_queuing());
  ASSERT_TRUE(log.accept_damage().ok());
  log.directory().stop_queuing();
  directories_.reset();
  disks_.lose_unsynced();
  EXPECT_FALSE(disks_.exists("/a/tweets-0/" + mark));
}

TEST_F(SuspectInDirectoriesTest, AReportedSuspectThatIsWholeAgainOpensAsItIs) {
  report_suspect();
  start();
  const Log& log = **open_log();
  EXPECT_EQ(log.log_end_offset(), 3);
  EXPECT_FALSE(log.suspect_mark());
}

TEST_F(SuspectInDirectoriesTest, ADeletedSuspectBeginsEmptyAndStaysSuspect) {
  report_suspect();
  ASSERT_TRUE(remove_tree(disks_, "/a/tweets-0").ok());
  start();
  EXPECT_TRUE(directories_->is_damaged());
  EXPECT_EQ(directories_->previous_broker_epoch(), -1);
  const Log& log = **open_log();
  EXPECT_EQ(log.log_end_offset(), 0);
  EXPECT_TRUE(log.suspect_mark());
}

TEST_F(SuspectInDirectoriesTest, NoEmptyLogReplacesASuspectInAnOfflineDirectory) {
  report_suspect();
  ASSERT_TRUE(
      replace_file(disks_, "/a/meta.properties", wire::Bytes::adopt(std::string("damaged"))).ok());
  start();
  EXPECT_FALSE(open_log().ok());
}

TEST_F(SuspectInDirectoriesTest, ADamagedTopicIdMarksTheNewLogDurably) {
  on_disks_.queues_calls = true;
  assignment_.topic_id.least_significant ^= 0x3f;
  start();
  EXPECT_EQ((*open_log())->suspect_mark().value().end_offset, 3);
  cut_power_and_start();
  EXPECT_EQ((*open_log())->suspect_mark().value().end_offset, 3);
}

TEST_F(SuspectInDirectoriesTest, ALostTopicIdMarksTheNewLog) {
  ASSERT_TRUE(disks_.remove("/a/tweets-0/partition.metadata").ok());
  start();
  EXPECT_TRUE((*open_log())->suspect_mark());
}

TEST_F(SuspectInDirectoriesTest, ALostTopicIdOfACheckpointedLogMarksAfterACrashToo) {
  start();
  ASSERT_TRUE(disks_.remove("/a/tweets-0/partition.metadata").ok());
  start();
  EXPECT_TRUE((*open_log())->suspect_mark());
}

TEST_F(SuspectInDirectoriesTest, APowerCutBeforeTheFirstSyncSetsNoMark) {
  assignment_.name = {"likes", 0};
  start();
  Log& log = **open_log();
  append(log, {.count = 3});
  // The disk writes all but the content of partition.metadata.
  ASSERT_TRUE(log.write_gathered().ok());
  ASSERT_TRUE((*log.segments().active().file())->sync().ok());
  ASSERT_TRUE(disks_.sync_directory(log.path()).ok());
  cut_power_and_start();
  // The broker stops again before it has the metadata.
  ASSERT_TRUE(directories_->shut_down(kBrokerEpoch).ok());
  start();
  EXPECT_FALSE((*open_log())->suspect_mark());
}

TEST_F(SuspectInDirectoriesTest, TheEmptyFolderOfATopicThatWasCreatedAgainSetsNoMark) {
  start();
  ASSERT_TRUE(directories_->remove(assignment_.name).ok());
  assignment_.topic_id = wire::Uuid::random(random_);
  ASSERT_TRUE(open_log().ok());
  cut_power_and_start();
  EXPECT_FALSE(directories_->is_damaged());
  EXPECT_FALSE((*open_log())->suspect_mark());
}

TEST_F(SuspectInDirectoriesTest, AnEmptiedFolderIsALostLogAfterACrash) {
  start();
  ASSERT_TRUE(remove_tree(disks_, "/a/tweets-0").ok());
  ASSERT_TRUE(disks_.make_directory("/a/tweets-0").ok());
  cut_power_and_start();
  EXPECT_TRUE(directories_->has_lost(assignment_.name));
  EXPECT_TRUE(directories_->is_damaged());
}

TEST_F(SuspectInDirectoriesTest, AKillDuringTheShutdownAfterATruncationSetsNoMark) {
  start();
  ASSERT_TRUE((*open_log())->truncate_to(0).ok());
  disks_.intercept([this](std::string_view, const std::string& path) {
    if (path.starts_with("/a/recovery-point")) disks_.stop();
    return wire::Status();
  });
  ASSERT_FALSE(directories_->shut_down(kBrokerEpoch).ok());
  directories_.reset();
  disks_.intercept(nullptr);
  disks_.resume();
  start();
  const Log& log = **open_log();
  ASSERT_FALSE(log.suspect_mark());

  const std::string marker = log.folder().path_of(log.markers().truncation()->file_name());
  ASSERT_TRUE(directories_->shut_down(kBrokerEpoch).ok());
  EXPECT_FALSE(disks_.exists(marker));
}

// All replicas find this if their brokers crash before they have deleted the old topic.
TEST_F(SuspectInDirectoriesTest, ATopicThatWasCreatedAgainIsWhole) {
  assignment_.topic_id = wire::Uuid::random(random_);
  start();
  const Log& log = **open_log();
  EXPECT_EQ(log.log_end_offset(), 0);
  EXPECT_FALSE(log.suspect_mark());
}

}  // namespace
}  // namespace storage::testing
