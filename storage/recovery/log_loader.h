// Opens a partition's folder: finds its segments, mends what a crash has left, and fills in the Log.  Its steps:
//
//   found_markers.h       truncations, rolls and the suspect mark
//   leftovers.h           unfinished deletions and compactions
//   found_manifest.h      which segments the log has had
//   segment_checks.h      missing indexes; grown, short and lost segments
//   log_end.h             torn writes, the last batch, a lost end
//   epoch_recovery.h      leader epochs
//   producer_recovery.h   producers and transaction indexes
//
// A step that finds lost records, or takes state from a damaged batch, logs an error and marks the log as
// suspect (suspect_mark.h).  What a crash explains sets no mark.
//
// Made on the shard that owns the directory; load() may run on any thread, side by side with that of
// other logs, while the shard waits.
#pragma once

#include <memory>

#include "storage/log/log.h"
#include "storage/recovery/loading_log.h"

namespace storage {

class LogLoader {
 public:
  LogLoader(LogDirectory& directory, LogOpen how);

  // Blocks.  Call it once.  An error is not yet the directory's: see LogDirectory::fail().
  wire::Result<std::unique_ptr<Log>> load();

 private:
  wire::Status recover(LoadingLog& log);

  StartFacts known_;
  wire::Uuid topic_id_;
  std::unique_ptr<Log> opened_;
};

}  // namespace storage
