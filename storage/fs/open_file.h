// One file of a QueuedFiles, with the writes that have not reached it yet.
//
// Any thread may make the pending writes, but only one at a time, and in their order.  So writes to
// different files run side by side.  Thread-safe.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <mutex>
#include <optional>
#include <span>
#include <vector>

#include "storage/fs/file_system.h"
#include "storage/fs/write_queue.h"

namespace storage {

class OpenFile {
 public:
  struct Write {
    int64_t position = 0;
    int64_t size = 0;
    std::vector<wire::Bytes> chunks = {};
    // It is not made before these changes of the queue.
    WriteQueue::Ticket follows = 0;
    // Only a deferred write has this (File::defer_write()).
    std::optional<Caching> deferred = {};

    int64_t end() const { return position + size; }
  };

  // Deferred writes of fewer than `uncached_bytes_min` together pass through the page cache.
  explicit OpenFile(int64_t uncached_bytes_min = INT64_MAX)
      : uncached_bytes_min_(uncached_bytes_min) {}

  // Returns null until the queue has opened the file.
  wire::Result<std::shared_ptr<File>> get() const;
  void set(wire::Result<std::shared_ptr<File>> file);
  // Takes no lock, and returns null if the open has failed.  REQUIRES: the queue has made the open.
  File* opened() const { return file_ ? file_->get() : nullptr; }

  // --- Writing.

  void add(Write write);
  // Names all writes that were added so far.
  WriteMark last_write() const { return added_; }
  bool has_pending_writes() const { return made_ != added_; }
  // Makes the writes up to `last`, or up to the first whose changes `queue` has not made.  With kKeep
  // they all pass through the page cache.  After a failure no write is made.  Blocks.
  wire::Status make_writes(WriteMark last, Caching caching, WriteQueue& queue);
  // Whether zeros follow the last write, or may once the pending ones are made.
  bool may_be_padded() const;
  // REQUIRES: the writes before the truncation are made, and no later one.
  void note_truncated();

  // --- Reading.  In a file that is read, each pending write begins where the one before it ends.

  // Returns null unless the file has all bytes below `end`.
  const File* written_up_to(int64_t end) const;
  // As File::read_cached(), and it also finds the pending writes.
  wire::Result<size_t> read_cached(int64_t position, std::span<uint8_t> into) const;
  // Returns these bytes without a copy, or nothing unless all of them are pending.
  std::optional<std::vector<wire::Bytes>> share_pending(int64_t position, int64_t size) const;

 private:
  // Pending writes that follow each other in the file, and are made with one call.
  struct Run {
    Write joined;
    size_t count = 0;
  };

  Run next_run(WriteMark last, const WriteQueue& queue) const;
  wire::Status make(File& file, const Write& write, Caching caching);
  wire::Result<bool> write_whole_pages(File& file, const Write& write);
  // Returns the bytes between the start of a page and `position`, or nothing if they cannot be read.
  std::optional<wire::Bytes> page_before(const File& file, int64_t position) const;

  const int64_t uncached_bytes_min_;
  std::atomic<WriteMark> added_ = 0;
  std::atomic<WriteMark> made_ = 0;
  std::atomic<bool> is_padded_ = false;

  mutable std::mutex mutex_;  // It is never held during a call that may wait.
  wire::Result<std::shared_ptr<File>> file_ = std::shared_ptr<File>();  // guarded by mutex_
  std::deque<Write> writes_;                                            // guarded by mutex_

  std::mutex writer_mutex_;  // It guards the rest, and is locked before mutex_.
  wire::Status failure_;
  // The write after an uncached one begins with these bytes, which would otherwise come from the disk.
  wire::Bytes last_page_;
  int64_t last_page_end_ = -1;
};

// Returns a write that keeps the chunks alive.  It copies those of at most `copied_chunk_max` bytes,
// because a small slice would keep the whole buffer of its request.
OpenFile::Write own_write(int64_t position, std::span<const wire::Bytes> chunks,
                          size_t copied_chunk_max);

}  // namespace storage
