// The producers of one log, and their snapshots on the disk (Kafka's ProducerStateManager).
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "storage/log/log_segments.h"
#include "storage/log/producer_replay.h"
#include "storage/log/producer_room.h"
#include "storage/producer/producer_snapshot.h"
#include "storage/producer/producer_states.h"
#include "wire/base/result.h"

namespace storage {

class LogProducers {
 public:
  LogProducers(LogFolder& folder, LogSegments& segments)
      : folder_(folder),
        segments_(segments),
        room_(folder, states_),
        checked_ms_(folder.clock().monotonic_ms()) {}

  ProducerStates& states() { return states_; }
  const ProducerStates& states() const { return states_; }
  ProducerRoom& room() { return room_; }
  const ProducerRoom& room() const { return room_; }
  void note_appended(int64_t bytes) {
    bytes_since_snapshot_ += bytes;
    room_.note_appended();
  }
  // Adds it to the segment's index if it is aborted.
  static wire::Status note_completed(Segment& segment, const CompletedTransaction& transaction);
  void remove_expired();
  // Removes them as often as producer.id.expiration.check.interval.ms says, and idle ones if memory is
  // scarce.  False if the log cannot rest.
  bool sweep();

  // --- Snapshots.

  // A start has found it.  REQUIRES: rising offsets.
  void add_snapshot(wire::Offset offset) { snapshots_.push_back(offset); }
  bool has_snapshot_at(wire::Offset offset) const;
  bool needs_snapshot() const;
  // At the log end.  An error takes the directory offline.
  wire::Status take_snapshot();
  // The same, but many producers are written in slices on later turns, so that no client waits for
  // them.  That snapshot is left out if the disk lacks room for it, or the log changes below it.
  wire::Status begin_snapshot();
  // Takes a snapshot unless a start would know the producers without the batches below `offset`.
  wire::Status prepare_deletion_below(wire::Offset offset);
  // Returns the offset, at most `wanted`, below which retention may delete without losing a producer to
  // a kill.  If the disk has no room for the snapshot, sweeps forget idle producers until it has.
  wire::Offset limit_retention(wire::Offset wanted);
  // The same for a power cut: it is below `wanted` until the snapshot that stands in for those batches is synced.
  wire::Offset limit_to_synced(wire::Offset wanted) const;
  // Keeps only the snapshots in (above, up_to].
  void keep_snapshots(wire::Offset above, wire::Offset up_to);
  // Unless it is the newest.
  void remove_snapshot_at(wire::Offset offset);

  // --- Going back.

  // The producers of the log if it ended at `end_offset`, and its segment `last` at `last_size`.  Changes
  // nothing.  While the directory is queuing, being_read() until a job has found them.
  // It also finds all transactions that were aborted from `first_marker` on.
  wire::Result<ReplayedProducers> replay(wire::Offset end_offset, size_t last, int64_t last_size,
                                         wire::Offset first_marker = INT64_MAX);
  // Takes them over, once the log ends there.
  void adopt(ReplayedProducers replayed);
  // At the start.  Completes the indexes of aborted transactions from `first_marker` on.  Returns the offset
  // of the first damage that it has met, or kNoOffset.  Blocks.
  wire::Result<wire::Offset> recover(wire::Offset recovery_point, wire::Offset first_marker);
  // The log is empty now.
  void clear();

  wire::Status check_invariants() const;

 private:
  struct Replay {
    wire::Offset end_offset = 0;
    uint64_t renames = 0;
    std::optional<wire::Result<ReplayedProducers>> result = {};  // set by the job
    bool is_done = false;
  };

  struct SlicedSnapshot {
    wire::Offset offset = 0;
    SnapshotEncoder encoder;
    std::shared_ptr<File> file;
  };

  int64_t snapshot_bytes() const;
  bool fits_one_slice() const;
  bool has_state_to_keep() const;
  bool needs_batches_below(wire::Offset offset) const;
  bool has_room_for_snapshot() const;
  wire::Result<std::shared_ptr<File>> create_file(const std::string& path);
  wire::Status write_slice(SlicedSnapshot& snapshot);
  void continue_snapshot();
  void abandon_snapshot();
  void note_snapshot(wire::Offset offset, std::shared_ptr<File> file);
  ProducerSources sources(wire::Offset end_offset, size_t last, int64_t last_size,
                          wire::Offset first_marker) const;
  wire::Result<ReplayedProducers> replay_into_indexes(wire::Offset recovery_point,
                                                      wire::Offset first_marker);
  // Renames it and queues its removal; snapshots_ is the caller's.
  void delete_snapshot(wire::Offset offset);

  LogFolder& folder_;
  LogSegments& segments_;
  ProducerStates states_;
  ProducerRoom room_;
  std::vector<wire::Offset> snapshots_;  // on the disk, rising
  int64_t bytes_since_snapshot_ = 0;
  std::shared_ptr<SlicedSnapshot> sliced_;  // It is null unless one is being written.
  bool is_snapshot_owed_ = false;           // A sliced one was left out.
  bool holds_retention_ = false;            // The disk has no room for a snapshot.
  wire::TimestampMs checked_ms_;            // monotonic: when sweep() last expired them
  std::map<wire::Offset, std::shared_ptr<Replay>> replays_;  // by their first marker
};

}  // namespace storage
