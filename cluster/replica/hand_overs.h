// The partitions that this broker has led until now, and whose last records the next leader has yet to
// copy (follower/tail_fetcher.h).  Their replicas stay meanwhile, and so does a broker that stops.
//
// Lives on the partitions' shard.
#pragma once

#include <map>
#include <utility>

#include "wire/base/types.h"
#include "wire/base/uuid.h"

namespace cluster::replica {

class HandOvers {
 public:
  using Key = std::pair<wire::Uuid, wire::PartitionIndex>;

  // If no successor has asked for any records for so long, they have given up, or never ask.
  static constexpr wire::DurationMs kSilenceMs = 500;
  // A successor that is busy with other partitions asks for this one within that time.
  static constexpr wire::DurationMs kOwnSilenceMs = 10'000;

  // A successor is about to ask for records of the partition, or has just done so.  Times are monotonic.
  void extend(const Key& key, wire::TimestampMs now_ms) {
    if (is_silent(now_ms)) asked_ms_.clear();
    asked_ms_[key] = last_ms_ = now_ms;
  }
  // The successor has all records, or there is none.
  void end(const Key& key) { asked_ms_.erase(key); }

  bool is_open(const Key& key, wire::TimestampMs now_ms) const {
    const auto found = asked_ms_.find(key);
    return found != asked_ms_.end() && !is_silent(now_ms) && now_ms - found->second < kOwnSilenceMs;
  }
  bool is_any_open(wire::TimestampMs now_ms) const {
    return !asked_ms_.empty() && !is_silent(now_ms);
  }

 private:
  bool is_silent(wire::TimestampMs now_ms) const { return now_ms - last_ms_ >= kSilenceMs; }

  std::map<Key, wire::TimestampMs> asked_ms_;
  wire::TimestampMs last_ms_ = 0;
};

}  // namespace cluster::replica
