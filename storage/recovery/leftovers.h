// Cleans up after the deletions and compactions that a stop has interrupted.
#pragma once

#include "storage/recovery/loading_log.h"

namespace storage {

// Removes temporary files, and completes a compaction that had begun to replace segments.
// REQUIRES: the markers are read.
wire::Status clear_leftovers(LoadingLog& log);

}  // namespace storage
