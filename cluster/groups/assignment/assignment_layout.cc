#include "cluster/groups/assignment/assignment_layout.h"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "wire/base/check.h"

namespace cluster::groups::assignment {
namespace {

// The pool of the topics that nobody subscribes to.
constexpr uint32_t kNoPool = 0;

// Returns the pool of each topic. Each subscription splits the pools that it covers in part.
Indexes find_pools(const AssignmentSpec& spec) {
  Indexes used(spec.subscriptions.size());
  for (const AssignmentSpec::Member& member : spec.members) {
    CHECK(member.subscription < used.size());
    used[member.subscription] = 1;
  }
  Indexes pool_of(spec.topics.size(), kNoPool);
  // By pool: its number of topics, how many of them the subscription covers, and where those go.
  // kNoPool counts one more, so that no subscription covers it.
  Indexes size(spec.topics.size() + 1), covered(size.size()), successor(size.size());
  size[kNoPool] = static_cast<uint32_t>(size.size());
  uint32_t pool_count = 1;
  for (size_t index = 0; index < used.size(); ++index) {
    if (!used[index]) continue;
    for (const uint32_t topic : spec.subscriptions[index]) {
      CHECK(topic < pool_of.size());
      ++covered[pool_of[topic]];
    }
    for (const uint32_t topic : spec.subscriptions[index]) {
      const uint32_t pool = pool_of[topic];
      if (const uint32_t count = std::exchange(covered[pool], 0); count > 0) {
        successor[pool] = count == size[pool] ? pool : pool_count++;
        size[pool] -= count;
        size[successor[pool]] += count;
      }
      pool_of[topic] = successor[pool];
    }
  }
  return pool_of;
}

}  // namespace

Layout::Layout(const AssignmentSpec& spec)
    : subscribers(spec.topics.size() + 1), previous(spec.members.size()) {
  const Indexes pool_of_topic = find_pools(spec);

  // The number is the topic's index here, to share the sort of PartitionSet.
  std::vector<TopicIdPartition> topics;
  for (size_t topic = 0; topic < spec.topics.size(); ++topic) {
    if (pool_of_topic[topic] == kNoPool) continue;
    topics.push_back({spec.topics[topic].id, static_cast<int32_t>(topic)});
  }
  for (const auto& [id, index] : PartitionSet(std::move(topics))) {
    const auto topic = static_cast<size_t>(index);
    for (int32_t partition = 0; partition < spec.topics[topic].partition_count; ++partition) {
      if (spec.assignable && !spec.assignable->contains({id, partition})) continue;
      partitions.push_back({id, partition});
      pool_of.push_back(pool_of_topic[topic]);
    }
    topic_end.resize(slot_count(), slot_count());
  }

  std::vector<Indexes> pools(spec.subscriptions.size());  // by subscription
  Indexes last_subscriber(subscribers.size(), ~0U);       // by pool
  for (uint32_t member = 0; member < spec.members.size(); ++member) {
    const AssignmentSpec::Member& each = spec.members[member];
    Indexes& own = pools[each.subscription];
    if (own.empty()) {
      own.reserve(spec.subscriptions[each.subscription].size());
      for (const uint32_t topic : spec.subscriptions[each.subscription]) {
        const uint32_t pool = pool_of_topic[topic];
        if (std::exchange(last_subscriber[pool], member) != member) own.push_back(pool);
      }
    }
    for (const uint32_t pool : own) {
      subscribers[pool].push_back(member);
      last_subscriber[pool] = member;
    }
    if (!each.previous) continue;
    previous[member].reserve(each.previous->size());
    uint32_t topic_start = 0;
    for (const TopicIdPartition& partition : *each.previous) {
      const uint32_t slot = find_slot(partition, topic_start);
      if (slot < slot_count() && last_subscriber[pool_of[slot]] == member) {
        previous[member].push_back(slot);
      }
    }
  }
}

uint32_t Layout::find_slot(const TopicIdPartition& partition, uint32_t& topic_start) const {
  // A member of a share group has partitions of most topics, so its next topic is near.
  constexpr int kNearTopics = 8;
  for (int i = 0; i < kNearTopics && topic_start < slot_count(); ++i) {
    if (partitions[topic_start].topic_id == partition.topic_id) {
      const uint32_t slot = topic_start + static_cast<uint32_t>(partition.partition);
      if (slot < slot_count() && partitions[slot] == partition) return slot;
      break;
    }
    topic_start = topic_end[topic_start];
  }
  const TopicIdPartition* const first = partitions.data();
  const auto slot =
      static_cast<uint32_t>(std::lower_bound(first, first + slot_count(), partition) - first);
  if (slot == slot_count() || first[slot] != partition) return slot_count();
  topic_start = slot - std::min(slot, static_cast<uint32_t>(partition.partition));
  return slot;
}

TargetAssignment Layout::to_assignment(const std::vector<Indexes>& slots) const {
  TargetAssignment result(slots.size());
  for (size_t member = 0; member < slots.size(); ++member) {
    std::vector<TopicIdPartition> assigned;
    assigned.reserve(slots[member].size());
    for (const uint32_t slot : slots[member]) assigned.push_back(partitions[slot]);
    result[member] = PartitionSet(std::move(assigned));
  }
  return result;
}

Indexes order_by(const Indexes& keys) {
  Indexes start;
  for (const uint32_t key : keys) {
    if (key + 2 > start.size()) start.resize(key + 2);
    ++start[key + 1];
  }
  for (size_t key = 1; key < start.size(); ++key) start[key] += start[key - 1];
  Indexes order(keys.size());
  for (uint32_t index = 0; index < keys.size(); ++index) order[start[keys[index]]++] = index;
  return order;
}

}  // namespace cluster::groups::assignment
