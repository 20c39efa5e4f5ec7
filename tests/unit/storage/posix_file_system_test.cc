// What only a real file system shows: which pages a sync leaves to be written.
#include "storage/fs/posix_file_system.h"

#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <fcntl.h>
#include <gtest/gtest.h>
#include <stdlib.h>
#include <unistd.h>

#include "storage/fs/page_cache.h"
#include "tests/unit/storage/kernel_view.h"

namespace storage::testing {

namespace {

constexpr int64_t kMebibyte = int64_t{1} << 20;

}  // namespace

class PosixSyncTest : public ::testing::Test {
 protected:
  void SetUp() override {
    ASSERT_NE(::mkdtemp(folder_), nullptr);
    auto file = files_.open(path(), OpenMode::kCreate);
    ASSERT_TRUE(file.ok()) << file.error().detail;
    file_ = std::move(*file);
  }
  void TearDown() override { EXPECT_TRUE(remove_tree(files_, folder_).ok()); }

  std::string path() const { return join_path(folder_, "segment"); }

  void write(int64_t position, int64_t size) {
    const std::vector<uint8_t> content(static_cast<size_t>(size), 7);
    ASSERT_TRUE(file_->write(position, wire::Bytes::unowned(content)).ok());
  }

  void expect_synced() {
    ASSERT_TRUE(file_->sync().ok());
    EXPECT_EQ(unwritten_pages(path()).value_or(0), 0U);
  }

 protected:
  std::shared_ptr<File> file_;

 private:
  char folder_[32] = "/tmp/odradek-sync-XXXXXX";
  PosixFileSystem files_;
};

TEST_F(PosixSyncTest, WritesAllThatWasAppendedAndWhatWasWrittenOver) {
  write(0, 11 * kMebibyte);  // more than one step, and not a multiple of it
  expect_synced();
  write(0, 100);
  write(11 * kMebibyte, 100);
  expect_synced();
}

TEST_F(PosixSyncTest, APrefetchBesideSyncsBringsAllThatWasAskedFor) {
  write(0, 3 * kMebibyte);
  expect_synced();
  const int fd = ::open(path().c_str(), O_RDONLY | O_CLOEXEC);
  drop_clean_pages(fd);
  ::close(fd);
  // The first follows many writes and reads at once. The second goes in steps.
  for (const int64_t position : {int64_t{100}, 2 * kMebibyte - 100}) {
    std::vector<uint8_t> bytes(kMebibyte);
    ASSERT_TRUE(file_->prefetch(position, kMebibyte).ok());
    EXPECT_EQ(*file_->read_cached(position, bytes), bytes.size());
    EXPECT_EQ(bytes.back(), 7);
  }
}

TEST_F(PosixSyncTest, AFileHasTheTimeThatItIsGiven) {
  write(0, 100);
  file_->set_modified(1'700'000'000'123);
  EXPECT_EQ(PosixFileSystem().info(path())->modified_ms, 1'700'000'000'123);
}

TEST(PosixLock, KnowsWhetherItsFileIsInPlace) {
  const std::string folder = "/tmp/odradek-lock-" + std::to_string(::getpid());
  const std::string moved = folder + "-moved";
  PosixFileSystem files;
  ASSERT_TRUE(files.make_directory(folder).ok());
  const auto lock = files.lock(folder + "/.lock");
  ASSERT_TRUE(lock.ok());
  EXPECT_TRUE((*lock)->check_in_place().ok());
  ASSERT_TRUE(files.rename(folder, moved).ok());
  EXPECT_FALSE((*lock)->check_in_place().ok());
  // Nothing is made below what has vanished; another file of that name is not the one.
  EXPECT_FALSE(files.make_directory(folder + "/tweets-0").ok());
  ASSERT_TRUE(files.make_directory(folder).ok());
  ASSERT_TRUE(files.open(folder + "/.lock", OpenMode::kCreate).ok());
  EXPECT_FALSE((*lock)->check_in_place().ok());
  ASSERT_TRUE(remove_tree(files, folder).ok());
  ASSERT_TRUE(remove_tree(files, moved).ok());
}

TEST_F(PosixSyncTest, WritesWhatGrewAgainAfterATruncation) {
  write(0, 20 * kMebibyte);
  expect_synced();
  ASSERT_TRUE(file_->truncate(kMebibyte).ok());
  write(kMebibyte, 9 * kMebibyte);
  expect_synced();
}

}  // namespace storage::testing
