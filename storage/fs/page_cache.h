// What Linux tells of the pages of a file, and the hints that it takes.  Plain POSIX does without.
#pragma once

#include <cstdint>
#include <optional>
#include <span>

#include <sys/types.h>
#include <unistd.h>

#include "storage/fs/file_system.h"

namespace storage {

inline int64_t page_bytes() {
  static const int64_t bytes = ::sysconf(_SC_PAGESIZE);
  return bytes;
}

// The flag of open() that leaves the time of access alone, or 0.
extern const int kOpenWithoutAccessTime;
// Whether msync() of one page reports the failed writes of its whole file.
extern const bool kMappingsReportFailures;

// Whether all of these bytes are in memory, and whether some are not.  Both are false in doubt.
bool is_surely_cached(int fd, int64_t position, int64_t size);
bool is_surely_not_cached(int fd, int64_t position, int64_t size);

// As pread().  EAGAIN if it would wait for the disk, and EOPNOTSUPP if the system cannot tell.
ssize_t read_without_waiting(int fd, int64_t position, std::span<uint8_t> into);
// Whether reads pass the page cache by (O_DIRECT).  False if the system or the file system refuses.
bool set_direct_reads(int fd, bool is_on);
// Opens the file of `fd` again, for writes that pass the page cache by.  Returns -1 unless the
// file lies on ext4 or XFS.
int reopen_for_direct_writes(int fd);
// Whether no other descriptor or mapping of any process has the file.  False in doubt.
bool is_only_descriptor(int fd);
// See File::version().
std::optional<FileVersion> version_without_waiting(int fd);

// False with errno, which is ENOSYS if the system lacks the call.  A size of 0 means up to the end.
bool begin_write_back(int fd, int64_t position, int64_t size);
bool await_write_back(int fd, int64_t position, int64_t size);

// These are hints.  Unlike a read, the first one reads nothing ahead.
void begin_reading(int fd, int64_t position, int64_t size);
void drop_clean_pages(int fd);
void ask_for_huge_pages(std::span<uint8_t> memory);
void allocate_behind_end(int fd, int64_t position, int64_t size);

}  // namespace storage
