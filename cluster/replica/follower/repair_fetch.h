// One fetch of records that a replica lacks or has damaged, from another replica.
#pragma once

#include "cluster/replica/follower/replica_fetcher.h"

namespace cluster::replica {

struct RepairSource {
  wire::NodeId broker = wire::kNoNode;
  bool is_asked_as_consumer = false;
  wire::Epoch required_epoch = wire::kNoEpoch;  // a log without it gives no records
};

inline bool requires_epoch(const RepairSource& source) {
  return source.required_epoch != wire::kNoEpoch;
}

struct RepairResponse {
  bool has_come = false;
  wire::ErrorCode error = wire::ErrorCode::kNone;
  wire::Bytes records = {};  // empty after any error
  // After damage: the next offset that a follower may have.  Only its leader is told.
  wire::Offset damage_end = wire::kNoOffset;
};

inline bool is_damage(wire::ErrorCode of_read) {
  return of_read == wire::ErrorCode::kKafkaStorageError ||
         of_read == wire::ErrorCode::kCorruptMessage;
}

// From `offset`, or from the log start offset if that is greater.
// REQUIRES: the partition has a log, and leads unless it asks as a consumer.
void fetch_for_repair(const ReplicaFetcher::Ports& ports, const ReplicaFetchOptions& options,
                      const Partition& partition, wire::Offset offset, const RepairSource& source,
                      wire::Callback<void(const RepairResponse&)> done);

}  // namespace cluster::replica
