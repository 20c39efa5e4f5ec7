#include "cluster/groups/assignment/partition_set.h"

#include <algorithm>
#include <iterator>
#include <limits>

namespace cluster::groups {

PartitionSet::PartitionSet(std::vector<TopicIdPartition> partitions)
    : sorted_(std::move(partitions)) {
  size_t ordered = 1;
  while (ordered < size() && sorted_[ordered - 1] < sorted_[ordered]) ++ordered;
  if (ordered >= size()) return;
  std::sort(sorted_.begin(), sorted_.end());
  sorted_.erase(std::unique(sorted_.begin(), sorted_.end()), sorted_.end());
}

const TopicIdPartition* PartitionSet::lower_bound(const TopicIdPartition& partition) const {
  return std::lower_bound(begin(), end(), partition);
}

size_t PartitionSet::index_of(const TopicIdPartition& partition) const {
  const TopicIdPartition* found = lower_bound(partition);
  return found != end() && *found == partition ? static_cast<size_t>(found - begin()) : size();
}

bool PartitionSet::contains_all(const PartitionSet& other) const {
  return std::includes(begin(), end(), other.begin(), other.end());
}

bool PartitionSet::intersects(const PartitionSet& other) const {
  return !(*this & other).empty();
}

std::vector<wire::Uuid> PartitionSet::topic_ids() const {
  std::vector<wire::Uuid> ids;
  for (const TopicIdPartition& each : sorted_) {
    if (ids.empty() || ids.back() != each.topic_id) ids.push_back(each.topic_id);
  }
  return ids;
}

std::vector<int32_t> PartitionSet::partitions_of(const wire::Uuid& topic_id) const {
  std::vector<int32_t> partitions;
  const TopicIdPartition* each = lower_bound({topic_id, std::numeric_limits<int32_t>::min()});
  for (; each != end() && each->topic_id == topic_id; ++each) partitions.push_back(each->partition);
  return partitions;
}

void PartitionSet::insert(const TopicIdPartition& partition) {
  if (empty() || sorted_.back() < partition) return sorted_.push_back(partition);
  const TopicIdPartition* place = lower_bound(partition);
  if (*place != partition) sorted_.insert(sorted_.begin() + (place - begin()), partition);
}

void PartitionSet::erase_topic(const wire::Uuid& topic_id) {
  const TopicIdPartition* first = lower_bound({topic_id, std::numeric_limits<int32_t>::min()});
  const TopicIdPartition* last = first;
  while (last != end() && last->topic_id == topic_id) ++last;
  sorted_.erase(sorted_.begin() + (first - begin()), sorted_.begin() + (last - begin()));
}

PartitionSet PartitionSet::operator|(const PartitionSet& other) const {
  PartitionSet result;
  std::set_union(begin(), end(), other.begin(), other.end(), std::back_inserter(result.sorted_));
  return result;
}

PartitionSet PartitionSet::operator&(const PartitionSet& other) const {
  PartitionSet result;
  std::set_intersection(begin(), end(), other.begin(), other.end(),
                        std::back_inserter(result.sorted_));
  return result;
}

PartitionSet PartitionSet::operator-(const PartitionSet& other) const {
  PartitionSet result;
  std::set_difference(begin(), end(), other.begin(), other.end(),
                      std::back_inserter(result.sorted_));
  return result;
}

bool PartitionSet::operator==(const PartitionSet& other) const {
  return sorted_ == other.sorted_;
}

}  // namespace cluster::groups
