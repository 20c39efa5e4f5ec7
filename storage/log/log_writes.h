// How far one log is written, so that a kill of the process keeps it.
//
// Behind that lie batches that the active segment has gathered, those that wait for their sync, and those
// in the queue of its directory.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

#include "storage/log/log_segments.h"
#include "wire/base/lifetime.h"

namespace storage {

class LogWrites {
 public:
  using Done = wire::Callback<void(wire::Status)>;

  LogWrites(LogFolder& folder, LogSegments& segments) : folder_(folder), segments_(segments) {}

  // While the directory is queuing, it moves only with when_written(), note_direct_write() and syncs.
  wire::Offset written_offset() const {
    if (folder_.directory().is_queuing()) return written_offset_;
    return segments_.active().gathered_bytes() == 0 ? segments_.end_offset : gathered_offset_;
  }
  // Whether only when_written() or a sync brings it to the log end.
  bool is_queued() const {
    return folder_.directory().is_queuing() && written_offset_ < segments_.end_offset;
  }
  // `done` runs once written_offset() has reached the log end of this moment, or with an error; at once
  // if it has.  In the order of the calls.
  void when_written(Done done);

  // The log's owner promises to ask for a sync after each append, which then makes the write, too.
  void leave_to_syncs() { is_left_to_syncs_ = true; }
  bool is_left_to_syncs() const { return is_left_to_syncs_; }

  // Between these two written_offset() stays: a start would not find the log under its name.
  void hold() { is_held_ = true; }
  void release();
  // `next` takes this log's place, and has its records.
  void hand_over(LogWrites& next);
  // The log is about to be destroyed.
  void fail_waiters();

  // The active segment begins to gather at the log end.
  void note_gathering() { gathered_offset_ = segments_.end_offset; }
  // By a start, or by a sync.
  void note_written(wire::Offset offset) { written_offset_ = std::max(written_offset_, offset); }
  // After an append: if the shard has written it itself, nobody need wait for the queue.
  void note_direct_write() {
    const LogDirectory& directory = folder_.directory();
    if (!directory.has_queued_changes() && segments_.active().gathered_bytes() == 0 &&
        waiters_.empty() && !is_held_ && directory.online()) {
      note_written(segments_.end_offset);
    }
  }
  void note_truncated(wire::Offset offset);

 private:
  struct Waiter {
    wire::Offset offset = 0;
    Done done;
  };

  void answer_waiters();

  LogFolder& folder_;
  LogSegments& segments_;
  wire::Offset gathered_offset_ = 0;
  wire::Offset written_offset_ = 0;
  std::vector<Waiter> waiters_;
  size_t written_waiters_ = 0;  // the first ones
  bool is_held_ = false;
  bool is_left_to_syncs_ = false;
  std::optional<wire::Lifetime> lifetime_;  // It begins with the first wait.
};

}  // namespace storage
