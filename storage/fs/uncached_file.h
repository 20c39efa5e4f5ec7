// Reads and writes a file past the page cache, where the system and the file system allow that.
#pragma once

#include <memory>
#include <span>
#include <string>

#include "storage/fs/file_system.h"

namespace storage {

// `path` is for messages.  REQUIRES: `file` has a descriptor, and no other user.
std::shared_ptr<ReadableFile> uncached_file(std::shared_ptr<File> file, std::string path);

// See File::write_uncached().  `path` is for messages.
wire::Result<bool> write_uncached_pages(int fd, const std::string& path, int64_t position,
                                        std::span<const wire::Bytes> pages);

}  // namespace storage
