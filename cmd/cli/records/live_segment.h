// Finds the end of a segment to which a broker may be appending.
//
// An append may fill up its last page with zeros, which the next append overwrites.  So a reader can
// find those zeros before later batches, or a part of a batch.  Only the last page of a file changes.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "storage/fs/file_system.h"
#include "wire/base/result.h"

namespace cli {

// Returns the end of the batches that have begun in the file at the time of the call.  While they look
// damaged there, they are read again if `wait_for_append` says so.  Behind damage it is the file's end.
wire::Result<int64_t> find_live_end(const storage::File& file,
                                    const std::function<bool()>& wait_for_append);

// The bytes of the file before `size` do not change any more.
struct LiveSegment {
  std::shared_ptr<storage::File> file;
  int64_t size = 0;
};
// Opens a file of this machine.  It waits up to a second for its end, if the file was written lately.
wire::Result<LiveSegment> open_live_segment(const std::string& path);

}  // namespace cli
