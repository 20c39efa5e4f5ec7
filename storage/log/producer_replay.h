// Finds the producers of a log as they were at an offset: the newest snapshot below it, and the batches
// behind that.  It opens the files by their paths, so it may run on any thread.
//
// A producer may still retry a batch below the log start offset, so those that the segments have are read,
// too.  They are no part of the log, though: if one is damaged or missing, all of them are left out.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "storage/fs/file_system.h"
#include "storage/producer/producer_states.h"
#include "storage/segment/transaction_index.h"

namespace storage {

struct ProducerSources {
  struct SegmentFiles {
    wire::Offset base_offset = 0;
    int64_t size = 0;
    std::string suffix = {};
  };

  std::string folder;
  std::vector<wire::Offset> snapshots = {};  // from the first segment to the end, rising
  std::vector<SegmentFiles> segments = {};
  wire::Offset start_offset = 0;
  wire::Offset end_offset = 0;
  wire::TimestampMs now_ms = 0;
  wire::DurationMs expiration_ms = 0;
  wire::Offset recovered_from =
      INT64_MAX;  // from there on only the checksums of markers are verified
};

struct ReplayedProducers {
  ProducerStates states;
  std::vector<wire::Error> unreadable_snapshots = {};  // of the newest ones
  int64_t bytes = 0;                                   // of the batches behind the snapshot
  std::vector<CompletedTransaction> aborted = {};      // in those batches
  // Of those batches that say something of a producer, or of their headers.
  wire::Offset first_damage = wire::kNoOffset;
  wire::Offset last_damage = wire::kNoOffset;
  wire::Offset first_gap = 0;  // Those batches have every offset below it.
};

AbortedTransaction to_index_entry(const CompletedTransaction& aborted);

// Blocks.
wire::Result<ReplayedProducers> replay_producers(FileSystem& files, const ProducerSources& sources);

}  // namespace storage
