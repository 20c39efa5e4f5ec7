// The functions of groups.h that tell share and streams groups from the others.
#include <utility>

#include "cmd/client/admin/groups.h"
#include "cmd/client/response_error.h"
#include "wire/api/alter_share_group_offsets.h"
#include "wire/api/describe_share_group_offsets.h"
#include "wire/api/share_group_describe.h"
#include "wire/api/streams_group_describe.h"

namespace client {
namespace {

using ShareGroup = wire::ShareGroupDescribeResponse::DescribedGroup;
using StreamsGroup = wire::StreamsGroupDescribeResponse::DescribedGroup;

// The result for the one group of a request.
template <typename Response, typename Request>
wire::Result<Response> ask_about_group(Client& client, const std::string& id,
                                       const Request& request) {
  auto response = client.call_coordinator<Response>(
      id, Client::CoordinatorType::kGroup, request, [](const Response& answer) {
        return answer.groups.empty() ? wire::ErrorCode::kNone : answer.groups.front().error_code;
      });
  if (!response.ok()) return response;
  if (response->groups.empty())
    return wire::Error{wire::ErrorCode::kUnknownServerError, "the response has no group"};
  const auto& group = response->groups.front();
  if (group.error_code == wire::ErrorCode::kNone) return response;
  return error_in(group);
}

void add_assignment(const ShareGroup&, const wire::ShareGroupDescribeResponse::Member& member,
                    GroupMember& to) {
  to.subscription = member.subscribed_topic_names;
  for (const auto& topic : member.assignment.topic_partitions) {
    for (const int32_t index : topic.partitions) to.assignment.push_back({topic.topic_name, index});
  }
}

void add_assignment(const StreamsGroup& group,
                    const wire::StreamsGroupDescribeResponse::Member& member, GroupMember& to) {
  if (!group.topology || !group.topology->subtopologies) return;
  for (const auto& subtopology : *group.topology->subtopologies) {
    for (const std::string& topic : subtopology.source_topics) to.subscription.push_back(topic);
  }
  for (const auto& tasks : member.assignment.active_tasks) {
    for (const auto& subtopology : *group.topology->subtopologies) {
      if (subtopology.subtopology_id != tasks.subtopology_id) continue;
      for (const int32_t index : tasks.partitions) {
        for (const std::string& topic : subtopology.source_topics)
          to.assignment.push_back({topic, index});
        for (const auto& topic : subtopology.repartition_source_topics)
          to.assignment.push_back({topic.name, index});
      }
    }
  }
}

template <typename Response, typename Request>
wire::Result<GroupDescription> describe_as(Client& client, const std::string& id, const char* type,
                                           const char* assignor) {
  Request request;
  request.group_ids.push_back(id);
  const auto response = ask_about_group<Response>(client, id, request);
  if (!response.ok()) return response.error();
  const auto coordinator = client.find_coordinator(id, Client::CoordinatorType::kGroup);
  if (!coordinator.ok()) return coordinator.error();
  const auto& group = response->groups.front();
  GroupDescription description;
  description.id = id;
  description.type = type;
  description.state = group.group_state;
  description.assignor = assignor;
  description.coordinator = *coordinator;
  for (const auto& member : group.members) {
    GroupMember& added = description.members.emplace_back();
    added.id = member.member_id;
    added.client_id = member.client_id;
    added.host = member.client_host;
    add_assignment(group, member, added);
  }
  return description;
}

bool is_of_another_type(const wire::Result<GroupDescription>& group) {
  return !group.ok() && (group.error().code == wire::ErrorCode::kGroupIdNotFound ||
                         group.error().code == wire::ErrorCode::kUnsupportedVersion);
}

}  // namespace

wire::Result<GroupDescription> describe_group(Client& client, const std::string& id) {
  auto consumers = describe_consumer_group(client, id);
  if (!is_of_another_type(consumers)) return consumers;
  // Kafka has one assignor for each of these types.
  auto streams = describe_as<wire::StreamsGroupDescribeResponse, wire::StreamsGroupDescribeRequest>(
      client, id, "streams", "sticky");
  if (!is_of_another_type(streams)) return streams;
  auto share = describe_as<wire::ShareGroupDescribeResponse, wire::ShareGroupDescribeRequest>(
      client, id, "share", "simple");
  if (!is_of_another_type(share)) return share;
  return consumers;
}

wire::Result<GroupDescription> or_new_group(wire::Result<GroupDescription> described,
                                            const std::string& id) {
  if (described.ok() || described.error().code != wire::ErrorCode::kGroupIdNotFound)
    return described;
  GroupDescription group;
  group.id = id;
  group.state = "Empty";
  return group;
}

wire::Result<CommittedOffsets> offsets_of(Client& client, const GroupDescription& group) {
  if (!group.is_share()) return committed_offsets(client, group.id);
  wire::DescribeShareGroupOffsetsRequest request;
  request.groups.push_back({group.id, std::nullopt});
  const auto response =
      ask_about_group<wire::DescribeShareGroupOffsetsResponse>(client, group.id, request);
  if (!response.ok()) return response.error();
  CommittedOffsets offsets;
  for (const auto& topic : response->groups.front().topics) {
    for (const auto& partition : topic.partitions) {
      const TopicPartition name{topic.topic_name, partition.partition_index};
      if (partition.error_code != wire::ErrorCode::kNone)
        return wire::Error{partition.error_code,
                           name.to_string() + ": " + describe(partition.error_code)};
      if (partition.start_offset < 0) continue;
      offsets[name].offset = partition.start_offset;
      offsets[name].lag = partition.lag;
    }
  }
  return offsets;
}

wire::Result<std::map<TopicPartition, wire::ErrorCode>> set_offsets(
    Client& client, const GroupDescription& group,
    const std::map<TopicPartition, wire::Offset>& offsets) {
  if (!group.is_share()) return commit_offsets(client, group.id, offsets);
  wire::AlterShareGroupOffsetsRequest request;
  request.group_id = group.id;
  for (const auto& [partition, offset] : offsets) {
    if (request.topics.empty() || request.topics.back().topic_name != partition.topic)
      request.topics.emplace_back().topic_name = partition.topic;
    request.topics.back().partitions.push_back({partition.partition, offset});
  }
  const auto response = checked(client.call_coordinator<wire::AlterShareGroupOffsetsResponse>(
      group.id, Client::CoordinatorType::kGroup, request,
      [](const auto& answer) { return answer.error_code; }));
  if (!response.ok()) return response.error();
  std::map<TopicPartition, wire::ErrorCode> results;
  for (const auto& topic : response->responses) {
    for (const auto& partition : topic.partitions)
      results[{topic.topic_name, partition.partition_index}] = partition.error_code;
  }
  return results;
}

}  // namespace client
