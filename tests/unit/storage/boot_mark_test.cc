#include "storage/directory/boot_mark.h"

#include <filesystem>

#include <gtest/gtest.h>
#include <unistd.h>

#include "storage/fs/posix_file_system.h"
#include "tests/unit/storage/faulty/faulty_file_system.h"

namespace storage {
namespace {

class BootMarkTest : public ::testing::Test {
 protected:
  BootMarkTest() { EXPECT_TRUE(make_durable_directory(files_, "/data").ok()); }

  wire::ManualClock clock_;
  FaultyFileSystem files_{clock_};
};

TEST_F(BootMarkTest, WhatIsInUseIsCompleteAsLongAsTheMachineRuns) {
  EXPECT_FALSE(nothing_lost(files_, "/data"));
  ASSERT_TRUE(mark_in_use(files_, "/data").ok());
  files_.keep_all();
  EXPECT_TRUE(nothing_lost(files_, "/data"));
  files_.lose_unsynced();
  EXPECT_FALSE(nothing_lost(files_, "/data"));
}

TEST_F(BootMarkTest, WhatWasClosedIsCompleteAfterAPowerCutUntilItIsUsedAgain) {
  ASSERT_TRUE(mark_in_use(files_, "/data").ok());
  ASSERT_TRUE(mark_clean(files_, "/data").ok());
  files_.lose_unsynced();
  EXPECT_TRUE(nothing_lost(files_, "/data"));
  for (uint64_t seed = 0; seed < 20; ++seed) {
    ASSERT_TRUE(mark_clean(files_, "/data").ok());
    ASSERT_TRUE(mark_in_use(files_, "/data").ok());
    files_.lose_some_unsynced(seed);
    EXPECT_FALSE(nothing_lost(files_, "/data")) << seed;
  }
}

TEST(BootMark, ACopyOfAFolderInUseIsNotTrusted) {
  const std::string folder = "/tmp/odradek-boot-mark-" + std::to_string(::getpid());
  const std::string copy = folder + "-copy";
  PosixFileSystem files;
  ASSERT_TRUE(files.make_directory(folder).ok());
  ASSERT_TRUE(mark_in_use(files, folder).ok());
  EXPECT_TRUE(nothing_lost(files, folder));
  std::filesystem::copy(folder, copy);
  EXPECT_FALSE(nothing_lost(files, copy));
  std::filesystem::remove_all(folder);
  std::filesystem::remove_all(copy);
}

TEST_F(BootMarkTest, AFolderThatHasNothingToHideDoesNotWaitForTheDisk) {
  ASSERT_TRUE(mark_in_use(files_, "/data").ok());
  const int64_t before = files_.calls();
  ASSERT_TRUE(mark_in_use(files_, "/data").ok());
  // Create, truncate, write, rename; no fsync.
  EXPECT_EQ(files_.calls() - before, 4);
}

}  // namespace
}  // namespace storage
