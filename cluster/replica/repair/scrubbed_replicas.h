// What the scrub needs of a broker's replicas.
#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "storage/topic_partition.h"
#include "wire/base/types.h"

namespace storage {
class Log;
}

namespace cluster::replica {

class ReplicaSet;

class ScrubbedReplicas {
 public:
  virtual ~ScrubbedReplicas() = default;

  // Of the replicas that are in service.  The pointers are valid for this turn.
  virtual std::vector<const storage::Log*> logs() const = 0;
  virtual storage::Log* find_log(const storage::TopicPartition& name) const = 0;

  // REQUIRES of the following: find_log(name).
  // While the partition repairs one finding, it ignores others.
  virtual bool is_repairing(const storage::TopicPartition& name) const = 0;
  // The first batch that no repair has mended yet.  The partition tries again by itself.
  virtual std::optional<wire::Offset> first_unmended(const storage::TopicPartition& name) const = 0;
  virtual void on_damage(const storage::TopicPartition& name, wire::Offset offset) = 0;
  virtual void on_lost_segment(const storage::TopicPartition& name, wire::Offset offset) = 0;
};

// REQUIRES: `replicas` outlives the result.
std::unique_ptr<ScrubbedReplicas> scrubbed_replicas(ReplicaSet& replicas);

}  // namespace cluster::replica
