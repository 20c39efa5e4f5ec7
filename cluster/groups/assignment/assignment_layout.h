// An AssignmentSpec in dense numbers, so that the assignors need arrays only.
//
// A slot is a partition's position among all assignable partitions of subscribed topics, in the
// order of a PartitionSet. A pool is a set of topics that have the same subscribers.
#pragma once

#include <cstdint>
#include <vector>

#include "cluster/groups/assignment/assignors.h"
#include "cluster/groups/assignment/partition_set.h"

namespace cluster::groups::assignment {

using Indexes = std::vector<uint32_t>;

struct Layout {
  explicit Layout(const AssignmentSpec& spec);

  uint32_t slot_count() const { return static_cast<uint32_t>(partitions.size()); }
  // The first slot after the topic of `slot`.
  uint32_t topic_end(uint32_t slot) const;
  // Turns each member's slots, in any order, into its partitions.
  TargetAssignment to_assignment(const std::vector<Indexes>& slots) const;

  std::vector<TopicIdPartition> partitions;  // by slot
  Indexes pool_of;                           // by slot
  std::vector<Indexes> subscribers;          // by pool: members, ascending
  std::vector<Indexes> previous;             // by member: the slots that it may keep, ascending
};

// 0, 1, ... up to the number of keys, ordered by their keys. Equal keys keep their order.
Indexes order_by(const Indexes& keys);

}  // namespace cluster::groups::assignment
