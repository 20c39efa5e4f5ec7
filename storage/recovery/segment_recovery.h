// Reads a segment again, rebuilds its indexes, and cuts it after its last valid batch.  Every cut of a start
// is made here, so that the log is marked before damage takes records from it.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <vector>

#include "storage/recovery/epoch_recovery.h"
#include "storage/recovery/found_manifest.h"

namespace storage {

class SegmentRecovery {
 public:
  enum class Cut : uint8_t { kNone, kTorn, kDamaged };

  SegmentRecovery(LoadingLog& log, const FoundManifest& manifest, EpochRecovery& epochs)
      : log_(log), manifest_(manifest), epochs_(epochs) {}

  // The caller gives the offsets and the check of `how`.  A closed segment that loses records gets a
  // Segment::Loss.
  wire::Result<Cut> recover(size_t index, Segment::Recovery how = {});
  // Drops the segments from `index` on, so that the log ends at `end_offset`.  A suspect log keeps their
  // records as *.damaged.
  wire::Status drop_from(size_t index, wire::Offset end_offset);
  wire::Status mark_lost_end(wire::Offset end_offset);

  bool has_lost_end() const { return has_lost_end_; }
  // The first transaction marker that was read: the transaction indexes are incomplete from there.
  std::optional<wire::Offset> first_marker() const { return first_marker_; }
  // The offset index as the start has found it.
  wire::Result<std::span<const OffsetIndexEntry>> found_index(Segment& segment) const;

 private:
  // Where a truncation has ended that segment, whatever its file holds; else INT64_MAX.
  wire::Offset truncated_end(size_t index) const;
  // Whether the segment is closed, and has had records from `end_offset` on that the log needs.
  bool leaves_gap(size_t index, wire::Offset end_offset) const;
  wire::Status on_damage(size_t index, wire::Offset offset);
  // Writes the indexes, and leaves the files to the next sync.
  wire::Status write_back(Segment& segment, wire::Offset end_offset, bool is_cut);

  LoadingLog& log_;
  const FoundManifest& manifest_;
  EpochRecovery& epochs_;
  std::map<wire::Offset, std::vector<OffsetIndexEntry>> found_indexes_;  // by base offset
  std::optional<wire::Offset> first_marker_;
  bool has_lost_end_ = false;
};

}  // namespace storage
