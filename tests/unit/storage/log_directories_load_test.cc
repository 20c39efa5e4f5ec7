// What a start finds after a crash, in many logs at once.  See log_directories_test.cc for the rest.

#include <algorithm>
#include <vector>

#include <gmock/gmock.h>

#include "storage/manager/log_directories.h"
#include "tests/unit/storage/log_fixture.h"
#include "tests/unit/storage/threads_executor.h"

namespace storage::testing {

class LogDirectoriesLoadTest : public LogFixture {
 protected:
  static constexpr int kLogs = 40;

  LogDirectoriesLoadTest() {
    const auto directories = start();
    for (int i = 0; i < kLogs; ++i) {
      const auto log = directories->create({"tweets", i}, wire::Uuid{1, 1000},
                                           std::make_shared<LogOptions>(options_));
      append(**log, {.count = i + 1});
    }
  }

  // As after a kill -9: nobody has stopped what was there before.
  std::unique_ptr<LogDirectories> start(size_t unsynced_logs_max = 250, Helpers helpers = {}) {
    auto opened = LogDirectories::open(services_, {.paths = {"/a", "/b"},
                                                   .cluster_id = "cluster",
                                                   .node_id = 1,
                                                   .metadata_directory = "/a",
                                                   .unsynced_logs_max = unsynced_logs_max});
    EXPECT_TRUE(opened.ok()) << opened.error().detail;
    const auto loaded = (*opened)->load(
        [this](const std::string&) { return std::make_shared<LogOptions>(options_); }, helpers);
    EXPECT_TRUE(loaded.ok()) << loaded.error().detail;
    return std::move(*opened);
  }
};

TEST_F(LogDirectoriesLoadTest, ThreadsShareTheLogs) {
  ThreadsExecutor threads;
  const auto directories = start(250, {.disk = &threads, .count = 3});
  ASSERT_EQ(directories->log_count(), size_t{kLogs});
  for (int i = 0; i < kLogs; ++i) {
    EXPECT_EQ(directories->find({"tweets", i})->log_end_offset(), i + 1);
  }
}

TEST_F(LogDirectoriesLoadTest, OfTooManyLogsTheFirstAreSyncedAtOnce) {
  const auto directories = start(15);
  const std::vector<Log*> logs = directories->logs();
  ASSERT_EQ(logs.size(), size_t{kLogs});
  const auto is_waiting = [](const Log* log) { return log->syncs().has_files_to_sync(); };
  EXPECT_EQ(std::count_if(logs.begin(), logs.end(), is_waiting), 15);
  for (const Log* log : logs) {
    EXPECT_EQ(log->syncs().recovery_point(),
              log->syncs().has_files_to_sync() ? 0 : log->log_end_offset());
  }
}

TEST_F(LogDirectoriesLoadTest, EightLogsAreSyncedAtATimeEvenIfOneThreadReadsThem) {
  ManualDiskExecutor helpers;
  const auto directories = start(20, {.disk = &helpers, .count = 0});
  // One round syncs the first twenty logs, on the caller's thread and on seven others.
  EXPECT_EQ(helpers.jobs(), 7U);
}

TEST_F(LogDirectoriesLoadTest, ANewLogKnowsNothingOfOneThatWasDeletedBeforeAKill) {
  const auto options = std::make_shared<LogOptions>(options_);
  const auto create = [&](LogDirectories& in, uint64_t topic) {
    return *in.create({"replaced", 0}, wire::Uuid{topic, 1}, options, in.find_path("/a"));
  };
  auto directories = start();
  Log* log = create(*directories, 1);
  append(*log, {.count = 9});
  log->note_high_watermark(9);
  directories->checkpoint();
  disk_.run_all();
  ASSERT_TRUE(directories->remove({"replaced", 0}).ok());
  directories.reset();
  directories = start();
  append(*create(*directories, 2), {.count = 5});
  directories.reset();
  directories = start();
  EXPECT_EQ(directories->find({"replaced", 0})->noted_high_watermark(), 0);
}

TEST_F(LogDirectoriesLoadTest, DirectoryWithALogThatCannotBeReadIsOffline) {
  auto spoiled = files_.open("/b/tweets-1/partition.metadata", OpenMode::kCreate);
  ASSERT_TRUE(spoiled.ok());
  ASSERT_TRUE((*spoiled)->truncate(0).ok());
  ASSERT_TRUE((*spoiled)->write(0, wire::Bytes::copy("no number")).ok());
  const auto directories = start();
  EXPECT_TRUE(directories->find_path("/a")->online());
  ASSERT_FALSE(directories->find_path("/b")->online());
  EXPECT_THAT(directories->find_path("/b")->failure().detail, ::testing::HasSubstr("tweets-1: "));
  EXPECT_NE(directories->find({"tweets", 0}), nullptr);
}

}  // namespace storage::testing
