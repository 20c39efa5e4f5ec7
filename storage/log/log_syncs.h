// What of one log is on the disk, and the work that brings the rest there.
//
//   recovery point <= synced offset <= flushed offset <= log end offset
//
// SyncQueue and Journal drive it; the metadata log has its own driver.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

#include "storage/log/journal_format.h"
#include "storage/log/log_epochs.h"
#include "storage/log/log_manifest.h"
#include "storage/log/log_markers.h"
#include "storage/log/log_writes.h"
#include "storage/log/segment_swaps.h"
#include "storage/log/sync_work.h"

namespace storage {

class LogSyncs {
 public:
  struct Parts {
    LogFolder& folder;
    LogSegments& segments;
    LogEpochs& epochs;
    LogProducers& producers;
    LogMarkers& markers;
    LogManifest& manifest;
    SegmentSwaps& swaps;
    LogWrites& writes;
  };

  explicit LogSyncs(const Parts& parts);

  // Everything below is on the disk, in the segments or in the directory's journal.
  wire::Offset flushed_offset() const { return flushed_offset_; }
  // Everything below is on the disk in the segments.
  wire::Offset synced_offset() const { return synced_offset_; }
  // A recovery begins there: as of the last checkpoint.
  wire::Offset recovery_point() const { return recovery_point_; }

  // What would bring everything up to the log end offset to the disk, or nothing if all is there
  // already or a sync is under way.  Run it as a job, then hand it to complete_sync() on this shard;
  // until then no other is given.
  std::optional<SyncWork> begin_sync();
  // As begin_sync(), and also what a recovery relies on below the recovery point: index entries,
  // and now and then a snapshot of the producers.
  std::optional<SyncWork> begin_checkpoint();
  // Moves flushed_offset() (and recovery_point()), or takes the directory offline.
  wire::Status complete_sync(const SyncWork& work);
  // flush.messages asks for a sync.
  bool flush_due() const {
    return segments_.end_offset - flushed_offset_ >= folder_.options().flush_messages;
  }
  bool sync_in_progress() const { return sync_in_progress_; }
  // A checkpoint would move the recovery point, or something else waits to be synced.
  bool needs_checkpoint() const;
  // And soon: files are held open for it, it was truncated or marked, or flush.ms is over.
  bool needs_checkpoint_soon() const;
  // A start after a power cut would read about so many bytes.
  int64_t bytes_since_checkpoint() const { return bytes_since_checkpoint_; }
  // Whether data or index files are kept open for the next sync.
  bool has_files_to_sync() const { return !folder_.unsynced().files.empty(); }
  // A file with unsynced data stays open: whoever opens it again may not be told that its write-back
  // failed.
  bool needs_active_file() const {
    return synced_offset_ != segments_.end_offset || sync_in_progress_;
  }
  // Closes the active segment's file if all of it is synced: a start and a stop have no sweeps.
  void release_synced_file();
  // Cuts off the zeros behind the last batch once the appends have paused for some seconds.
  void cut_idle_padding();
  void update_manifest();

  // What a clean shutdown promises: complete indexes, a producer snapshot at the log end offset, all
  // synced.  The work may run anywhere, and complete_close() comes next.  The log takes no appends then.
  // REQUIRES: not closed yet; the directory is not queuing.
  wire::Result<SyncWork> begin_close();
  wire::Status complete_close(const SyncWork& work);

  // --- The journal (sync/journal.h).

  // False if only a sync of the log's own files can bring it to the disk.
  bool may_be_journaled() const;
  // Of the batches that are neither synced nor copied to the journal.
  wire::Offset first_unjournaled_offset() const {
    return std::max(synced_offset_, journaled_.copied_offset);
  }
  int64_t unjournaled_bytes() const { return appended_bytes_ - journaled_.covered_bytes; }
  struct Unjournaled {
    std::vector<wire::Bytes> batches;  // Each chunk has whole ones.
    FileWrites writes;                 // These put them into their segment.
  };
  // Does not wait for the disk.  Unless it finds them all in memory, it returns nothing or an error, and
  // the log needs a sync of its own.  REQUIRES: may_be_journaled().
  wire::Result<std::optional<Unjournaled>> find_unjournaled();
  // The journal has taken them.  Returns their entry without batches.  `new_chain` is its chain if the
  // log has none.
  JournalEntry note_copied(uint64_t new_chain);
  // Whether the log has no chain, and no power cut can undo its truncation or its creation.
  bool may_begin_chain() const;
  // Returns the chain's first entry, which is empty.  REQUIRES: may_begin_chain().
  JournalEntry begin_chain(uint64_t chain);
  // The entries of `chain` are on the disk up to `end`.
  void note_journaled(uint64_t chain, wire::Offset end);

  // --- For the other parts of the log.

  void start_at(wire::Offset recovery_point) {
    flushed_offset_ = synced_offset_ = recovery_point_ = recovery_point;
  }
  void note_appended(int64_t bytes) {
    appended_bytes_ += bytes;
    bytes_since_checkpoint_ += bytes;
  }
  void note_truncated(wire::Offset offset);
  // Whether the journal has records that the segments may lack.
  bool is_ahead_in_journal() const {
    return std::max(flushed_offset_, journaled_.copied_offset) > synced_offset_;
  }

 private:
  struct Journaled {
    uint64_t chain = 0;  // 0: no entry since the log was opened or truncated
    wire::Offset copied_offset = 0;
    int64_t covered_bytes = 0;  // appended_bytes_ at first_unjournaled_offset()
  };

  bool may_begin() const {
    return !folder_.is_closed() && !sync_in_progress_ && folder_.directory().online();
  }
  wire::Status add_files(SyncWork& work);
  // What a sync that has succeeded makes possible.
  wire::Status note_synced(const SyncWork& work);

  LogFolder& folder_;
  LogSegments& segments_;
  LogEpochs& epochs_;
  LogProducers& producers_;
  LogMarkers& markers_;
  LogManifest& manifest_;
  SegmentSwaps& swaps_;
  LogWrites& writes_;

  wire::Offset flushed_offset_ = 0;
  wire::Offset synced_offset_ = 0;
  wire::Offset recovery_point_ = 0;
  int64_t appended_bytes_ = 0;  // since the log was opened
  int64_t bytes_since_checkpoint_ = 0;
  Journaled journaled_;
  bool sync_in_progress_ = false;
  // The sync under way has changes without which the batches behind them are not durable.
  bool syncs_more_than_batches_ = false;
  wire::DurationMs synced_ms_ = 0;       // monotonic: when the last sync was complete
  wire::Offset sync_limit_ = INT64_MAX;  // a truncation since the sync began went down to here
};

}  // namespace storage
