// Limits the threads of a program that write to one leader at the same time.
//
// A broker that hangs keeps each of them until its request times out.  With this limit, threads remain for
// the other leaders.  Thread-safe.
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

  class Slot {
   public:
    // Waits for a free slot of this leader, but only until the oldest one has been held for `patience`.
    // REQUIRES: `slots` outlives this.
    Slot(LeaderSlots& slots, wire::NodeId leader);
    ~Slot();
    Slot(const Slot&) = delete;
    Slot& operator=(const Slot&) = delete;

    bool is_taken() const { return holders_ != nullptr; }

   private:
    LeaderSlots& slots_;
    std::list<Time>* holders_ = nullptr;
    std::list<Time>::iterator place_;
  };

  // REQUIRES: count > 0.
  LeaderSlots(size_t count, std::chrono::milliseconds patience)
      : count_(count), patience_(patience) {}

  size_t count() const { return count_; }

 private:
  const size_t count_;
  const std::chrono::milliseconds patience_;
  std::mutex mutex_;
  std::condition_variable freed_;
  std::map<wire::NodeId, std::list<Time>> taken_at_;  // the oldest first; guarded by mutex_
};

}  // namespace client
