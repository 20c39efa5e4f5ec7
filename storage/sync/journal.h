// One sync for the appends to many logs of a log directory.
//
// A job writes the new batches of each log into its segment, and all of them into one file.  When that
// file is synced they count as flushed.  The segments are synced later, by their checkpoints, and then their part of
// the journal is used again.  After a power cut journal_replay.h appends what the segments lack.
//
// Driven by the SyncQueue, on the shard that owns the logs.  journal_format.h has the bytes.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <utility>
#include <vector>

#include "storage/log/log.h"
#include "storage/log/sync_work.h"
#include "wire/base/hash_map.h"

namespace storage {

class Journal {
 public:
  // Syncs at a time.  A producer has five requests in flight, and each should wait for one sync only.
  static constexpr size_t kSyncsMax = 8;
  // More bytes of one log cost less in a sync of their own than if they are written twice.
  static constexpr int64_t kEntryBytesMax = 64 << 10;

  // REQUIRES: directory outlives this.  The file is created with the first entry.
  explicit Journal(LogDirectory& directory) : directory_(directory) {}

  // Whether the journal may take what `log` has not flushed, or has it already.
  static bool suits(const Log& log);
  // Takes what `log` has not flushed, for the next sync.  If that is not in memory, the log no longer
  // suits.  False if the journal is full, or the directory has failed.  REQUIRES: suits(log),
  // may_sync().
  bool add(Log& log);
  // From the next sync on, a replay ignores the entries from before the log was truncated or created.
  // REQUIRES: a sync of the log's own files has just succeeded.
  void end_old_chains(Log& log);
  // The log is about to be closed or destroyed.
  void forget(const Log& log);

  bool may_sync() const { return syncs_in_progress_ < kSyncsMax; }
  bool is_syncing() const { return syncs_in_progress_ > 0; }
  // The work that puts all entries on the disk; null if there is nothing to do.  Run it on the
  // DiskExecutor, then hand it to complete_sync().  REQUIRES: may_sync().
  std::shared_ptr<SyncWork> begin_sync();
  // Moves the flushed offsets of its logs, or takes the directory offline.
  void complete_sync(const SyncWork& work);

  // The logs whose segments must be synced now, or the journal will be full.  Each is named once for
  // a block.
  std::vector<Log*> take_overdue_logs();
  // The overdue logs are synced more slowly than the journal is written.
  bool is_nearly_full() const;

 private:
  // Its part of the file is free when the segments of each log are synced up to that offset.
  struct Block {
    size_t index = 0;
    wire::HashMap<Log*, wire::Offset> ends = {};
    bool was_overdue = false;
  };
  struct Added {
    Log* log;  // null if it was forgotten, or the entry is empty
    uint64_t chain;
    wire::Offset end;
  };
  // Each has a descriptor of its own: Linux reports a failed write once for each descriptor, so of two
  // syncs that shared one, one would succeed.
  struct Sync {
    std::shared_ptr<File> file;
    std::shared_ptr<SyncWork> work;  // null: not in progress
    std::vector<Added> added;
    uint64_t name_changes = 0;  // those that it puts on the disk
  };

  static bool is_free(const Block& block);
  size_t blocks_max() const { return directory_.services().journal_blocks_max + extra_blocks_; }
  bool open();
  bool make_room(size_t entry_bytes);
  bool begin_block();
  void follow_rate();
  bool write_frame();
  wire::Status grow_file(size_t frame_end);
  // REQUIRES: make_room() for it.
  void add_entry(const JournalEntry& entry, std::vector<wire::Bytes> batches = {});
  // All frames are written by this one, so that they reach the file in their order.  It is null
  // until open().
  const std::shared_ptr<File>& file() const { return syncs_.front().file; }

  LogDirectory& directory_;
  std::array<Sync, kSyncsMax> syncs_;
  size_t syncs_in_progress_ = 0;
  uint64_t salt_ = 0;
  uint64_t chains_ = 0;
  bool has_logged_read_error_ = false;

  std::vector<Block> blocks_;  // the oldest first
  size_t position_ = 0;        // of the next frame in the last block
  size_t file_size_ = 0;
  JournalFrame frame_;
  std::vector<Added> added_;                // since the last sync began
  std::vector<FileWrites> segment_writes_;  // of added_

  size_t extra_blocks_ = 0;                // for a high rate
  wire::TimestampMs second_began_ms_ = 0;  // monotonic
  size_t blocks_this_second_ = 0;

  // Of names in the log directory: the journal's own, and those of logs that have left it.
  uint64_t name_changes_ = 0;
  uint64_t name_changes_syncing_ = 0;
  uint64_t name_changes_synced_ = 0;
};

}  // namespace storage
