// What the kernel holds of real files.  POSIX has no calls for that.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include <sys/types.h>

namespace storage::testing {

// Pages that are not on the disk.  Nothing on Darwin, on Linux before 6.5, and in some sandboxes.
std::optional<uint64_t> unwritten_pages(const std::string& path);
// How many files without a name this process holds open below `root`.
size_t nameless_files(const std::string& root);
// sendfile(2).  Returns the bytes sent, or -1.
ssize_t send_pages(int socket, int file, off_t position, size_t size);

}  // namespace storage::testing
