// Walks over the batches of a segment that should be whole, and stops at damage.
//
// The checksum of a batch covers neither its base offset nor its leader epoch.  These are compared with
// the batches before and after it, and with the index.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "storage/log/leader_epochs.h"
#include "storage/segment/indexed_offsets.h"
#include "storage/segment/segment_scanner.h"

namespace storage {

struct SegmentBounds {
  wire::Offset base_offset = 0;
  wire::Offset end_offset = 0;  // where the next segment begins, or the log ends
  int64_t size = 0;
};

// False only if `epochs` names another one for its offset.
bool has_expected_epoch(const LogEntry& entry, const LeaderEpochs& epochs);

class CheckedScanner {
 public:
  // REQUIRES: `file`, `epochs` and the entries of the index outlive this.
  CheckedScanner(const ReadableFile& file, const SegmentBounds& bounds, const LeaderEpochs& epochs,
                 IndexedOffsets indexed, int64_t from, int64_t window_bytes)
      : file_(file),
        scanner_(file, from, bounds.size, window_bytes),
        epochs_(epochs),
        indexed_(indexed),
        end_offset_(bounds.end_offset),
        position_(from),
        next_offset_(bounds.base_offset) {}

  // Moves to the next batch.  False at the end of the segment and at damage; not to be called again then.
  wire::Result<bool> next();
  const LogEntry& entry() const { return entry_; }
  // Behind the last valid batch.
  int64_t position() const { return position_; }
  wire::Offset next_offset() const { return next_offset_; }
  // Why it has stopped before the end; else empty.
  const std::string& damage() const { return damage_; }

 private:
  // `following` is null if no header follows.
  std::string_view find_fault(const LogEntry& entry, const LogEntry* following) const;

  const ReadableFile& file_;
  SegmentScanner scanner_;
  const LeaderEpochs& epochs_;
  const IndexedOffsets indexed_;
  const wire::Offset end_offset_;
  bool is_scanner_ahead_ = false;  // at the batch behind entry_
  LogEntry entry_;
  int64_t position_;
  wire::Offset next_offset_;
  std::string damage_;
};

}  // namespace storage
