// Limits the threads of a program that write to one leader at the same time, and their records.
//
// A broker that hangs keeps each of them until its request times out.  With this limit, threads and
// memory remain for the other leaders.  Thread-safe.
#pragma once

#include <chrono>
#include <condition_variable>
#include <cstddef>
#include <list>
#include <map>
#include <mutex>

#include "wire/base/types.h"

namespace client {

class LeaderSlots {
 public:
  using Time = std::chrono::steady_clock::time_point;

  struct Holders {
    std::list<Time> taken_at;  // the oldest first
    size_t bytes = 0;
  };

  class Slot {
   public:
    // Waits for a free slot of this leader, but only until the oldest one has been held for `patience`.
    // More bytes than a leader may have do not count, or one large write would hold up all small ones.
    // REQUIRES: `slots` outlives this.
    Slot(LeaderSlots& slots, wire::NodeId leader, size_t bytes = 0);
    ~Slot();
    Slot(const Slot&) = delete;
    Slot& operator=(const Slot&) = delete;

    bool is_taken() const { return holders_ != nullptr; }

   private:
    LeaderSlots& slots_;
    const size_t bytes_;
    Holders* holders_ = nullptr;
    std::list<Time>::iterator place_;
  };

  // A leader has no free slot once it has `count` of them, or they have `bytes`.  REQUIRES: both are above 0.
  LeaderSlots(size_t count, size_t bytes, std::chrono::milliseconds patience)
      : count_(count), bytes_(bytes), patience_(patience) {}

 private:
  const size_t count_;
  const size_t bytes_;
  const std::chrono::milliseconds patience_;
  std::mutex mutex_;
  std::condition_variable freed_;
  std::map<wire::NodeId, Holders> holders_;  // guarded by mutex_
};

}  // namespace client
