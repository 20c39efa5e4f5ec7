// Writes a lost or damaged segment anew, from its own valid batches and those of other replicas.
//
// It is for a leader that no follower can relieve, because each needs the leader's log to get in sync.
// Like a compaction it alternates between advance(), on the shard, and work(), in a job:
//
//   copy     appends to `<base>.log.tmp`, and syncs each piece
//   replay   finds the aborted transactions
//   seal     writes and syncs the indexes
//   replace  renames the files over those of the segment
//
// A start removes the temporary files.  Lost records may come back in parts, a segment each.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "storage/log/log.h"

namespace storage {

class SegmentMerge {
 public:
  struct Range {
    wire::Offset first = 0;
    wire::Offset end = 0;
  };
  enum class Need : uint8_t { kWork, kCopies, kNothing };

  // Where a merge for the damage at `offset` may begin: anywhere in a gap, else at the damage.  Nothing
  // if the log needs none there.
  static std::optional<Range> find_starts(const Log& log, wire::Offset offset);
  // The next epoch behind `offset`, if a start may have taken it from the batches.  It may then have begun
  // within damage, and the epochs do not show whether a replica without it has diverged there.
  static std::optional<EpochEntry> doubtful_epoch(const Log& log, wire::Offset offset);
  // For the other replica, whose read has met damage at `offset`: where the next one may succeed.
  // Fails only with being_read().
  static wire::Result<wire::Offset> end_of_damage(const Log& log, wire::Offset offset);
  // Whether another replica's response to a fetch from `offset` begins with a batch of this log.
  static bool can_use(const Log& log, wire::Offset offset, const wire::Bytes& records);
  // Null if the log has changed, or needs a checkpoint first.  May fail with being_read().
  // REQUIRES: can_use().
  static wire::Result<std::unique_ptr<SegmentMerge>> begin(Log& log, wire::Offset offset,
                                                           const wire::Bytes& records);

  // Unless the replica still has that log and the segment, only abandon() may be called.
  bool is_valid_for(const Log* log) const;
  // May fail with being_read().  After any other error, call abandon().
  wire::Result<Need> advance();
  // After kWork.  Blocks.
  void work();
  // After kCopies: the records from next_offset() on; none if no replica has them.
  void set_copies(wire::Bytes records) { copies_ = std::move(records); }
  wire::Offset next_offset() const { return next_offset_; }
  // REQUIRES: work() is not running.
  void abandon() { merged_->remove(); }

 private:
  enum class Step : uint8_t { kCopy, kReplay, kSeal };

  SegmentMerge(Log& log, wire::Offset damage, std::unique_ptr<Segment> merged);

  // The lost offsets from `offset` on get an empty segment of their own.
  static wire::Status split_gap(Log& log, wire::Offset offset);
  size_t index() const { return log_.segments().index_of(merged_->base_offset()); }
  Segment& damaged() const { return log_.segments()[index()]; }

  wire::Result<Need> copy();
  // These two return whether they have made progress.
  wire::Result<bool> copy_own();
  wire::Result<bool> copy_others();
  // Where its own batch of next_offset() begins.
  wire::Result<std::optional<int64_t>> find_own();
  wire::Status append(const wire::Bytes& bytes, std::span<const LogEntry> batches);
  wire::Status check_room() const;
  void begin_replay();
  wire::Status seal();
  bool may_mislead_readers();
  void add_missed_epochs();
  wire::Status replace();

  Log& log_;
  FileSystem& files_;
  const std::string folder_;
  const std::unique_ptr<Segment> merged_;
  const wire::Offset damage_;
  const wire::Offset end_offset_;
  const int64_t old_size_;
  const uint64_t truncations_;

  Step step_ = Step::kCopy;
  wire::Offset next_offset_;
  std::optional<int64_t> own_position_ = 0;  // of next_offset_, unless copies came last
  std::optional<wire::Bytes> copies_;
  LeaderEpochs missed_epochs_;  // of copies for which the log expects an earlier one
  std::vector<std::shared_ptr<File>> to_sync_;
  wire::Status synced_;
  ProducerSources sources_;
  wire::Result<ReplayedProducers> replayed_ = ReplayedProducers();
};

}  // namespace storage
