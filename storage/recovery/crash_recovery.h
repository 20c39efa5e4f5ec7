// Reads the segments that a crash may have torn, and ends the log at the first flaw.
//
// Everything after the recovery point is checked, batch by batch.  If only the process has died and the page
// cache is trusted, it reads the headers and the last batch of each segment: only that one can be torn.
#pragma once

#include "storage/recovery/segment_recovery.h"

namespace storage {

wire::Status recover_from_crash(LoadingLog& log, SegmentRecovery& recovery, EpochRecovery& epochs);

}  // namespace storage
