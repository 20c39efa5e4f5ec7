// Drops the end of one log, or all of it.  recovery_markers.h says why that needs no sync.
#pragma once

#include <optional>

#include "storage/log/log_checks.h"
#include "storage/log/log_epochs.h"
#include "storage/log/log_reader.h"
#include "storage/log/segment_roller.h"
#include "storage/log/segment_swaps.h"

namespace storage {

class LogTruncator {
 public:
  struct Parts {
    LogFolder& folder;
    LogSegments& segments;
    LogEpochs& epochs;
    LogProducers& producers;
    LogMarkers& markers;
    LogChecks& checks;
    LogReader& reader;
    SegmentSwaps& swaps;
    LogSyncs& syncs;
    SegmentRoller& roller;
  };

  explicit LogTruncator(const Parts& parts) : log_(parts) {}

  // See Log::truncate_to().
  wire::Result<bool> truncate_to(wire::Offset offset);
  // Drops everything; the only segment begins at `base_offset`, which is at most `log_start_offset`.
  wire::Status restart_at(wire::Offset base_offset, wire::Offset log_start_offset);

 private:
  wire::Status truncate(size_t index, const Segment::Cut& cut, ReplayedProducers producers);
  // Keeps the first `keep` segments, whose records end at or below `offset`, and goes on there.
  wire::Status continue_at(size_t keep, wire::Offset offset, wire::Offset log_start_offset);

  const Parts log_;
};

}  // namespace storage
