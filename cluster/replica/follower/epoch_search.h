// Learns from a leader where its epochs begin, for a follower that copies a compacted log.
//
// The batches do not tell it once compaction has removed the first ones of an epoch. A copy that took
// the epoch to begin later would, as a leader, let a deposed leader keep its uncommitted records in
// between.
//
// The follower asks with fetches at an offset that no log has. The leader responds that the logs
// diverge, and names the end of the fetch's last epoch (KIP-595). So each fetch finds the start of
// one epoch, from the leader's own backwards.
#pragma once

#include <cstdint>
#include <vector>

#include "storage/log/leader_epochs.h"
#include "wire/base/types.h"

namespace cluster::replica {

class EpochSearch {
 public:
  static constexpr wire::Offset kFetchOffset = INT64_MAX;

  // Searches down to the epoch that holds `from`.  REQUIRES: leader_epoch > 0.
  EpochSearch(wire::Epoch leader_epoch, wire::Offset from) : epoch_(leader_epoch), from_(from) {}

  wire::Offset from() const { return from_; }
  wire::Epoch last_fetched_epoch() const { return epoch_ - 1; }
  // Takes the response to a fetch with last_fetched_epoch().  False if the search is over.
  bool advance(const storage::EpochEndOffset& diverging);
  storage::LeaderEpochs result() const;

 private:
  wire::Epoch epoch_;  // whose start is asked for
  wire::Offset from_;
  std::vector<storage::EpochEntry> found_;  // the latest first
};

}  // namespace cluster::replica
