// Changes to one disk that wait for a thread.  They are made in the order in which they were added.
//
// The queue has no thread of its own: whoever needs a change makes it, and all before it.  So a write
// travels with its sync.  After a change has failed, no later one is made: the disk is then as after a
// crash at that call.  Thread-safe.
#pragma once

#include <atomic>
#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <mutex>

#include "storage/fs/file_system.h"
#include "wire/base/callback.h"
#include "wire/base/result.h"

namespace storage {

class WriteQueue {
 public:
  using Change = wire::Callback<wire::Status(FileSystem&)>;
  // Names a change and all before it.  0 names none.
  using Ticket = uint64_t;

  // REQUIRES: `files` outlives each call of finish().
  explicit WriteQueue(FileSystem& files) : files_(files) {}

  // `bytes`: the memory that the change holds.  `is_quick`: see finish_quick().
  void add(Change change, size_t bytes = 0, wire::Callback<bool()> is_quick = nullptr);
  Ticket last() const { return last_; }
  bool is_done(Ticket ticket) const { return done_ >= ticket; }
  // Of the changes that are not done.
  size_t size() const { return last_ - done_; }
  size_t bytes() const { return bytes_; }
  // Counts the writes that wait outside the queue for their syncs (File::defer_write()).
  int64_t deferred_bytes() const { return deferred_bytes_; }
  void note_deferred(int64_t added_bytes) { deferred_bytes_ += added_bytes; }
  // The error of the change that has failed.
  wire::Status status() const;

  // Blocks until these changes are made, or one has failed.
  wire::Status finish(Ticket ticket);
  // Makes the first changes for as long as each is quick.  Waits for no other thread.
  void finish_quick();
  // Drops the changes that no thread has begun.
  void clear();

 private:
  struct Entry {
    Change change;
    size_t bytes = 0;
    wire::Callback<bool()> is_quick;
  };

  // REQUIRES of both: has_worker_ is this thread's.
  void make_first(std::unique_lock<std::mutex>& lock);
  void stop_working();

  FileSystem& files_;
  std::atomic<Ticket> last_ = 0;
  std::atomic<Ticket> done_ = 0;
  std::atomic<size_t> bytes_ = 0;
  std::atomic<int64_t> deferred_bytes_ = 0;
  std::atomic<bool> has_failed_ = false;

  // Never held during a change.
  mutable std::mutex mutex_;
  std::condition_variable progress_;
  std::deque<Entry> entries_;  // guarded by mutex_
  wire::Status status_;        // guarded by mutex_
  bool has_worker_ = false;    // guarded by mutex_
  Ticket first_awaited_ = 0;   // by the threads that wait for the worker; guarded by mutex_
};

}  // namespace storage
