// Takes leader epochs from the batches, and compares leader-epoch-checkpoint with them.
//
// That file has no checksum.  A leader with a wrong digit in it would make its followers truncate.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

#include "storage/recovery/loading_log.h"

namespace storage {

class EpochRecovery {
 public:
  explicit EpochRecovery(LoadingLog& log) : log_(log), epochs_(log.epochs.recovered()) {}

  wire::Status read_checkpoint();
  // After a crash, forgets the epochs from the recovery point on: note_batch() finds them again.
  void rewind();
  void note_batch(const wire::RecordBatchView& batch);
  // Fits the epochs to the log, and marks it if they rest on damage.  REQUIRES: the log end is final.
  wire::Status finish(uint32_t listed_checksum);

  const LeaderEpochs& stored() const { return stored_; }

 private:
  // Of a batch with that epoch and base offset.
  void note_epoch(EpochEntry batch, wire::Offset next_offset);
  void note_misleading(wire::Offset offset) { misleading_ = std::min(misleading_, offset); }
  // Unless the manifest vouches for the epochs, reads the batches where these begin and end.
  wire::Status verify_epochs(uint32_t listed_checksum);
  wire::Result<bool> has_epoch_moved_after_checkpoint() const;
  wire::Status extend_first_epoch();
  wire::Status recover_epoch_of_first_gap();
  void begin_epochs_with(EpochEntry first);
  // Of the first record from `offset` on, if its segment has one.
  wire::Result<std::optional<EpochEntry>> read_epoch_from(wire::Offset offset) const;
  wire::Status rebuild_epochs();
  void replace_damaged_file() const;
  // Adds the offsets of the batches to `contradicted` whose epoch the file contradicts; two at most.
  wire::Status read_epochs(Segment& segment, std::vector<wire::Offset>& contradicted);

  LoadingLog& log_;
  LeaderEpochs& epochs_;
  // All of the file, also after the recovery point: no batch tells where an epoch begins in a gap.
  LeaderEpochs stored_;
  EpochEntry last_batch_{wire::kNoEpoch, wire::kNoOffset};
  wire::Offset last_batch_end_ = 0;      // a gap may span empty segments
  wire::Offset misleading_ = INT64_MAX;  // the first damage that an epoch was taken from
  bool is_file_damaged_ = false;
};

}  // namespace storage
