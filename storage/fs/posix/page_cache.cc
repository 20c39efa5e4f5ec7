#include "storage/fs/page_cache.h"

#include <cerrno>

#include <sys/stat.h>

#include "storage/fs/file_calls.h"

namespace storage {

const int kOpenWithoutAccessTime = 0;
const bool kMappingsReportFailures = false;

bool is_surely_cached(int /*fd*/, int64_t /*position*/, int64_t /*size*/) {
  return false;
}

bool is_surely_not_cached(int /*fd*/, int64_t /*position*/, int64_t /*size*/) {
  return false;
}

ssize_t read_without_waiting(int /*fd*/, int64_t /*position*/, std::span<uint8_t> /*into*/) {
  errno = EOPNOTSUPP;
  return -1;
}

bool set_direct_reads(int /*fd*/, bool /*is_on*/) {
  return false;
}

int reopen_for_direct_writes(int /*fd*/) {
  return -1;
}

bool is_only_descriptor(int /*fd*/) {
  return false;
}

// It may wait on a network file system, as all reads do here.
std::optional<FileVersion> version_without_waiting(int fd) {
  struct stat info {};
  if (::fstat(fd, &info) != 0) return std::nullopt;
  const timespec changed = status_change_time(info);
  return FileVersion{info.st_size, int64_t{changed.tv_sec} * 1'000'000'000 + changed.tv_nsec};
}

bool begin_write_back(int /*fd*/, int64_t /*position*/, int64_t /*size*/) {
  errno = ENOSYS;
  return false;
}

bool await_write_back(int /*fd*/, int64_t /*position*/, int64_t /*size*/) {
  errno = ENOSYS;
  return false;
}

void begin_reading(int /*fd*/, int64_t /*position*/, int64_t /*size*/) {}
void ask_for_huge_pages(std::span<uint8_t> /*memory*/) {}

void drop_clean_pages(int /*fd*/) {}
void allocate_behind_end(int /*fd*/, int64_t /*position*/, int64_t /*size*/) {}

}  // namespace storage
