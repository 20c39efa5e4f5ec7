// A set of partitions by topic id: a member's assignment, its target, or what it must revoke.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include "wire/base/uuid.h"

namespace cluster::groups {

struct TopicIdPartition {
  wire::Uuid topic_id;
  int32_t partition = 0;

  auto operator<=>(const TopicIdPartition&) const = default;
};

// A sorted array. Operations on two sets take linear time.
class PartitionSet {
 public:
  PartitionSet() = default;
  // Takes any order, and duplicates.
  explicit PartitionSet(std::vector<TopicIdPartition> partitions);

  // From and to the arrays of requests and records, whose entries have topic_id and partitions.
  template <typename Topic>
  static PartitionSet from_topics(const std::vector<Topic>& topics) {
    std::vector<TopicIdPartition> all;
    for (const Topic& topic : topics) {
      for (const int32_t partition : topic.partitions) all.push_back({topic.topic_id, partition});
    }
    return PartitionSet(std::move(all));
  }
  template <typename Topic>
  void append_to(std::vector<Topic>& topics) const {
    for (size_t next = 0; next < size();) {
      Topic& topic = topics.emplace_back();
      topic.topic_id = sorted_[next].topic_id;
      topic.partitions = partitions_of(topic.topic_id);
      next += topic.partitions.size();
    }
  }

  bool empty() const { return sorted_.empty(); }
  size_t size() const { return sorted_.size(); }
  // By topic id, then by partition.
  const TopicIdPartition* begin() const { return sorted_.data(); }
  const TopicIdPartition* end() const { return sorted_.data() + sorted_.size(); }
  const TopicIdPartition& operator[](size_t index) const { return sorted_[index]; }

  // The position of the partition, or size(). For arrays that hold a value for each partition.
  size_t index_of(const TopicIdPartition& partition) const;
  bool contains(const TopicIdPartition& partition) const { return index_of(partition) != size(); }
  bool contains_all(const PartitionSet& other) const;
  bool intersects(const PartitionSet& other) const;
  // Both are ascending.
  std::vector<wire::Uuid> topic_ids() const;
  std::vector<int32_t> partitions_of(const wire::Uuid& topic_id) const;

  // Takes constant time if the partition is greater than all others, else linear time.
  void insert(const TopicIdPartition& partition);
  void erase_topic(const wire::Uuid& topic_id);

  // Union, intersection and difference.
  PartitionSet operator|(const PartitionSet& other) const;
  PartitionSet operator&(const PartitionSet& other) const;
  PartitionSet operator-(const PartitionSet& other) const;
  bool operator==(const PartitionSet& other) const;

 private:
  const TopicIdPartition* lower_bound(const TopicIdPartition& partition) const;

  std::vector<TopicIdPartition> sorted_;
};

}  // namespace cluster::groups
