// Reads the marker files in a partition's folder: see recovery_markers.h and suspect_mark.h.
#pragma once

#include "storage/recovery/loading_log.h"

namespace storage {

// Hands them to LogMarkers, and lowers the checkpointed offsets to a truncation.
wire::Status read_markers(LoadingLog& log);

// The files that format 4 has in the place of a SuspectMark:
//
//   incomplete           the log has lost records
//   <offset>.untrusted   producers or epochs were taken from a damaged batch there
//
// Format 4 removed `incomplete` even if a segment was still lost.  The manifest shows that loss.
// Removes each file once the mark is on the disk.  REQUIRES: the log end is final.
wire::Status migrate_format4_marks(LoadingLog& log);
inline constexpr std::string_view kFormat4UntrustedSuffix = ".untrusted";

}  // namespace storage
