#include "storage/sync/sync_queue.h"

#include <gmock/gmock.h>

#include "tests/unit/storage/faulty/faulty_file_system.h"
#include "tests/unit/storage/log_fixture.h"

namespace storage::testing {

using ::testing::ElementsAre;

class SyncQueueTest : public LogFixture {
 protected:
  // A log with a record that is not on the disk.
  Log& dirty_log(int number) {
    LogOpen opening = how();
    opening.name = {"tweets", number};
    opening.path = "/data/" + opening.name.to_string();
    logs_.push_back(std::move(*Log::open(*directory_, std::move(opening))));
    append(*logs_.back());
    return *logs_.back();
  }
  void sync(Log& log, SyncQueue::Urgency urgency = SyncQueue::Urgency::kNow) {
    queue_.sync(
        log,
        [this, number = log.name().partition](wire::Status status) {
          EXPECT_TRUE(status.ok());
          synced_.push_back(number);
        },
        urgency);
  }

  std::vector<std::unique_ptr<Log>> logs_;
  SyncQueue queue_;
  std::vector<int> synced_;
};

TEST_F(SyncQueueTest, SyncsLogsSideBySideEachInOneJobAtATime) {
  Log& first = dirty_log(0);
  sync(first);
  sync(dirty_log(1));
  EXPECT_EQ(disk_.jobs(), 2U);
  append(first);
  sync(first);
  EXPECT_EQ(disk_.jobs(), 2U);  // what was appended meanwhile waits for the log's next
  disk_.run_one();
  EXPECT_THAT(synced_, ElementsAre(0));
  disk_.run_one();
  EXPECT_THAT(synced_, ElementsAre(0, 1));
  disk_.run_one();
  EXPECT_THAT(synced_, ElementsAre(0, 1, 0));
  EXPECT_TRUE(queue_.idle());
}

TEST_F(SyncQueueTest, MeasuresTheDiskAndNotTheWaitForAThread) {
  FaultyFileSystem files{clock_};
  ASSERT_TRUE(files.make_directory("/data").ok());
  StorageServices services{files, clock_, random_, disk_};
  LogDirectory directory{services, "/data"};
  const auto log = std::move(*Log::open(directory, how()));
  append(*log);
  SyncQueue queue;
  queue.sync(*log, [](const wire::Status& status) { EXPECT_TRUE(status.ok()); });
  clock_.advance(1'000);
  files.intercept([this](std::string_view operation, const std::string& path) {
    if (operation == "fdatasync" && path.ends_with(".log")) clock_.advance(7);
    return wire::Status();
  });
  disk_.run_all();
  EXPECT_EQ(directory.sync_times().sum_micros(), 7'000U);
}

TEST_F(SyncQueueTest, HasSoManyJobsAtATime) {
  for (int i = 0; i < 20; ++i) sync(dirty_log(i));
  EXPECT_EQ(disk_.jobs(), SyncQueue::kJobsMax);
  while (disk_.jobs() > 0) disk_.run_one();
  EXPECT_EQ(synced_.size(), 20U);
}

TEST_F(SyncQueueTest, WhoWaitsGoesBeforeHundredsThatDoNot) {
  for (int i = 0; i < 300; ++i) sync(dirty_log(i), SyncQueue::Urgency::kWhenIdle);
  sync(dirty_log(1'000));
  EXPECT_EQ(disk_.jobs(), SyncQueue::kIdleJobsMax + 1);
  disk_.run_last();
  EXPECT_THAT(synced_, ElementsAre(1'000));
  while (disk_.jobs() > 0) disk_.run_one();
  EXPECT_EQ(synced_.size(), 301U);
}

TEST_F(SyncQueueTest, ABusyLogHasItsCheckpointsToo) {
  Log& log = dirty_log(0);
  sync(log);
  queue_.checkpoint(log);
  append(log);
  sync(log);
  disk_.run_one();
  EXPECT_EQ(log.syncs().recovery_point(), 0);
  append(log);
  sync(log);
  disk_.run_one();
  EXPECT_EQ(log.syncs().recovery_point(), 2);
  disk_.run_one();
  EXPECT_EQ(log.syncs().flushed_offset(), 3);
  EXPECT_TRUE(queue_.idle());
}

TEST_F(SyncQueueTest, CheckpointsGoOneAtATimeUntilNobodyHasWaitedForAWhile) {
  sync(dirty_log(0));
  disk_.run_all();
  for (int i = 1; i <= 200; ++i) queue_.checkpoint(dirty_log(i));
  ASSERT_EQ(disk_.jobs(), 1U);
  EXPECT_FALSE(logs_[2]->syncs().sync_in_progress());
  while (disk_.jobs() == 1) disk_.run_one();
  EXPECT_EQ(disk_.jobs(), SyncQueue::kIdleJobsMax);
  disk_.run_all();
  for (size_t i = 1; i < logs_.size(); ++i) EXPECT_EQ(logs_[i]->syncs().recovery_point(), 1);
}

TEST_F(SyncQueueTest, ALongQueueOfCheckpointsDoesNotYield) {
  sync(dirty_log(0));
  disk_.run_all();
  for (int i = 1; i <= 300; ++i) queue_.checkpoint(dirty_log(i));
  EXPECT_EQ(disk_.jobs(), SyncQueue::kIdleJobsMax);
}

TEST_F(SyncQueueTest, WhoWaitsDoesNotWaitForACheckpointBeforeItsTurn) {
  sync(dirty_log(0));
  disk_.run_all();
  queue_.checkpoint(dirty_log(1));
  Log& log = dirty_log(2);
  queue_.checkpoint(log);
  sync(log);
  disk_.run_last();
  EXPECT_THAT(synced_, ElementsAre(0, 2));
  EXPECT_EQ(log.syncs().recovery_point(), 0);
  disk_.run_all();
  EXPECT_EQ(log.syncs().recovery_point(), 1);
  EXPECT_TRUE(queue_.idle());
}

TEST_F(SyncQueueTest, CheckpointsWithNothingToDoHoldUpNoOther) {
  for (int i = 0; i < 5; ++i) queue_.checkpoint(dirty_log(i));
  disk_.run_all();
  sync(dirty_log(5));
  disk_.run_all();
  queue_.checkpoint(dirty_log(6));
  for (size_t i = 0; i < 5; ++i) queue_.checkpoint(*logs_[i]);
  queue_.checkpoint(dirty_log(7));
  disk_.run_all();
  EXPECT_EQ(logs_[7]->syncs().recovery_point(), 1);
  EXPECT_TRUE(queue_.idle());
}

TEST_F(SyncQueueTest, ForgetsALogInTheMiddleOfItsJob) {
  sync(dirty_log(0));
  bool told = false;
  Log& gone = dirty_log(1);
  queue_.sync(gone, [&told](wire::Status status) { told = !status.ok(); });
  queue_.forget(gone);
  EXPECT_TRUE(told);
  logs_.pop_back();
  disk_.run_one();
  disk_.run_one();
  EXPECT_THAT(synced_, ElementsAre(0));
  EXPECT_TRUE(queue_.idle());
}

TEST_F(SyncQueueTest, ADirectoryThatHangsHoldsUpNoOther) {
  for (int i = 0; i < 20; ++i) sync(dirty_log(i));
  ASSERT_TRUE(files_.make_directory("/other").ok());
  LogDirectory other(services_, "/other");
  LogOpen opening = how();
  opening.name = {"tweets", 99};
  opening.path = "/other/tweets-99";
  const auto log = std::move(*Log::open(other, std::move(opening)));
  append(*log);
  sync(*log);
  ASSERT_EQ(disk_.jobs(), SyncQueue::kJobsMax + 1);
  disk_.run_last();
  EXPECT_THAT(synced_, ElementsAre(99));
}

TEST_F(SyncQueueTest, AHeldLogIsSyncedWhenItIsReleased) {
  Log& log = dirty_log(0);
  queue_.hold(log);
  sync(log);
  queue_.checkpoint(log);
  EXPECT_EQ(disk_.jobs(), 0U);
  queue_.release(log);
  disk_.run_one();
  EXPECT_THAT(synced_, ElementsAre(0));
  EXPECT_EQ(log.syncs().recovery_point(), 1);
  EXPECT_TRUE(queue_.idle());
}

TEST_F(SyncQueueTest, ARequestGoesOnInTheLogThatReplacesItsOwn) {
  Log& old = dirty_log(0);
  Log& copy = dirty_log(1);
  queue_.hold(old);
  sync(old);
  queue_.transfer(old, copy);
  queue_.forget(old);
  EXPECT_TRUE(synced_.empty());
  disk_.run_one();
  EXPECT_THAT(synced_, ElementsAre(0));
  EXPECT_EQ(copy.syncs().flushed_offset(), 1);
}

TEST_F(SyncQueueTest, SyncAllWaitsForACheckpointThatBeginsLater) {
  Log& log = dirty_log(0);
  queue_.checkpoint(log);
  ASSERT_TRUE(log.truncate_fully_and_start_at(50).ok());
  int done = 0;
  const auto count = [&done](wire::Status status) { done += status.ok() ? 1 : 0; };
  queue_.sync_all(log, count);
  disk_.run_one();
  EXPECT_EQ(done, 0);
  EXPECT_EQ(log.syncs().recovery_point(), 1) << "the new segment's name is not on the disk";
  disk_.run_one();
  EXPECT_EQ(done, 1);
  EXPECT_EQ(log.syncs().recovery_point(), 50);
  queue_.sync_all(log, count);
  while (disk_.jobs() > 0) disk_.run_one();
  queue_.sync_all(log, count);
  EXPECT_EQ(done, 3) << "nothing is left to sync";
}

TEST_F(SyncQueueTest, TheSyncOfADeletedLogWritesNothingIntoItsSuccessor) {
  Log& log = dirty_log(0);
  queue_.checkpoint(log);
  queue_.forget(log);
  ASSERT_TRUE(files_.rename(log.path(), "/data/tweets-0.x-delete").ok());
  logs_.clear();
  dirty_log(0);
  const auto before = names();
  disk_.run_one();
  EXPECT_EQ(names(), before);
}

}  // namespace storage::testing
