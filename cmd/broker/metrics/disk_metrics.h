// The metrics of each log directory: its health, its space and the times of its syncs.
#pragma once

#include <span>
#include <string>
#include <vector>

namespace storage {
class LogDirectory;
}

namespace metrics {

// Directories with the same path count as one, and the first of them tells the space: the metadata log
// has an object of its own, also where it is in one of log.dirs.  On the directories' shard.
void write_disks(std::span<const storage::LogDirectory* const> directories,
                 std::vector<std::string>& page);

}  // namespace metrics
