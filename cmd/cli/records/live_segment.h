// Reads a segment to which a broker may be appending.
//
// An append may fill up its last page with zeros, which the next append overwrites.  So a reader can
// find those zeros before later batches, or a part of a batch.  Only the last page of a file changes.
#pragma once

#include <functional>
#include <string>

#include "storage/fs/file_system.h"
#include "wire/base/result.h"

namespace cli {

// Returns the batches that have begun in the file at the time of the call, without padding.  Damage
// is returned as it is.  While the end looks damaged, it is read again if `wait_for_append` says so.
wire::Result<std::string> read_live_segment(const storage::File& file,
                                            const std::function<bool()>& wait_for_append);
// The same for a file of this machine.  It waits up to a second, if the file was written lately.
wire::Result<std::string> read_live_segment(const std::string& path);

}  // namespace cli
