// Finds where a log ends, and compares that with the checkpoint and the manifest.
#pragma once

#include "storage/recovery/segment_recovery.h"

namespace storage {

// Sets the end offset, and marks the log if damage has taken records there.  After a clean shutdown it reads
// only the last batch.
wire::Status recover_log_end(LoadingLog& log, SegmentRecovery& recovery, EpochRecovery& epochs);
// Reads what appends need.  A log without segments gets one at its start offset.
wire::Status prepare_active_segment(LoadingLog& log);

}  // namespace storage
