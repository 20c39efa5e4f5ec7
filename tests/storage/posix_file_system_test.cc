// What only a real file system shows: which pages a sync leaves to be written.
#include "storage/fs/posix_file_system.h"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <fcntl.h>
#include <gtest/gtest.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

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

  // Pages that are not on the disk; nothing where the kernel (before 6.5) or a sandbox cannot tell.
  std::optional<uint64_t> unwritten_pages() const {
    constexpr long kCachestat = 451;
    const uint64_t whole_file[] = {0, 0};
    struct {
      uint64_t cached, dirty, written_back, evicted, recently_evicted;
    } found = {};
    const int fd = ::open(path().c_str(), O_RDONLY | O_CLOEXEC);
    const bool told = ::syscall(kCachestat, fd, whole_file, &found, 0) == 0;
    ::close(fd);
    if (!told) return std::nullopt;
    return found.dirty + found.written_back;
  }

  void expect_synced() {
    ASSERT_TRUE(file_->sync().ok());
    EXPECT_EQ(unwritten_pages().value_or(0), 0U);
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
  EXPECT_EQ(::posix_fadvise(fd, 0, 0, POSIX_FADV_DONTNEED), 0);
  ::close(fd);
  // The first follows many writes and reads at once. The second goes in steps.
  for (const int64_t position : {int64_t{100}, 2 * kMebibyte - 100}) {
    std::vector<uint8_t> bytes(kMebibyte);
    ASSERT_TRUE(file_->prefetch(position, kMebibyte).ok());
    EXPECT_EQ(*file_->read_cached(position, bytes), bytes.size());
    EXPECT_EQ(bytes.back(), 7);
  }
}

// The kernel counts no pages of an overlay's files. A hole in a memory file is the same to a reader.
TEST_F(PosixSyncTest, ReadsBesideSyncsWhereTheKernelCountsNoPages) {
  const int fd = ::memfd_create("segment", MFD_CLOEXEC);
  const auto file =
      PosixFileSystem().open("/proc/self/fd/" + std::to_string(fd), OpenMode::kUpdate);
  ::close(fd);
  ASSERT_TRUE(file.ok()) << file.error().detail;
  ASSERT_TRUE((*file)->truncate(kMebibyte).ok());
  ASSERT_TRUE((*file)->sync().ok());
  std::vector<uint8_t> bytes(kMebibyte);
  EXPECT_EQ(*(*file)->read_cached(0, bytes), bytes.size());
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
