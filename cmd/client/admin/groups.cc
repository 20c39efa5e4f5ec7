#include "cmd/client/admin/groups.h"

#include <algorithm>
#include <span>

#include <fmt/core.h>

#include "cmd/client/response_error.h"
#include "cmd/client/wait.h"
#include "wire/api/consumer_group_describe.h"
#include "wire/api/delete_groups.h"
#include "wire/api/describe_groups.h"
#include "wire/api/list_groups.h"
#include "wire/api/offset_commit.h"
#include "wire/api/offset_delete.h"
#include "wire/api/offset_fetch.h"
#include "wire/control/consumer_protocol_assignment.h"
#include "wire/control/consumer_protocol_subscription.h"

namespace client {
namespace {

using DescribedMember = wire::ConsumerGroupDescribeResponse::Member;

std::vector<TopicPartition> partitions_in(
    const wire::ConsumerGroupDescribeResponse::Assignment& assignment) {
  std::vector<TopicPartition> partitions;
  for (const auto& topic : assignment.topic_partitions) {
    for (const int32_t index : topic.partitions) partitions.push_back({topic.topic_name, index});
  }
  return partitions;
}

// What a classic consumer was assigned: a version, then the message.  Empty if it is something else.
std::vector<TopicPartition> decode_assignment(const wire::Bytes& bytes) {
  std::vector<TopicPartition> partitions;
  if (bytes.empty()) return partitions;
  wire::Reader reader(bytes);
  int16_t version = 0;
  reader.read(version);
  wire::ConsumerProtocolAssignment assignment;
  if (!reader.ok() || version < 0) return partitions;
  assignment.decode(reader, std::min(version, wire::ConsumerProtocolAssignment::kMaxVersion));
  if (!reader.ok()) return partitions;
  for (const auto& topic : assignment.assigned_partitions) {
    for (const int32_t index : topic.partitions) partitions.push_back({topic.topic, index});
  }
  return partitions;
}

// Every version begins with the topics.
std::vector<std::string> decode_subscription(const wire::Bytes& bytes) {
  wire::Reader reader(bytes);
  int16_t version = 0;
  reader.read(version);
  wire::ConsumerProtocolSubscription subscription;
  subscription.decode(reader, 0);
  return reader.ok() ? std::move(subscription.topics) : std::vector<std::string>();
}

GroupDescription from_consumer_group(
    const wire::ConsumerGroupDescribeResponse::DescribedGroup& group) {
  GroupDescription description;
  description.id = group.group_id;
  description.state = group.group_state;
  description.type = "consumer";
  description.assignor = group.assignor_name;
  description.epoch = group.group_epoch;
  description.assignment_epoch = group.assignment_epoch;
  for (const DescribedMember& member : group.members) {
    GroupMember& added = description.members.emplace_back();
    added.id = member.member_id;
    added.instance_id = member.instance_id.value_or("");
    added.client_id = member.client_id;
    added.host = member.client_host;
    added.subscription = member.subscribed_topic_names;
    added.assignment = partitions_in(member.assignment);
    added.target_assignment = partitions_in(member.target_assignment);
    added.epoch = member.member_epoch;
    if (member.member_type >= 0) added.is_upgraded = member.member_type == 1;
  }
  return description;
}

GroupDescription from_classic_group(const wire::DescribeGroupsResponse::DescribedGroup& group) {
  GroupDescription description;
  description.id = group.group_id;
  description.state = group.group_state;
  description.type = "classic";
  description.assignor = group.protocol_data;
  for (const auto& member : group.members) {
    GroupMember& added = description.members.emplace_back();
    added.id = member.member_id;
    added.instance_id = member.group_instance_id.value_or("");
    added.client_id = member.client_id;
    added.host = member.client_host;
    if (group.protocol_type == "consumer") {
      added.subscription = decode_subscription(member.member_metadata);
      added.assignment = decode_assignment(member.member_assignment);
    }
  }
  return description;
}

// Of a response about one of them.
template <typename Results>
wire::ErrorCode only_code(const Results& results) {
  return results.empty() ? wire::ErrorCode::kNone : results.front().error_code;
}

template <typename Response, typename Request, typename CodeOf>
wire::Result<Response> ask_coordinator(Client& client, const std::string& group,
                                       const Request& request, const CodeOf& code_of,
                                       int16_t version_max = INT16_MAX) {
  return client.call_coordinator<Response>(group, Client::CoordinatorType::kGroup, request, code_of,
                                           version_max);
}

wire::Result<wire::OffsetFetchResponse> fetch_offsets(Client& client,
                                                      const wire::OffsetFetchRequest& request) {
  return checked(ask_coordinator<wire::OffsetFetchResponse>(
      client, request.group_id, request, [](const auto& answer) { return answer.error_code; }, 7));
}

template <typename Topics>
wire::Result<CommittedOffsets> offsets_in(const Topics& topics) {
  CommittedOffsets offsets;
  for (const auto& topic : topics) {
    for (const auto& partition : topic.partitions) {
      if (partition.error_code != wire::ErrorCode::kNone) return error_in(partition);
      if (partition.committed_offset < 0) continue;
      CommittedOffset& committed = offsets[{topic.name, partition.partition_index}];
      committed.offset = partition.committed_offset;
      if (partition.committed_leader_epoch >= 0) {
        committed.leader_epoch = partition.committed_leader_epoch;
      }
      committed.metadata = partition.metadata.value_or("");
    }
  }
  return offsets;
}

// Asks one broker for several groups at once (KIP-709).  The result lacks each group that has failed,
// and is empty before Kafka 3.0.
std::map<std::string, CommittedOffsets> offsets_at_coordinator(
    Client& client, wire::NodeId id, std::span<const std::string> groups) {
  constexpr int16_t kBatchedVersion = 8;
  std::map<std::string, CommittedOffsets> found;
  const auto broker = client.node(id);
  if (!broker.ok() || !(*broker)->serves(wire::ApiKey::kOffsetFetch, kBatchedVersion)) return found;
  wire::OffsetFetchRequest request;
  for (const std::string& group : groups) {
    request.groups.emplace_back().group_id = group;
    request.groups.back().topics = std::nullopt;
  }
  const auto response = (*broker)->call<wire::OffsetFetchResponse>(request, kBatchedVersion);
  if (!response.ok()) return found;
  for (const auto& group : response->groups) {
    auto offsets = offsets_in(group.topics);
    if (group.error_code == wire::ErrorCode::kNone && offsets.ok())
      found[group.group_id] = *std::move(offsets);
  }
  return found;
}

wire::Result<GroupDescription> describe_classic(Client& client, const std::string& id) {
  wire::DescribeGroupsRequest request;
  request.groups.push_back(id);
  const auto response = ask_coordinator<wire::DescribeGroupsResponse>(
      client, id, request, [](const auto& answer) { return only_code(answer.groups); });
  if (!response.ok()) return response.error();
  for (const auto& group : response->groups) {
    if (group.error_code != wire::ErrorCode::kNone) return error_in(group);
    if (group.group_state == "Dead") {  // before version 6
      return wire::Error{wire::ErrorCode::kGroupIdNotFound, fmt::format("Group {} not found.", id)};
    }
    return from_classic_group(group);
  }
  return wire::Error{wire::ErrorCode::kUnknownServerError, "the answer has no group"};
}

}  // namespace

wire::Result<std::vector<GroupListing>> list_groups(Client& client) {
  const auto responses = client.call_brokers<wire::ListGroupsResponse>(wire::ListGroupsRequest());
  if (!responses.ok()) return responses.error();
  std::vector<GroupListing> groups;
  for (const auto& [broker, response] : *responses) {
    for (const auto& group : response.groups) {
      groups.push_back(
          {group.group_id, group.protocol_type, group.group_state, group.group_type, broker});
    }
  }
  std::sort(groups.begin(), groups.end(), [](const auto& a, const auto& b) { return a.id < b.id; });
  return groups;
}

bool is_consumer_group(const GroupListing& group) {
  return group.protocol_type.empty() || group.protocol_type == "consumer";
}

wire::Result<GroupDescription> describe_consumer_group(Client& client, const std::string& id) {
  wire::ConsumerGroupDescribeRequest request;
  request.group_ids.push_back(id);
  const auto response = ask_coordinator<wire::ConsumerGroupDescribeResponse>(
      client, id, request, [](const auto& answer) { return only_code(answer.groups); });
  if (!response.ok() && response.error().code != wire::ErrorCode::kUnsupportedVersion)
    return response.error();
  const auto* const group =
      response.ok() && !response->groups.empty() ? &response->groups.front() : nullptr;
  const auto code = group != nullptr ? group->error_code : wire::ErrorCode::kUnsupportedVersion;
  // It has members, and they read a topic that this client may not describe.
  if (code == wire::ErrorCode::kTopicAuthorizationFailed)
    return wire::Error{code, describe(code, group->error_message)};
  // A classic group is none of the consumer protocol's: it is asked for the old way.
  auto described =
      code == wire::ErrorCode::kNone ? from_consumer_group(*group) : describe_classic(client, id);
  if (!described.ok() && described.error().code == code && group != nullptr && group->error_message)
    return wire::Error{code, describe(code, group->error_message)};
  if (!described.ok()) return described;
  const auto coordinator = client.find_coordinator(id, Client::CoordinatorType::kGroup);
  if (!coordinator.ok()) return coordinator.error();
  described->coordinator = *coordinator;
  return described;
}

wire::Result<CommittedOffsets> committed_offsets(Client& client, const std::string& group) {
  wire::OffsetFetchRequest request;
  request.group_id = group;
  request.topics = std::nullopt;
  const auto response = fetch_offsets(client, request);
  if (!response.ok()) return response.error();
  return offsets_in(response->topics);
}

wire::Status for_committed_offsets(
    Client& client, const std::vector<GroupListing>& groups,
    absl::FunctionRef<void(const std::string& group, const CommittedOffsets&)> visit) {
  constexpr size_t kGroupsPerRequest = 200;
  std::map<wire::NodeId, std::vector<std::string>> by_coordinator;
  for (const GroupListing& group : groups) by_coordinator[group.coordinator].push_back(group.id);
  for (const auto& [coordinator, all] : by_coordinator) {
    for (size_t first = 0; first < all.size(); first += kGroupsPerRequest) {
      const auto ids =
          std::span(all).subspan(first, std::min(kGroupsPerRequest, all.size() - first));
      const auto batch = offsets_at_coordinator(client, coordinator, ids);
      for (const std::string& id : ids) {
        // The request for one group follows its coordinator, and reports the error.
        if (!batch.contains(id)) client.assume_coordinator(id, coordinator);
        const auto offsets = batch.contains(id) ? batch.at(id) : committed_offsets(client, id);
        if (!offsets.ok()) return offsets.error();
        visit(id, *offsets);
      }
    }
  }
  return {};
}

namespace {

wire::Status check_stable_offsets(Client& client, const std::string& group,
                                  const std::set<TopicPartition>& partitions) {
  wire::OffsetFetchRequest request;
  request.group_id = group;
  request.require_stable = true;
  // By name: a request for all leaves out the partitions whose first commit is still open.
  auto& topics = request.topics.emplace();
  for (const TopicPartition& partition : partitions) {
    if (topics.empty() || topics.back().name != partition.topic)
      topics.emplace_back().name = partition.topic;
    topics.back().partition_indexes.push_back(partition.partition);
  }
  const auto response = fetch_offsets(client, request);
  if (!response.ok()) return response.error();
  for (const auto& topic : response->topics) {
    for (const auto& partition : topic.partitions) {
      if (partition.error_code != wire::ErrorCode::kUnstableOffsetCommit) continue;
      return wire::Error{
          partition.error_code,
          fmt::format("an open transaction holds the offset of group \"{}\" in {}-{}", group,
                      topic.name, partition.partition_index)};
    }
  }
  return {};
}

}  // namespace

wire::Status wait_for_stable_offsets(Client& client, const std::string& group,
                                     const std::set<TopicPartition>& partitions,
                                     absl::FunctionRef<wire::Status()> meanwhile) {
  // The default of transaction.max.timeout.ms, and a minute for the abort.
  constexpr wire::DurationMs kLimitMs = 960'000;
  for (Wait wait(client.caller(), kLimitMs);;) {
    auto stable = check_stable_offsets(client, group, partitions);
    if (stable.ok() || stable.error().code != wire::ErrorCode::kUnstableOffsetCommit ||
        !wait.again(stable.error().detail))
      return stable;
    if (auto done = meanwhile(); !done.ok()) return done;
  }
}

wire::Result<std::map<TopicPartition, wire::ErrorCode>> commit_offsets(
    Client& client, const std::string& group,
    const std::map<TopicPartition, wire::Offset>& offsets) {
  wire::OffsetCommitRequest request;
  request.group_id = group;
  for (const auto& [partition, offset] : offsets) {
    if (request.topics.empty() || request.topics.back().name != partition.topic) {
      request.topics.emplace_back().name = partition.topic;
    }
    auto& committed = request.topics.back().partitions.emplace_back();
    committed.partition_index = partition.partition;
    committed.committed_offset = offset;
  }
  const auto response = ask_coordinator<wire::OffsetCommitResponse>(
      client, group, request,
      [](const auto& answer) {
        const bool is_empty = answer.topics.empty() || answer.topics.front().partitions.empty();
        return is_empty ? wire::ErrorCode::kNone
                        : answer.topics.front().partitions.front().error_code;
      },
      9);
  if (!response.ok()) return response.error();
  std::map<TopicPartition, wire::ErrorCode> results;
  for (const auto& topic : response->topics) {
    for (const auto& partition : topic.partitions) {
      results[{topic.name, partition.partition_index}] = partition.error_code;
    }
  }
  return results;
}

wire::Result<DeletedOffsets> delete_offsets(Client& client, const std::string& group,
                                            const std::set<TopicPartition>& partitions) {
  wire::OffsetDeleteRequest request;
  request.group_id = group;
  for (const TopicPartition& partition : partitions) {
    if (request.topics.empty() || request.topics.back().name != partition.topic) {
      request.topics.emplace_back().name = partition.topic;
    }
    request.topics.back().partitions.emplace_back().partition_index = partition.partition;
  }
  const auto response = ask_coordinator<wire::OffsetDeleteResponse>(
      client, group, request, [](const auto& answer) { return answer.error_code; });
  if (!response.ok()) return response.error();
  DeletedOffsets deleted{.error = response->error_code, .partitions = {}};
  for (const auto& topic : response->topics) {
    for (const auto& partition : topic.partitions) {
      deleted.partitions[{topic.name, partition.partition_index}] = partition.error_code;
    }
  }
  return deleted;
}

wire::Result<Outcome> delete_group(Client& client, const std::string& group) {
  wire::DeleteGroupsRequest request;
  request.groups_names.push_back(group);
  const auto response = ask_coordinator<wire::DeleteGroupsResponse>(
      client, group, request, [](const auto& answer) { return only_code(answer.results); });
  if (!response.ok()) return response.error();
  for (const auto& result : response->results) {
    return Outcome{result.group_id, result.error_code, ""};
  }
  return wire::Error{wire::ErrorCode::kUnknownServerError, "the answer has no group"};
}

}  // namespace client
