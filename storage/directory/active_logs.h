// The logs of a directory that were used since their last sweep.
//
// Most of thousands of partitions are idle, and the work of every second must cost nothing for them:
// visiting each is a miss of the processor's cache.  So a log adds itself here when it is used.  On
// the shard that owns the logs.
#pragma once

#include <cstddef>
#include <vector>

#include "wire/base/types.h"

namespace storage {

// How often a log is swept and, if it needs one, gets a checkpoint.
inline constexpr wire::DurationMs kSweepIntervalMs = 1'000;
// How often an idle log is swept.
inline constexpr wire::DurationMs kRestingSweepMs = 60'000;

class Log;

class ActiveLogs {
 public:
  // A log's own place among them; gone with the log.
  class Place {
   public:
    Place(ActiveLogs& logs, Log& log) : logs_(logs), log_(log) {}
    ~Place() { leave(); }
    Place(const Place&) = delete;
    Place& operator=(const Place&) = delete;

    bool taken() const { return index_ != kNone; }
    void take() {
      if (taken()) return;
      index_ = logs_.places_.size();
      logs_.places_.push_back(this);
    }
    void leave() {
      if (!taken()) return;
      Place* const last = logs_.places_.back();
      logs_.places_[index_] = last;
      last->index_ = index_;
      logs_.places_.pop_back();
      index_ = kNone;
    }

   private:
    friend class ActiveLogs;
    static constexpr size_t kNone = static_cast<size_t>(-1);

    ActiveLogs& logs_;
    Log& log_;
    size_t index_ = kNone;
  };

  // In no order.  A copy: the logs come and go meanwhile.
  std::vector<Log*> all() const { return between(0, size()); }
  size_t size() const { return places_.size(); }
  // The last one takes the place of one that goes.  So who walks from the back misses none.
  std::vector<Log*> between(size_t first, size_t end) const {
    std::vector<Log*> logs;
    logs.reserve(end - first);
    for (size_t i = first; i < end; ++i) logs.push_back(&places_[i]->log_);
    return logs;
  }

 private:
  std::vector<Place*> places_;
};

}  // namespace storage
