// ConsumerGroupDescribe.

#include <string>
#include <utility>

#include "cluster/groups/consumer/consumer_protocol.h"
#include "cluster/groups/member_status.h"

namespace cluster::groups::consumer {
namespace {

using DescribeResponse = wire::ConsumerGroupDescribeResponse;

constexpr int8_t kClassicMemberType = 0;
constexpr int8_t kConsumerMemberType = 1;

// Deleted topics are left out.
DescribeResponse::Assignment described_assignment(const PartitionSet& partitions,
                                                  const metadata::MetadataImage& image) {
  DescribeResponse::Assignment assignment;
  for (const wire::Uuid& id : partitions.topic_ids()) {
    if (const metadata::TopicPtr topic = image.topic(id)) {
      assignment.topic_partitions.push_back({id, topic->name, partitions.partitions_of(id)});
    }
  }
  return assignment;
}

DescribeResponse::Member described_member(const Member& member,
                                          const metadata::MetadataImage& image) {
  const MemberMetadata& metadata = *member.metadata;
  DescribeResponse::Member described;
  described.member_id = member.id;
  described.instance_id = metadata.instance_id;
  described.rack_id = metadata.rack_id;
  described.member_epoch = member.current.epoch;
  described.client_id = metadata.client_id;
  described.client_host = metadata.client_host;
  described.subscribed_topic_names = metadata.subscribed_topic_names;
  described.subscribed_topic_regex = metadata.subscribed_topic_regex;
  described.assignment = described_assignment(member.current.held(), image);
  described.target_assignment = described_assignment(member.target, image);
  described.member_type = member.is_classic() ? kClassicMemberType : kConsumerMemberType;
  return described;
}

}  // namespace

DescribeResponse::DescribedGroup ConsumerProtocol::describe(const std::string& group_id) {
  DescribeResponse::DescribedGroup described;
  bool is_consumer_group = false;
  const bool exists = parts_.groups.view(group_id, [&](const Group& any) {
    const auto* group = group_as<ConsumerGroup>(&any);
    if (group == nullptr) return;
    is_consumer_group = true;
    described.group_state = group->state_name();
    described.group_epoch = group->epoch;
    described.assignment_epoch = group->assignment_epoch;
    described.assignor_name = group->preferred_assignor(parts_.options.consumer_assignors);
    for (const auto& [id, member] : group->members()) {
      described.members.push_back(described_member(member, parts_.metadata.image()));
    }
  });
  // A read of the rows may have failed.
  if (const auto error = parts_.runtime.read_availability(); error != wire::ErrorCode::kNone) {
    described = {};
    described.error_code = error;
  } else if (!is_consumer_group) {
    described.error_code = wire::ErrorCode::kGroupIdNotFound;
    described.error_message =
        "Group " + group_id + (exists ? " is not a consumer group." : " not found.");
  }
  described.group_id = group_id;
  return described;
}

std::vector<MemberStatus> ConsumerProtocol::member_statuses(const Group& group) const {
  std::vector<MemberStatus> statuses;
  for (const auto& [id, member] : static_cast<const ConsumerGroup&>(group).members()) {
    MemberStatus& status = statuses.emplace_back(status_of(group, id));
    status.client_id = member.metadata->client_id;
    status.client_host = member.metadata->client_host;
    status.is_static = member.metadata->instance_id.has_value();
    status.rebalance.timeout_ms = member.metadata->rebalance_timeout_ms;
    if (!member.is_classic()) continue;
    status.heartbeat_interval_ms = 0;
    status.session.timeout_ms = member.metadata->classic_member_metadata->session_timeout_ms;
  }
  return statuses;
}

}  // namespace cluster::groups::consumer
