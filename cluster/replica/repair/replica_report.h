// What the operator is told of damage.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "wire/base/types.h"

namespace cluster::replica {

class Partition;

// The suspect mark and the offsets are in the partition's log.
struct ReplicaReport {
  std::shared_ptr<Partition> partition;
  std::optional<wire::Offset> damaged_batch = {};  // the first that is not overwritten yet
  std::vector<wire::NodeId> awaited = {};          // by a replica that is elected after a crash
  int64_t lacking_bytes = 0;                       // of disk space, for the copy of a suspect log
  bool refuses_truncation = false;
};

// Since the start of the broker.
struct RepairCounts {
  uint64_t damaged_batches = 0;
  uint64_t overwritten_batches = 0;
  uint64_t suspect_replicas = 0;
  uint64_t copied_replicas = 0;
  uint64_t accepted_losses = 0;
  uint64_t refused_truncations = 0;
};

}  // namespace cluster::replica
