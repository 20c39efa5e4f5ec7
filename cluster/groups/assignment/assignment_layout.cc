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

std::vector<Indexes> find_subscribers(const AssignmentSpec& spec, const Indexes& pool_of_topic) {
  std::vector<Indexes> subscribers(spec.topics.size() + 1);
  std::vector<Indexes> pools(spec.subscriptions.size());
  Indexes seen_by(subscribers.size());
  for (uint32_t member = 0; member < spec.members.size(); ++member) {
    const uint32_t subscription = spec.members[member].subscription;
    if (pools[subscription].empty()) {
      for (const uint32_t topic : spec.subscriptions[subscription]) {
        const uint32_t pool = pool_of_topic[topic];
        if (std::exchange(seen_by[pool], member + 1) <= member) pools[subscription].push_back(pool);
      }
    }
    for (const uint32_t pool : pools[subscription]) subscribers[pool].push_back(member);
  }
  return subscribers;
}

}  // namespace

Layout::Layout(const AssignmentSpec& spec) : previous(spec.members.size()) {
  const Indexes pool_of_topic = find_pools(spec);
  subscribers = find_subscribers(spec, pool_of_topic);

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
  }

  // By pool: the position of the first subscriber that is not before `member`.
  Indexes position(subscribers.size());
  const TopicIdPartition* const first = partitions.data();
  for (uint32_t member = 0; member < spec.members.size(); ++member) {
    if (!spec.members[member].previous) continue;
    uint32_t slot = 0;
    for (const TopicIdPartition& partition : *spec.members[member].previous) {
      // The next partition is often near, so the search widens from the last one.
      uint32_t step = 1;
      for (; slot + step < slot_count() && first[slot + step] < partition; step *= 2) slot += step;
      const TopicIdPartition* const last = first + std::min(slot + step, slot_count());
      slot = static_cast<uint32_t>(std::lower_bound(first + slot, last, partition) - first);
      if (slot == slot_count()) break;
      if (first[slot] != partition) continue;
      const Indexes& members = subscribers[pool_of[slot]];
      uint32_t& next = position[pool_of[slot]];
      while (next < members.size() && members[next] < member) ++next;
      if (next < members.size() && members[next] == member) previous[member].push_back(slot);
    }
  }
}

uint32_t Layout::topic_end(uint32_t slot) const {
  uint32_t end = slot;
  while (end < slot_count() && partitions[end].topic_id == partitions[slot].topic_id) ++end;
  return end;
}

TargetAssignment Layout::to_assignment(const std::vector<Indexes>& slots) const {
  TargetAssignment result(slots.size());
  for (size_t member = 0; member < slots.size(); ++member) {
    std::vector<TopicIdPartition> assigned(slots[member].size());
    for (size_t i = 0; i < assigned.size(); ++i) assigned[i] = partitions[slots[member][i]];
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
