// The parts of a log that every step of its start works on.  See log_loader.h.
#pragma once

#include <algorithm>
#include <string>

#include "storage/log/log.h"
#include "storage/recovery/folder_listing.h"

namespace storage {

// What a start knows without reading a segment: LogOpen, corrected by the markers and the manifest.
struct StartFacts {
  bool is_clean = false;
  bool doubts_page_cache = false;
  bool nothing_lost = false;
  bool refuses_damage = false;
  bool trusts_manifest = false;
  wire::Offset recovery_point = 0;
  wire::Offset synced_offset = 0;
  wire::Offset listed_end = 0;  // the last base offset in the manifest

  // No crash ends the log below this.  Either of the two files may be damaged.
  wire::Offset durable_end() const { return std::max(recovery_point, listed_end); }
};

struct LoadingLog {
  LogFolder& folder;
  LogSegments& segments;
  LogMarkers& markers;
  LogEpochs& epochs;
  LogProducers& producers;
  LogAborts& aborts;
  LogChecks& checks;
  StartFacts known;
  FolderListing listing{folder};

  FileSystem& files() const { return folder.directory().services().files; }
  // The mark is on the disk when this returns.  Call it before the evidence is cut or rewritten: after a
  // crash, the next start would find a log that looks whole.
  wire::Status mark_suspect(SuspectMark::Cause cause, wire::Offset first_offset) const;
  // Marks the log because producers or epochs were taken from damage, unless it ends before `offset`.
  // REQUIRES: the log end is final.
  wire::Status mark_wrong_state(wire::Offset offset) const;
  // See File::forget_failed_writes().  Does nothing unless the page cache is doubted.
  wire::Status forget_failed_writes(const std::string& path) const;
};

}  // namespace storage
