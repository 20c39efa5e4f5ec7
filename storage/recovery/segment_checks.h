// Finds the segments that lack their indexes, have grown, or have lost records.
#pragma once

#include "storage/recovery/segment_recovery.h"

namespace storage {

// Rebuilds missing indexes, cuts grown segments, and marks the log if a synced segment has lost records.
// It comes before the recovery of the log end, which may empty the manifest.
wire::Status check_segments(LoadingLog& log, const FoundManifest& manifest,
                            SegmentRecovery& recovery);

// Gives each closed segment that lacks records its Segment::Loss, and marks the log.  True if there is one.
// REQUIRES: the log end is final, so no gap is left that a crash explains.
wire::Result<bool> report_lost_segments(LoadingLog& log, const FoundManifest& manifest);

}  // namespace storage
