#include "cluster/groups/share/share_group.h"

#include <algorithm>

#include "cluster/groups/assignment/assignors.h"
#include "wire/coordinator/share_group_current_member_assignment.h"
#include "wire/coordinator/share_group_metadata.h"
#include "wire/coordinator/share_group_state_partition_metadata.h"
#include "wire/coordinator/share_group_target_assignment_member.h"
#include "wire/coordinator/share_group_target_assignment_metadata.h"

namespace cluster::groups::share {
namespace {

using CurrentValue = wire::ShareGroupCurrentMemberAssignmentValue;
using MemberValue = wire::ShareGroupMemberMetadataValue;
using StateValue = wire::ShareGroupStatePartitionMetadataValue;
using TargetValue = wire::ShareGroupTargetAssignmentMemberValue;

void store_partitions(PartitionSet& partitions, const metadata::MetadataImage& image,
                      std::vector<StateValue::TopicPartitionsInfo>& stored) {
  for (const wire::Uuid& id : partitions.topic_ids()) {
    if (const metadata::TopicPtr topic = image.topic(id)) {
      stored.push_back({id, topic->name, partitions.partitions_of(id)});
    } else {
      partitions.erase_topic(id);
    }
  }
}

}  // namespace

void StatePartitions::begin_initializing(const PartitionSet& partitions) {
  initializing = initializing | partitions;
  for (const wire::Uuid& id : partitions.topic_ids()) std::erase(deleting_topics, id);
}

void StatePartitions::begin_deleting(const wire::Uuid& topic_id) {
  initializing.erase_topic(topic_id);
  initialized.erase_topic(topic_id);
  std::erase(deleting_topics, topic_id);
  deleting_topics.push_back(topic_id);
}

ShareGroup::ShareGroup(const GroupRows& rows) : Group(kType, std::string(rows.group_id())) {
  if (wire::ShareGroupMetadataValue value; rows.read(value)) {
    epoch = value.epoch;
    metadata_hash = value.metadata_hash;
  }
  if (wire::ShareGroupTargetAssignmentMetadataValue value; rows.read(value)) {
    assignment_epoch = value.assignment_epoch;
    assignment_timestamp = value.assignment_timestamp;
  }
  if (StateValue value; rows.read(value)) {
    state.initializing = PartitionSet::from_topics(value.initializing_topics);
    state.initialized = PartitionSet::from_topics(value.initialized_topics);
    for (const auto& topic : value.deleting_topics) state.deleting_topics.push_back(topic.topic_id);
  }
  rows.for_each<MemberValue>([this](const std::string& id, MemberValue& value) {
    std::sort(value.subscribed_topic_names.begin(), value.subscribed_topic_names.end());
    members[id].metadata = std::move(value);
  });
  rows.for_each<CurrentValue>([this](const std::string& id, const CurrentValue& value) {
    ShareMember& member = members[id];
    member.epoch = value.member_epoch;
    member.previous_epoch = value.previous_member_epoch;
    member.assigned = PartitionSet::from_topics(value.assigned_partitions);
  });
  rows.for_each<TargetValue>([this](const std::string& id, const TargetValue& value) {
    ShareMember& member = members[id];
    member.target = PartitionSet::from_topics(value.topic_partitions);
    member.has_target = true;
  });
}

std::vector<std::string_view> ShareGroup::subscribed_topics() const {
  std::vector<std::string_view> names;
  const std::vector<std::string>* previous = nullptr;
  for (const auto& [id, member] : members) {
    const std::vector<std::string>& own = member.metadata.subscribed_topic_names;
    if (previous == nullptr || *previous != own) names.insert(names.end(), own.begin(), own.end());
    previous = &own;
  }
  std::sort(names.begin(), names.end());
  names.erase(std::unique(names.begin(), names.end()), names.end());
  return names;
}

bool ShareGroup::assigns_all(const PartitionSet& partitions) const {
  std::vector<TopicIdPartition> assigned;
  for (const auto& [id, member] : members)
    assigned.insert(assigned.end(), member.target.begin(), member.target.end());
  return PartitionSet(std::move(assigned)).contains_all(partitions);
}

void ShareGroup::bump_epoch(int64_t new_metadata_hash, Records& records) {
  metadata_hash = new_metadata_hash;
  settled_version = 0;
  add_record(records, group_id(), wire::ShareGroupMetadataValue{++epoch, metadata_hash});
}

void ShareGroup::remove_member(const std::string& member_id, Records& records) {
  add_tombstone<CurrentValue>(records, group_id(), member_id);
  add_tombstone<TargetValue>(records, group_id(), member_id);
  add_tombstone<MemberValue>(records, group_id(), member_id);
  members.erase(member_id);
}

void ShareGroup::assign(const metadata::MetadataImage& image, wire::TimestampMs now,
                        Records& records) {
  AssignmentSpec spec;
  spec.assignable = &state.initialized;
  std::vector<std::string_view> names;  // of spec.topics
  for (const std::string_view name : subscribed_topics()) {
    const metadata::TopicPtr topic = image.topic(name);
    if (topic == nullptr) continue;
    names.push_back(name);
    spec.topics.push_back({topic->id, static_cast<int32_t>(topic->partitions.size())});
  }
  const std::vector<std::string>* previous = nullptr;
  for (const auto& [id, member] : members) {
    const std::vector<std::string>& own = member.metadata.subscribed_topic_names;
    if (previous == nullptr || *previous != own) {
      std::vector<uint32_t>& subscription = spec.subscriptions.emplace_back();
      for (const std::string& name : own) {
        const auto found = std::lower_bound(names.begin(), names.end(), name);
        if (found != names.end() && *found == name)
          subscription.push_back(static_cast<uint32_t>(found - names.begin()));
      }
    }
    previous = &own;
    spec.members.push_back(
        {id, std::nullopt, static_cast<uint32_t>(spec.subscriptions.size() - 1), &member.target});
  }
  TargetAssignment targets = assign_simple(spec);
  auto next = targets.begin();
  for (auto& [id, member] : members) {
    PartitionSet& target = *next++;
    if (member.has_target && member.target == target) continue;
    member.target = std::move(target);
    member.has_target = true;
    TargetValue value;
    member.target.append_to(value.topic_partitions);
    add_record(records, group_id(), id, value);
  }
  assignment_epoch = epoch;
  assignment_timestamp = now;
  add_record(records, group_id(), wire::ShareGroupTargetAssignmentMetadataValue{epoch, now});
}

bool ShareGroup::reconcile(const std::string& member_id, const metadata::MetadataImage& image,
                           Records& records) {
  ShareMember& member = members[member_id];
  const std::vector<std::string>& names = member.metadata.subscribed_topic_names;
  PartitionSet assigned = member.target;
  for (const wire::Uuid& id : assigned.topic_ids()) {
    const metadata::TopicPtr topic = image.topic(id);
    if (topic == nullptr || !std::binary_search(names.begin(), names.end(), topic->name))
      assigned.erase_topic(id);
  }
  const bool has_changed = assigned != member.assigned;
  if (member.epoch != assignment_epoch) {
    member.previous_epoch = std::exchange(member.epoch, assignment_epoch);
  } else if (!has_changed) {
    return false;
  }
  member.assigned = std::move(assigned);
  CurrentValue value;  // its state is always 0: stable
  value.member_epoch = member.epoch;
  value.previous_member_epoch = member.previous_epoch;
  member.assigned.append_to(value.assigned_partitions);
  add_record(records, group_id(), member_id, value);
  return has_changed;
}

void ShareGroup::store_state(const metadata::MetadataImage& image, Records& records) {
  StateValue value;
  store_partitions(state.initializing, image, value.initializing_topics);
  store_partitions(state.initialized, image, value.initialized_topics);
  for (const wire::Uuid& id : std::exchange(state.deleting_topics, {})) {
    const metadata::TopicPtr topic = image.topic(id);
    if (topic == nullptr) continue;
    state.deleting_topics.push_back(id);
    value.deleting_topics.push_back({id, topic->name});
  }
  settled_version = 0;
  add_record(records, group_id(), value);
}

}  // namespace cluster::groups::share
