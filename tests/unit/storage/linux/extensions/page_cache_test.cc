#include <string>
#include <vector>

#include <gtest/gtest.h>
#include <sys/mman.h>
#include <unistd.h>

#include "storage/fs/posix_file_system.h"

namespace storage {
namespace {

// The kernel counts no pages of an overlay's files. A hole in a memory file is the same to a reader.
TEST(PageCache, ReadsBesideSyncsWhereTheKernelCountsNoPages) {
  constexpr int64_t kMebibyte = int64_t{1} << 20;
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

}  // namespace
}  // namespace storage
