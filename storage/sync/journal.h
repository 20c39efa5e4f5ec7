// One sync for the appends to many logs of a log directory.
//
// The new batches of each log are copied from its segment into one file.  When that file is synced
// they count as flushed.  The segments are synced later, by their checkpoints, and then their part of
// the journal is used again.  After a power cut journal_replay.h appends what the segments lack.
//
// Driven by the SyncQueue, on the shard that owns the logs.  journal_format.h has the bytes.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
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
  // Copies what `log` has not flushed, for the next sync.  If that is not in memory, the log no longer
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
  size_t blocks_max() const { return directory_.services().journal_blocks_max; }
  bool open();
  bool make_room(size_t entry_bytes);
  bool begin_block();
  bool write_frame();
  bool write(size_t position, std::span<const uint8_t> pages);
  // REQUIRES: make_room(size).
  std::span<uint8_t> next_entry(size_t size);
  void finish_entry(const JournalEntry& entry, size_t size);

  LogDirectory& directory_;
  std::array<Sync, kSyncsMax> syncs_;
  size_t syncs_in_progress_ = 0;
  uint64_t salt_ = 0;
  uint64_t chains_ = 0;
  bool has_logged_read_error_ = false;

  std::vector<Block> blocks_;  // the oldest first
  size_t position_ = 0;        // of the next frame in the last block
  size_t file_size_ = 0;
  std::vector<uint8_t> frame_;
  size_t frame_size_ = 0;
  std::vector<Added> added_;  // since the last sync began

  // Of names in the log directory: the journal's own, and those of logs that have left it.
  uint64_t name_changes_ = 0;
  uint64_t name_changes_syncing_ = 0;
  uint64_t name_changes_synced_ = 0;
};

}  // namespace storage
