#include "storage/fs/page_cache.h"

#include <algorithm>
#include <csignal>
#include <string>
#include <vector>

#include <fcntl.h>
#include <linux/magic.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <sys/uio.h>
#include <unistd.h>

namespace storage {
namespace {

int64_t pages_of(int64_t position, int64_t size) {
  const int64_t page = page_bytes();
  return (position + size - 1) / page - position / page + 1;
}

// How many of the pages that hold this part of the file are in memory; -1 if the kernel (before 6.5)
// or a sandbox does not tell.
int64_t cached_pages(int fd, int64_t position, int64_t size) {
  // linux/mman.h has these from 6.5 on.
  constexpr long kCachestat = 451;
  const struct {
    uint64_t offset, length;
  } range = {static_cast<uint64_t>(position), static_cast<uint64_t>(size)};
  struct {
    uint64_t cached, dirty, written_back, evicted, recently_evicted;
  } found = {};
  if (::syscall(kCachestat, fd, &range, &found, 0) != 0) return -1;
  return static_cast<int64_t>(found.cached);
}

// Slower than cached_pages(), but older kernels have it, and it sees through an overlay file system.
bool are_pages_resident(int fd, int64_t position, int64_t size) {
  std::vector<unsigned char> pages(static_cast<size_t>(pages_of(position, size)));
  const size_t length = pages.size() * static_cast<size_t>(page_bytes());
  void* const mapping =
      ::mmap(nullptr, length, PROT_NONE, MAP_SHARED, fd, position - position % page_bytes());
  if (mapping == MAP_FAILED) return false;
  const bool is_known = ::mincore(mapping, length, pages.data()) == 0;
  ::munmap(mapping, length);
  return is_known && std::ranges::all_of(pages, [](unsigned char page) { return page & 1; });
}

// Returns 0 in doubt.
uint32_t file_system_of(int fd) {
  struct statfs volume;
  return ::fstatfs(fd, &volume) == 0 ? static_cast<uint32_t>(volume.f_type) : 0;
}

// Under a network, FUSE or overlay file system, a file may have pages in memory that the
// kernel does not count.
bool is_on_local_disk(int fd) {
  const uint32_t type = file_system_of(fd);
  return type == EXT4_SUPER_MAGIC || type == XFS_SUPER_MAGIC || type == BTRFS_SUPER_MAGIC ||
         type == F2FS_SUPER_MAGIC;
}

}  // namespace

const int kOpenWithoutAccessTime = O_NOATIME;
const bool kMappingsReportFailures = true;

bool is_surely_cached(int fd, int64_t position, int64_t size) {
  const int64_t cached = cached_pages(fd, position, size);
  return cached > 0 ? cached >= pages_of(position, size) : are_pages_resident(fd, position, size);
}

bool is_surely_not_cached(int fd, int64_t position, int64_t size) {
  const int64_t cached = cached_pages(fd, position, size);
  return cached >= 0 && cached < pages_of(position, size) && is_on_local_disk(fd);
}

ssize_t read_without_waiting(int fd, int64_t position, std::span<uint8_t> into) {
  const iovec part = {into.data(), into.size()};
  return ::preadv2(fd, &part, 1, position, RWF_NOWAIT);
}

bool set_direct_reads(int fd, bool is_on) {
  const int flags = ::fcntl(fd, F_GETFL);
  return flags >= 0 && ::fcntl(fd, F_SETFL, is_on ? flags | O_DIRECT : flags & ~O_DIRECT) == 0;
}

// Decision 9 says why no other file system gets them.
int reopen_for_direct_writes(int fd) {
  const uint32_t type = file_system_of(fd);
  if (type != EXT4_SUPER_MAGIC && type != XFS_SUPER_MAGIC) return -1;
  // Unlike its path, this name stays right when the file is renamed.
  return ::open(("/proc/self/fd/" + std::to_string(fd)).c_str(), O_WRONLY | O_DIRECT | O_CLOEXEC);
}

bool is_only_descriptor(int fd) {
  // Only then does the kernel grant this lease.  An open meanwhile would signal this process, by default
  // with SIGIO, which ends it.  SIGURG is ignored.
  return is_on_local_disk(fd) && ::fcntl(fd, F_SETSIG, SIGURG) == 0 &&
         ::fcntl(fd, F_SETLEASE, F_WRLCK) == 0 && ::fcntl(fd, F_SETLEASE, F_UNLCK) == 0;
}

std::optional<FileVersion> version_without_waiting(int fd) {
  // Unlike fstat(2), this does not ask the server of a network file system.
  struct statx info;
  if (::statx(fd, "", AT_EMPTY_PATH | AT_STATX_DONT_SYNC, STATX_SIZE | STATX_CTIME, &info) != 0)
    return std::nullopt;
  return FileVersion{static_cast<int64_t>(info.stx_size),
                     info.stx_ctime.tv_sec * 1'000'000'000 + info.stx_ctime.tv_nsec};
}

bool begin_write_back(int fd, int64_t position, int64_t size) {
  return ::sync_file_range(fd, position, size, SYNC_FILE_RANGE_WRITE) == 0;
}

bool await_write_back(int fd, int64_t position, int64_t size) {
  return ::sync_file_range(fd, position, size, SYNC_FILE_RANGE_WAIT_BEFORE) == 0;
}

void begin_reading(int fd, int64_t position, int64_t size) {
  (void)::posix_fadvise(fd, position, size, POSIX_FADV_WILLNEED);
}

void ask_for_huge_pages(std::span<uint8_t> memory) {
  ::madvise(memory.data(), memory.size(), MADV_HUGEPAGE);
}

void drop_clean_pages(int fd) {
  (void)::posix_fadvise(fd, 0, 0, POSIX_FADV_DONTNEED);
}

void allocate_behind_end(int fd, int64_t position, int64_t size) {
  (void)::fallocate(fd, FALLOC_FL_KEEP_SIZE, position, size);
}

}  // namespace storage
