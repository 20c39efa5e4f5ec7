#include "cluster/groups/consumer/consumer_records.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "wire/coordinator/consumer_group_current_member_assignment.h"
#include "wire/coordinator/consumer_group_metadata.h"
#include "wire/coordinator/consumer_group_partition_metadata.h"
#include "wire/coordinator/consumer_group_target_assignment_member.h"
#include "wire/coordinator/consumer_group_target_assignment_metadata.h"

namespace cluster::groups::consumer {
namespace {

using CurrentValue = wire::ConsumerGroupCurrentMemberAssignmentValue;
using TargetValue = wire::ConsumerGroupTargetAssignmentMemberValue;
using RegexValue = wire::ConsumerGroupRegularExpressionValue;
using RecordedTopics = std::vector<CurrentValue::TopicPartitions>;

RecordedTopics recorded(const OwnedPartitions& owned) {
  RecordedTopics topics;
  owned.partitions.append_to(topics);
  const int32_t* next = owned.epochs.data();
  for (auto& topic : topics) {
    topic.assignment_epochs.emplace(next, next + topic.partitions.size());
    next += topic.partitions.size();
  }
  return topics;
}

// Records of Apache Kafka before 4.3 have no epochs of partitions: the member's stands in.
OwnedPartitions restored(const RecordedTopics& topics, int32_t member_epoch) {
  auto owned = OwnedPartitions::since(std::max(member_epoch, 0), PartitionSet::from_topics(topics));
  for (const auto& topic : topics) {
    const auto& epochs = topic.assignment_epochs;
    if (!epochs || epochs->size() != topic.partitions.size()) continue;
    for (size_t i = 0; i < epochs->size(); ++i) {
      owned.epochs[owned.partitions.index_of({topic.topic_id, topic.partitions[i]})] = (*epochs)[i];
    }
  }
  return owned;
}

CurrentAssignment restored(const CurrentValue& value) {
  const auto state = static_cast<MemberState>(value.state);
  const bool is_known =
      state >= MemberState::kStable && state <= MemberState::kUnreleasedPartitions;
  return {value.member_epoch, value.previous_member_epoch, is_known ? state : MemberState::kUnknown,
          restored(value.assigned_partitions, value.member_epoch),
          restored(value.partitions_pending_revocation, value.member_epoch)};
}

}  // namespace

void add_epoch_record(Records& records, const ConsumerGroup& group) {
  add_record(records, group.group_id(),
             wire::ConsumerGroupMetadataValue{group.epoch, group.metadata_hash});
}

void add_assignment_epoch_record(Records& records, const ConsumerGroup& group) {
  add_record(records, group.group_id(),
             wire::ConsumerGroupTargetAssignmentMetadataValue{group.assignment_epoch,
                                                              group.assignment_timestamp_ms});
}

void add_metadata_record(Records& records, const ConsumerGroup& group, const Member& member) {
  add_record(records, group.group_id(), member.id, *member.metadata);
}

void add_target_record(Records& records, const ConsumerGroup& group, const Member& member) {
  TargetValue value;
  member.target.append_to(value.topic_partitions);
  add_record(records, group.group_id(), member.id, value);
}

void add_current_record(Records& records, const ConsumerGroup& group, const Member& member) {
  const CurrentAssignment& current = member.current;
  add_record(records, group.group_id(), member.id,
             CurrentValue{current.epoch, current.previous_epoch, static_cast<int8_t>(current.state),
                          recorded(current.assigned), recorded(current.revoking)});
}

void add_member_tombstones(Records& records, const ConsumerGroup& group,
                           std::string_view member_id) {
  add_tombstone<CurrentValue>(records, group.group_id(), member_id);
  add_tombstone<TargetValue>(records, group.group_id(), member_id);
  add_tombstone<MemberMetadata>(records, group.group_id(), member_id);
}

std::unique_ptr<ConsumerGroup> restore_group(const GroupRows& rows) {
  auto group = std::make_unique<ConsumerGroup>(std::string(rows.group_id()));
  if (wire::ConsumerGroupMetadataValue value; rows.read(value)) {
    group->epoch = value.epoch;
    group->metadata_hash = value.metadata_hash;
  }
  if (wire::ConsumerGroupTargetAssignmentMetadataValue value; rows.read(value)) {
    group->assignment_epoch = value.assignment_epoch;
    group->assignment_timestamp_ms = value.assignment_timestamp;
  }
  wire::ConsumerGroupPartitionMetadataValue topics;
  group->has_partition_metadata_record = rows.read(topics);

  rows.for_each<MemberMetadata>([&](const std::string& id, MemberMetadata& value) {
    sort_topic_names(value.subscribed_topic_names);
    // A record without the tag reads as a classic member without protocols.
    auto& classic = value.classic_member_metadata;
    if (classic && classic->supported_protocols.empty()) classic.reset();
    group->set_metadata(group->add_member(id),
                        std::make_shared<const MemberMetadata>(std::move(value)));
  });
  rows.for_each<CurrentValue>([&](const std::string& id, const CurrentValue& value) {
    group->set_current(group->add_member(id), restored(value));
  });
  rows.for_each<TargetValue>([&](const std::string& id, const TargetValue& value) {
    if (const Member* member = group->member(id)) {
      group->set_target(*member, PartitionSet::from_topics(value.topic_partitions));
    }
  });
  rows.for_each<RegexValue>([&](const std::string& pattern, RegexValue& value) {
    sort_topic_names(value.topics);
    group->resolve_regex(pattern, std::move(value));
  });
  return group;
}

}  // namespace cluster::groups::consumer
