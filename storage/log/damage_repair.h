// Decides which batches of another replica take the place of damaged bytes.
//
// Replicas have the same bytes for the same batch, but each is compacted by itself.  So the copies must
// fill the damaged range exactly, and cover all offsets up to the next valid batch.  If the batches of one
// fetch do not, the replica becomes suspect.
#pragma once

#include <cstdint>
#include <vector>

#include "storage/log/checked_scanner.h"

namespace storage {

// Where the valid batches of a segment stop.
struct DamageStart {
  int64_t position = 0;
  wire::Offset offset = 0;
};

// The batches of a fetch from `offset`, with their positions in `records`, as far as they are whole and
// valid.
std::vector<LogEntry> list_copies(const wire::Bytes& records, wire::Offset offset);

// How many of `copies` are to be written at the start of the damage; 0 if they do not fit.
wire::Result<size_t> count_fitting(const File& file, const SegmentBounds& bounds,
                                   const LeaderEpochs& epochs, const DamageStart& damage,
                                   const std::vector<LogEntry>& copies);

}  // namespace storage
