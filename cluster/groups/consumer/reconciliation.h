// Moves one member towards its target assignment (KIP-848).  No partition ever has two owners.
//
//   kStable               a new target takes partitions away -> kUnrevokedPartitions, same epoch
//   kUnrevokedPartitions  the member no longer reports them  -> the epoch of the target, and:
//   kUnreleasedPartitions while others still hold partitions of its target, else kStable
#pragma once

#include "cluster/groups/assignment/partition_set.h"
#include "cluster/groups/consumer/consumer_group.h"
#include "cluster/groups/consumer/member.h"
#include "cluster/metadata/topics.h"

namespace cluster::groups::consumer {

// Without the topics that are deleted, or to which the member does not subscribe.
PartitionSet subscribed_part(const PartitionSet& partitions, const ConsumerGroup& group,
                             const Member& member, const metadata::TopicsImage& topics);

// What the member is to have after this heartbeat; the same as before if it must wait.  `owned` is
// what the member reports, or null.  If `has_new_subscription`, it loses the topics that it has
// dropped even before there is a new target.
CurrentAssignment next_assignment(const ConsumerGroup& group, const Member& member,
                                  const metadata::TopicsImage& topics, const PartitionSet* owned,
                                  bool has_new_subscription);

}  // namespace cluster::groups::consumer
