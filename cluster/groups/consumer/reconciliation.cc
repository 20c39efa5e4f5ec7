#include "cluster/groups/consumer/reconciliation.h"

#include <utility>

namespace cluster::groups::consumer {
namespace {

// A member that does not report its partitions may own any.
bool may_own_any(const PartitionSet* owned, const PartitionSet& partitions) {
  return owned == nullptr || owned->intersects(partitions);
}

// REQUIRES: `current` holds all of `partitions`.
OwnedPartitions with_their_epochs(PartitionSet partitions, const CurrentAssignment& current) {
  OwnedPartitions owned = {std::move(partitions), {}};
  for (const TopicIdPartition& each : owned.partitions) {
    owned.epochs.push_back(current.assigned.epoch_of(each, current.revoking.epoch_of(each, 0)));
  }
  return owned;
}

CurrentAssignment revocation(const CurrentAssignment& current, PartitionSet kept,
                             PartitionSet revoking) {
  return {current.epoch, current.epoch, MemberState::kUnrevokedPartitions,
          with_their_epochs(std::move(kept), current),
          with_their_epochs(std::move(revoking), current)};
}

CurrentAssignment shrink_to(const CurrentAssignment& current, PartitionSet kept,
                            const PartitionSet* owned) {
  if (kept == current.assigned.partitions) return current;
  PartitionSet revoking = current.held() - kept;
  if (may_own_any(owned, revoking)) {
    return revocation(current, std::move(kept), std::move(revoking));
  }
  return {current.epoch, current.epoch, current.state, with_their_epochs(std::move(kept), current),
          current.revoking};
}

CurrentAssignment approach(const ConsumerGroup& group, const CurrentAssignment& current,
                           const PartitionSet& target, const PartitionSet* owned) {
  PartitionSet revoking = current.assigned.partitions - target;
  if (!revoking.empty() && may_own_any(owned, revoking)) {
    return revocation(current, current.assigned.partitions & target, std::move(revoking));
  }
  CurrentAssignment next = {group.assignment_epoch, current.epoch, MemberState::kStable, {}, {}};
  for (const TopicIdPartition& each : target) {
    if (group.is_held(each) && !current.assigned.partitions.contains(each) &&
        !current.revoking.partitions.contains(each)) {
      next.state = MemberState::kUnreleasedPartitions;
      continue;
    }
    next.assigned.partitions.insert(each);
    next.assigned.epochs.push_back(current.assigned.epoch_of(each, next.epoch));
  }
  return next;
}

}  // namespace

PartitionSet subscribed_part(const PartitionSet& partitions, const ConsumerGroup& group,
                             const Member& member, const metadata::TopicsImage& topics) {
  PartitionSet kept;
  const wire::Uuid* topic_id = nullptr;
  bool is_subscribed = false;
  for (const TopicIdPartition& each : partitions) {
    if (topic_id == nullptr || *topic_id != each.topic_id) {
      topic_id = &each.topic_id;
      const metadata::TopicPtr topic = topics.find(each.topic_id);
      is_subscribed = topic != nullptr && group.subscribes(member, topic->name);
    }
    if (is_subscribed) kept.insert(each);
  }
  return kept;
}

CurrentAssignment next_assignment(const ConsumerGroup& group, const Member& member,
                                  const metadata::TopicsImage& topics, const PartitionSet* owned,
                                  bool has_new_subscription) {
  const CurrentAssignment& current = member.current;
  const bool stays = current.state == MemberState::kUnrevokedPartitions
                         ? may_own_any(owned, current.revoking.partitions)
                         : member.is_reconciled_to(group.assignment_epoch);
  if (!stays) {
    return approach(group, current, subscribed_part(member.target, group, member, topics), owned);
  }
  if (!has_new_subscription) return current;
  return shrink_to(current, subscribed_part(current.assigned.partitions, group, member, topics),
                   owned);
}

}  // namespace cluster::groups::consumer
