// One partition's log: its segments, their indexes, its leader epochs and its producers.
//
// Owned by one shard, and used only there; SyncWork alone runs elsewhere.  A log directory that has
// failed answers KAFKA_STORAGE_ERROR to every call.  The log knows nothing of replication: the high
// watermark comes from its owner.  Only open() and close() wait for a sync; every other call leaves
// that to the next SyncWork.
//
// While the directory is queuing, a call that needs what is not in memory fails with being_read(), and
// has changed nothing: repeat it after LogDirectory::after_reads().  Appends never do.
//
// It puts its parts together.  Each knows only those above it:
//
//   LogFolder      its path and options, and what the disk lacks
//   LogSegments    its segments and offsets
//   LogEpochs, LogProducers, LogMarkers
//   LogManifest    what a start compares the files with
//   LogChecks      finds and repairs damage
//   LogAborts      its aborted transactions
//   LogReader      reads
//   SegmentSwaps   the segments of a compaction
//   LogWrites      what a kill keeps
//   LogSyncs       what a power cut keeps
//   SegmentRoller, LogTruncator, LogAppender
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "storage/log/kept_segments.h"
#include "storage/log/log_appender.h"
#include "storage/log/log_manifest.h"
#include "storage/log/time_lookup.h"
#include "wire/base/result.h"

namespace storage {

// How a log is opened: what its directory's checkpoints say of it.
struct LogOpen {
  TopicPartition name;
  std::string path;  // of the partition's directory; created if absent
  std::shared_ptr<const LogOptions> options;
  wire::Uuid topic_id;          // written to partition.metadata if that has none yet
  bool clean_shutdown = false;  // trust the files as they are
  bool nothing_lost = false;    // only the process died: what it has written is there
  wire::Offset recovery_point = 0;
  wire::Offset log_start_offset = 0;
  wire::Offset high_watermark = 0;
  // A recovery reads from the disk, not from the page cache: see File::forget_failed_writes().
  bool doubts_page_cache = false;
  // CORRUPT_MESSAGE instead of a log that is cut at damage (damage.h).  For a log without gaps.
  bool refuses_damage = false;
  // The batches below were synced, even if they are read again: a flaw in them is damage.
  wire::Offset synced_offset = 0;
  bool keeps_manifest = false;
  // No program has used the log since that does not keep manifests.
  bool trusts_manifest = false;
  LogRole role = LogRole::kLeader;  // until ExpiryClock::set_role()
};

// The entries of a log in the checkpoints of its directory.
struct CheckpointedOffsets {
  wire::Offset recovery_point = 0;
  wire::Offset log_start = 0;
  wire::Offset high_watermark = 0;
  std::optional<wire::Offset> compacted = {};

  bool operator==(const CheckpointedOffsets&) const = default;
};

class Log {
 public:
  // Opens or creates.  After an unclean stop, reads what lies behind the recovery point (of each batch
  // the header, if only the process died), cuts off what is not whole, and rebuilds indexes, epochs
  // and producer state.  While the directory is queuing, it only creates.
  // REQUIRES: directory outlives the Log.
  static wire::Result<std::unique_ptr<Log>> open(LogDirectory& directory, LogOpen how);
  ~Log();
  Log(const Log&) = delete;
  Log& operator=(const Log&) = delete;

  const TopicPartition& name() const { return folder_.name(); }
  const std::string& path() const { return folder_.path(); }
  LogDirectory& directory() const { return folder_.directory(); }
  // Renames the log's directory; the next sync puts the new name on the disk.
  // REQUIRES: no sync is in progress, and no compaction runs.
  wire::Status rename_directory(std::string path);
  wire::Uuid topic_id() const { return folder_.topic_id(); }
  const LogOptions& options() const { return folder_.options(); }
  void set_options(std::shared_ptr<const LogOptions> options) {
    folder_.set_options(std::move(options));
  }

  wire::Offset log_start_offset() const { return segments_.start_offset; }
  wire::Offset log_end_offset() const { return segments_.end_offset; }
  bool empty() const { return log_start_offset() == log_end_offset(); }
  int64_t size_bytes() const { return segments_.size_bytes(); }
  // The first offset of the oldest transaction that is not decided and replicated; nothing if there
  // is none.
  std::optional<wire::Offset> first_unstable_offset() const;
  // The owner's high watermark: a bound for retention, and what the checkpoint keeps.
  void note_high_watermark(wire::Offset offset);
  wire::Offset noted_high_watermark() const { return segments_.high_watermark; }

  const LogFolder& folder() const { return folder_; }
  const LogSegments& segments() const { return segments_; }
  const LeaderEpochs& leader_epochs() const { return epochs_.table(); }
  const ProducerStates& producers() const { return producers_.states(); }
  const LogMarkers& markers() const { return markers_; }
  ExpiryClock& expiry() { return folder_.expiry(); }
  LogEpochs& epochs() { return epochs_; }
  LogChecks& checks() { return checks_; }
  LogAborts& aborts() { return aborts_; }
  SegmentSwaps& swaps() { return swaps_; }
  const SegmentSwaps& swaps() const { return swaps_; }
  LogWrites& writes() { return writes_; }
  LogSyncs& syncs() { return syncs_; }
  const LogSyncs& syncs() const { return syncs_; }

  // --- Appends.  One write to the file a call, or, of those that are gathered, one for many.

  // Gives the batches, as validate_produced_batch() accepted them, the next offsets and
  // `leader_epoch` by patching them in place (`batches` is held by the caller alone).  Checks
  // producers as `rules` demand: OUT_OF_ORDER_SEQUENCE_NUMBER, INVALID_PRODUCER_EPOCH,
  // INVALID_TXN_STATE, TRANSACTION_COORDINATOR_FENCED; a retry comes back with `duplicate` set.
  // RECORD_LIST_TOO_LARGE if they exceed a segment; CORRUPT_MESSAGE if they are not whole batches
  // of magic 2.  KAFKA_STORAGE_ERROR also while the directory has no room in its queue.
  wire::Result<AppendInfo> append_as_leader(wire::Bytes batches, wire::Epoch leader_epoch,
                                            const AppendRules& rules = {}) {
    return appender_.append_as_leader(batches, leader_epoch, rules);
  }
  // Before the first batch of a transaction: see ProducerStates::begin_verification().
  wire::Result<VerificationGuard> begin_verification(wire::ProducerId producer_id,
                                                     const VerifiedBatch& batch);
  // This log replaces `other`, which has the same records: the guards that it has issued stay valid.
  void inherit_verifications(const Log& other) {
    producers_.states().inherit_verifications(other.producers());
  }
  // Batches that have their offsets and epochs: from a leader, or from Raft.  Takes whatever a log
  // can hold: message formats 0 to 2, gaps of any size, and any size, whatever the options say.
  // Checksums must match (CORRUPT_MESSAGE), and offsets must rise from the log end offset on
  // (INVALID_RECORD); only in an empty log may the first batch begin below, at records that
  // DeleteRecords has left in it.  After these two errors nothing was appended.
  // Left out are a batch that is cut off at the end, and everything from the first batch of an epoch
  // above `leader_epoch` (KAFKA-18723): first_offset is -1 if that leaves nothing.
  // Epochs that begin in a gap are taken from LogEpochs::source().
  wire::Result<AppendInfo> append_as_follower(const wire::Bytes& batches,
                                              wire::Epoch leader_epoch = INT32_MAX) {
    return appender_.append_as_follower(batches, leader_epoch);
  }
  // Moves the log end offset up to `offset` with an empty batch, for a source that ends in a gap.
  wire::Status skip_to(wire::Offset offset) { return appender_.skip_to(offset); }
  // Writes what append_as_leader() has only gathered; whoever reads the files does so before, too.  An
  // error takes the directory offline.
  wire::Status write_gathered() {
    wire::Status status = segments_.write_gathered();
    writes_.note_direct_write();
    return status;
  }
  // Records that `epoch` begins at the log end offset: a new leader's first act.
  wire::Status assign_epoch(wire::Epoch epoch);
  // Starts a new segment if the active one holds anything.
  wire::Status roll();

  // --- Reads.  OFFSET_OUT_OF_RANGE below the log start offset or above the log end offset.  At damage, see
  // LogChecks::find_valid().

  wire::Result<FetchedRecords> read(const ReadRequest& request) { return reader_.read(request); }
  // The batches that read() would return, up to the first that reaches `last_offset`.  Reads only their
  // headers.  REQUIRES: the offset is within the log.
  wire::Result<ListedBatches> list_batches(const ReadRequest& request, wire::Offset last_offset) {
    return reader_.list_batches(request, last_offset);
  }
  // The first record whose timestamp is at least `timestamp`; nothing if there is none
  // (ListOffsets).  This and the next may fail with being_read() in any directory.
  wire::Result<std::optional<TimestampOffset>> offset_for_timestamp(wire::TimestampMs timestamp);
  // The record with the greatest timestamp (ListOffsets -3, KIP-734); nothing if the log is empty.
  wire::Result<std::optional<TimestampOffset>> offset_of_max_timestamp();
  // ListOffsets v0, from before there were times in records (KIP-79): where segments begin, and the
  // log end, in descending order; at most `limit`, from the newest on that was written at or before
  // `timestamp`, or from the log end.
  wire::Result<std::vector<wire::Offset>> segment_offsets_before(
      std::optional<wire::TimestampMs> timestamp, size_t limit);
  // ListOffsets -2.
  TimestampOffset earliest() const;

  // --- Deletion and truncation.

  // Drops everything at or behind `offset`, and the batch that holds it: the log then ends behind its
  // last record, which may be below `offset`.  False if there was nothing to drop.  Appends may follow
  // at once.  A power cut before the next sync may undo a truncation, but only together with all that
  // was appended after it (recovery_markers.h).  In a log with other replicas, damage that hides the
  // cut or misleads the producers marks the log as suspect.
  wire::Result<bool> truncate_to(wire::Offset offset);
  // Drops everything; the log goes on, empty, at `offset`.
  wire::Status truncate_fully_and_start_at(wire::Offset offset);
  // Forgets the records below `offset` (DeleteRecords, a snapshot).  OFFSET_OUT_OF_RANGE above the
  // high watermark noted. Files go with the next apply_retention().  True if it moved.
  wire::Result<bool> increment_log_start_offset(wire::Offset offset);
  // Deletes the head segments that are too old, too much, or below the log start offset, but none
  // that holds a record at or above the high watermark noted.  Returns how many.  Those whose producers
  // are in no synced snapshot yet only fall below the log start offset.
  wire::Result<size_t> apply_retention();
  // Deletes these, once that snapshot is synced.
  wire::Status continue_retention();

  // --- Suspect logs: see suspect_mark.h.  A power cut before the next sync may undo a change of the mark,
  // but only together with all that followed it.

  const std::optional<SuspectMark>& suspect_mark() const { return markers_.suspect(); }
  // Since the log was opened, also those that a new finding has broken off.
  int ended_copies() const { return markers_.ended_copies(); }
  // Adds a finding to the mark.  `end_offset` is the log end offset by default.  An error fails the directory.
  void mark_suspect(SuspectMark::Cause cause, wire::Offset first_offset,
                    wire::Offset end_offset = wire::kNoOffset);
  // The lost segments, and what lies between the log end and the mark's end offset.  Rising.
  std::vector<OffsetRange> missing_offsets() const;
  // About how much the copy will still write in the place of the dropped segments.
  int64_t bytes_to_copy() const { return truncator_.bytes_to_copy(); }
  // Deletes the records that the leader has deleted, so that the copy gets more room and needs less.
  // REQUIRES: it is marked.
  wire::Status follow_leader_start(wire::Offset leader_start);
  // Ends the log before its first damaged segment, and keeps the dropped ones (kept_segments.h).  A segment
  // that is lost below `leader_start` is no damage.  If nothing of use is left, the log starts at
  // `leader_start`.  Does nothing if it is copying.  REQUIRES: it is marked.
  wire::Status begin_copy(wire::Offset leader_start);
  // Removes the mark.  REQUIRES: the log is copying, has caught up with its leader, and is synced.
  wire::Status end_copy(KeptFiles kept);
  // Removes the mark, if there is one.  The log goes on with what it has; kept segments become *.damaged.
  wire::Status accept_damage();

  // --- Upkeep.

  CheckpointedOffsets offsets_to_checkpoint() const {
    return {syncs_.recovery_point(), log_start_offset(), noted_high_watermark(),
            swaps_.compacted_offset};
  }
  // Until this call, a log whose offsets have changed stays among the ActiveLogs.
  void note_checkpointed() { checkpointed_ = offsets_to_checkpoint(); }
  bool is_checkpointed() const { return checkpointed_ == offsets_to_checkpoint(); }
  // A test has skipped time: starts a new segment if segment.ms is over, and expires producers.
  wire::Status on_time_skipped();
  // Once a second or so, while it is among the ActiveLogs: closes files unused since the last call, drops
  // cached records that nobody reads, expires producers, removes deleted files whose time has come, and
  // writes the manifest.
  void sweep();
  // See LogSyncs::begin_close().  Blocks.
  wire::Status close();

  // For tests: see wire/base/invariant.h.
  wire::Status check_invariants() const;

 private:
  friend class LogLoader;

  Log(LogDirectory& directory, LogOpen how);

  wire::Result<size_t> delete_expired_below(wire::Offset offset);
  // REQUIRES: count < segments().size().
  wire::Status delete_first_segments(size_t count);
  // Raises the high watermark as far as that takes.
  wire::Status force_log_start(wire::Offset offset);
  wire::Status pass_deleted_losses(wire::Offset leader_start);
  wire::Status remove_mark(KeptFiles kept);
  // True if none is left open.
  bool release_unused_files();

  std::optional<CheckpointedOffsets> checkpointed_;
  wire::Offset expired_below_ = 0;  // The segments below it wait for continue_retention().
  LogFolder folder_;
  LogSegments segments_{folder_};
  LogEpochs epochs_{folder_};
  LogProducers producers_{folder_, segments_};
  LogMarkers markers_{folder_};
  LogManifest manifest_{folder_, segments_, epochs_.table()};
  LogChecks checks_{folder_, segments_, epochs_.table(), markers_};
  LogAborts aborts_{folder_, segments_, producers_, checks_};
  LogReader reader_{folder_, segments_, checks_, aborts_};
  SegmentSwaps swaps_{folder_, segments_, producers_, reader_};
  LogWrites writes_{folder_, segments_};
  LogSyncs syncs_{{folder_, segments_, epochs_, producers_, markers_, manifest_, swaps_, writes_}};
  SegmentRoller roller_{folder_, segments_, producers_, markers_, syncs_};
  LogTruncator truncator_{{folder_, segments_, epochs_, producers_, markers_, checks_, reader_,
                           swaps_, syncs_, roller_}};
  LogAppender appender_{{folder_, segments_, epochs_, producers_, reader_.tail(), writes_, syncs_,
                         roller_, truncator_}};
};

}  // namespace storage
