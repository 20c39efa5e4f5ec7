// Tells damage in a segment from the torn end that a crash leaves.
//
// A disk writes sectors in any order, so after a power cut whole batches may follow a torn one.  But a
// sector that was not written has zeros, from the end of the previous write on.  A sector that the disk
// has cleared later looks the same: only an offset that is known to be synced tells them apart.
#pragma once

#include <cstdint>
#include <span>
#include <string>

#include "storage/fs/file_system.h"
#include "wire/base/result.h"
#include "wire/base/types.h"

namespace storage {

// Whether these last bytes of a segment may be the zeros with which an append has filled up its page.
bool is_padding(std::span<const uint8_t> end, int64_t file_size);

// Where the valid batches of a segment end, before the end of its file.
struct ValidEnd {
  int64_t position = 0;
  wire::Offset next_offset = 0;
  bool has_later_segments = false;  // that are not empty
};

// Whether whole batches follow, and no crash explains the bytes before them.
wire::Result<bool> is_damaged_at(const File& segment, const ValidEnd& end);

// `path`, which ends in .damaged, or the first of *.1.damaged, *.2.damaged and so on that does not exist.
// The file of an earlier cut may be the last copy of its records.
std::string unused_damaged_path(FileSystem& files, const std::string& path);

// Copies the segment from `position` on to unused_damaged_path(), or logs why not.  A full disk must not keep
// the broker from starting, so the copy takes at most half of the free space.
void keep_damaged_bytes(FileSystem& files, const File& segment, int64_t position,
                        const std::string& preferred_path);

}  // namespace storage
