#include <algorithm>
#include <cstdlib>
#include <string>
#include <vector>

#include <gtest/gtest.h>
#include <unistd.h>

#include "storage/fs/descriptor_cache.h"
#include "storage/fs/page_cache.h"
#include "storage/fs/posix_file_system.h"

namespace storage {
namespace {

class UncachedFileTest : public ::testing::Test {
 protected:
  static constexpr int64_t kSize = 1'300'001;

  void SetUp() override {
    ASSERT_NE(::mkdtemp(folder_.data()), nullptr);
    for (int64_t i = 0; i < kSize; ++i) content_.push_back(static_cast<uint8_t>(i % 251));
    file_ = *posix_->open(path(), OpenMode::kCreate);
    ASSERT_TRUE(file_->write(0, wire::Bytes::unowned(content_)).ok());
  }
  void TearDown() override { EXPECT_TRUE(remove_tree(files_, folder_).ok()); }

  std::string path() const { return join_path(folder_, "segment"); }
  void expect_read(int64_t position, int64_t size) {
    std::vector<uint8_t> bytes(static_cast<size_t>(size));
    const auto count = (*files_.open_uncached(path()))->read(position, bytes);
    ASSERT_TRUE(count.ok()) << count.error().detail;
    bytes.resize(*count);
    ASSERT_EQ(std::ssize(bytes), std::min(size, kSize - position));
    EXPECT_TRUE(std::equal(bytes.begin(), bytes.end(), content_.begin() + position));
  }

  std::string folder_ = "/tmp/odradek-uncached-XXXXXX";
  std::shared_ptr<PosixFileSystem> posix_ = std::make_shared<PosixFileSystem>();
  DescriptorCache files_{posix_, {}};
  std::vector<uint8_t> content_;
  std::shared_ptr<File> file_;
};

TEST_F(UncachedFileTest, ReadsAnyRangeOfUnsyncedWrites) {
  for (const int64_t position : std::vector<int64_t>{0, 1, 4'095, 4'096, kSize - 1, kSize}) {
    for (const int64_t size : std::vector<int64_t>{1, 4'096, 600'000, 2 * kSize})
      expect_read(position, size);
  }
}

TEST_F(UncachedFileTest, WritesWholePagesOverCachedOnesOrRefuses) {
  const wire::Bytes pages = wire::Bytes::adopt(std::string(300 * kUncachedPageBytes, 'n'));
  const std::vector<wire::Bytes> chunks = {pages.slice(0, 5), pages.slice(5)};
  const int64_t position = 100 * kUncachedPageBytes;
  const auto is_written =
      (*files_.open(path(), OpenMode::kUpdate))->write_uncached(position, chunks);
  ASSERT_TRUE(is_written.ok()) << is_written.error().detail;
  std::string expected(content_.begin(), content_.end());
  if (*is_written) expected.replace(static_cast<size_t>(position), pages.size(), pages.view());
  EXPECT_TRUE(read_file(*file_)->view() == expected);
}

TEST_F(UncachedFileTest, NeitherEvictsNorLoadsPages) {
  const auto is_cached = [this] { return is_surely_cached(file_->descriptor(), 0, kSize); };
  ASSERT_TRUE(file_->sync().ok());
  const bool was_cached = is_cached();
  expect_read(0, kSize);
  EXPECT_EQ(is_cached(), was_cached);

  files_.drop_cached_pages(path());
  // A file system in memory keeps its pages, and some others have no direct reads.
  const bool may_be_cached = is_cached() || !set_direct_reads(file_->descriptor(), true);
  expect_read(0, kSize);
  EXPECT_TRUE(may_be_cached || !is_cached());
}

}  // namespace
}  // namespace storage
