// Tells damage in a segment from the torn end that a crash leaves.
//
// A disk writes sectors in any order, so after a power cut whole batches may follow a torn one.  But a
// sector that was not written has zeros, from the end of the previous write on.  A sector that the disk
// has cleared later looks the same, and passes for torn.
#pragma once

#include <cstdint>

#include "storage/fs/file_system.h"
#include "wire/base/result.h"

namespace storage {

// Whether the bytes at `position` are no valid batch, no crash explains that, and a whole batch follows.
wire::Result<bool> is_damaged_at(const File& segment, int64_t position);

}  // namespace storage
