// Deletes all records of the partitions that this broker leads, also of compacted ones.
//
// Topics keep their ids and offsets go on, so running clients notice nothing.  On the partitions' shard.
#pragma once

#include <memory>
#include <vector>

#include "cmd/broker/api/services.h"
#include "storage/topic_partition.h"
#include "wire/base/result.h"

namespace console {

class TopicEmptying {
 public:
  // Fails if a partition has no leader: its records would come back.  REQUIRES: services outlives it.
  static wire::Result<TopicEmptying> begin(const api::Services& services,
                                           wire::DurationMs timeout_ms);

  // To be called until it is true: all replicas in sync have deleted the records.
  wire::Result<bool> advance();

 private:
  struct Left {
    storage::TopicPartition name;
    wire::Offset end_offset = wire::kNoOffset;  // when this broker first led it
  };
  struct Deletions {
    size_t pending = 0;
    wire::Status status;
  };

  TopicEmptying(const api::Services& services, wire::DurationMs timeout_ms)
      : services_(&services), timeout_ms_(timeout_ms) {}
  // False if it is too early.
  bool try_deleting(Left& left);

  const api::Services* services_;
  wire::DurationMs timeout_ms_;
  std::vector<Left> left_;
  std::shared_ptr<Deletions> deletions_ = std::make_shared<Deletions>();
};

}  // namespace console
