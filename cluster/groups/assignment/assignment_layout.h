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
  // Turns each member's slots, in any order, into its partitions.
  TargetAssignment to_assignment(const std::vector<Indexes>& slots) const;

  std::vector<TopicIdPartition> partitions;  // by slot
  Indexes pool_of;                           // by slot
  Indexes topic_end;                         // by slot: the first slot of the next topic
  std::vector<Indexes> subscribers;          // by pool: members, ascending
  std::vector<Indexes> previous;             // by member: the slots that it may keep, ascending

 private:
  // slot_count() if there is none. `topic_start` is a hint, which it updates for the next call.
  uint32_t find_slot(const TopicIdPartition& partition, uint32_t& topic_start) const;
};

// 0, 1, ... up to the number of keys, ordered by their keys. Equal keys keep their order.
Indexes order_by(const Indexes& keys);

}  // namespace cluster::groups::assignment
