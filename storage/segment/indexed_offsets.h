// The offset index as a witness of where batches belong.
//
// No checksum covers the base offset of a batch.  Where offsets follow each other, the neighbours show
// that it is damaged.  But beside a gap, as compaction leaves it, a batch can move unnoticed.  So both
// batches beside each gap have an entry in the index.
#pragma once

#include <span>

#include "storage/segment/index_file.h"
#include "storage/segment/segment_scanner.h"

namespace storage {

struct IndexedOffsets {
  // Whether the index has `entry` in another place between its neighbours.  The one before it ends
  // below `free_from`, and the one behind it begins at `free_until`.
  wire::Result<bool> has_moved(const ReadableFile& file, const LogEntry& entry,
                               wire::Offset free_from, wire::Offset free_until) const;

  wire::Offset base_offset = 0;  // of the segment
  std::span<const OffsetIndexEntry> entries = {};
};

}  // namespace storage
