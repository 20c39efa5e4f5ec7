#include "cmd/broker/api/access/group_guards.h"

#include <string>

#include "cluster/groups/cluster_metadata.h"
#include "cluster/groups/group_coordinator.h"
#include "cmd/broker/api/access/topic_names.h"
#include "cmd/broker/api/authorized_operations.h"
#include "cmd/broker/api/emulated_release.h"

namespace api {
namespace {

using wire::ErrorCode;

constexpr wire::Offset kNoCommittedOffset = -1;

bool may_describe_group(const Access& access, const std::string& group) {
  return access.may(Operation::kDescribe, ResourceType::kGroup, group);
}

// The partitions of one topic in the response to a commit, with one error for all.
template <typename Response, typename Topic>
void add_failed_topic(Response& response, const Topic& topic, ErrorCode error) {
  auto& failed = response.topics.emplace_back();
  failed.name = topic.name;
  if constexpr (requires { failed.topic_id = topic.topic_id; }) failed.topic_id = topic.topic_id;
  for (const auto& partition : topic.partitions) {
    auto& result = failed.partitions.emplace_back();
    result.partition_index = partition.partition_index;
    result.error_code = error;
  }
}

// What a client hears of offsets that it may not see.
template <typename Topics, typename Topic>
void add_hidden_offsets(Topics& topics, const Topic& topic, ErrorCode error) {
  auto& hidden = topics.emplace_back();
  hidden.name = topic.name;
  if constexpr (requires { hidden.topic_id = topic.topic_id; }) hidden.topic_id = topic.topic_id;
  for (const wire::PartitionIndex index : topic.partition_indexes) {
    auto& partition = hidden.partitions.emplace_back();
    partition.partition_index = index;
    partition.committed_offset = kNoCommittedOffset;
    partition.metadata = "";
    partition.error_code = error;
  }
}

// Whether it may do that with the topic of an entry.  An id that no topic has is nobody's secret.
template <typename Topic>
bool may_with_topic(const Access& access, Operation operation, const Topic& topic,
                    Audit audit = Audit::kLogged) {
  constexpr int16_t kFirstWithIds = 10;  // of OffsetCommit and OffsetFetch
  if (access.version() < kFirstWithIds)
    return access.may(operation, ResourceType::kTopic, topic.name, audit);
  const std::string name = topic_name(access, topic.topic_id);
  return name.empty() || access.may(operation, ResourceType::kTopic, name, audit);
}

template <typename Topic>
bool may_describe_topic(const Access& access, const Topic& topic, Audit audit = Audit::kLogged) {
  if constexpr (requires { topic.topic_id; }) {
    return may_with_topic(access, Operation::kDescribe, topic, audit);
  } else {
    return access.may(Operation::kDescribe, ResourceType::kTopic, topic.name, audit);
  }
}

// Of a request for all offsets of a group: those of other topics are not there.
template <typename Topics>
void drop_hidden(const Access& access, Topics& topics) {
  std::erase_if(topics, [&](const auto& topic) {
    return !may_describe_topic(access, topic, Audit::kSilent);
  });
}

}  // namespace

Ruling<wire::OffsetCommitResponse> guard(const Access& access, wire::OffsetCommitRequest& request) {
  wire::OffsetCommitResponse refusal;
  if (!access.may(Operation::kRead, ResourceType::kGroup, request.group_id)) {
    for (const auto& topic : request.topics)
      add_failed_topic(refusal, topic, ErrorCode::kGroupAuthorizationFailed);
    return refuse(std::move(refusal));
  }
  auto denied = take_out(request.topics, [&](const auto& topic) {
    return may_with_topic(access, Operation::kRead, topic);
  });
  if (denied.empty()) return {};
  return amend<wire::OffsetCommitResponse>([denied = std::move(denied)](auto& response) {
    for (const auto& topic : denied)
      add_failed_topic(response, topic, ErrorCode::kTopicAuthorizationFailed);
  });
}

Ruling<wire::SyncGroupResponse> guard(const Access& access, wire::SyncGroupRequest& request) {
  // Refused as incomplete, whoever sends it.
  if (access.version() >= 5 && (!request.protocol_type || !request.protocol_name)) return {};
  return OnOwnGroup::rule<wire::SyncGroupRequest, wire::SyncGroupResponse>(access, request);
}

namespace {

using FetchResponse = wire::OffsetFetchResponse;

Ruling<FetchResponse> guard_one_group(const Access& access, wire::OffsetFetchRequest& request) {
  if (!may_describe_group(access, request.group_id)) {
    FetchResponse refusal;
    refusal.error_code = ErrorCode::kGroupAuthorizationFailed;
    if (access.version() < 2 && request.topics) {
      for (const auto& topic : *request.topics)
        add_hidden_offsets(refusal.topics, topic, ErrorCode::kGroupAuthorizationFailed);
    }
    return refuse(std::move(refusal));
  }
  if (!request.topics) {
    return amend<FetchResponse>(
        [access](FetchResponse& response) { drop_hidden(access, response.topics); });
  }
  auto denied = take_out(*request.topics,
                         [&](const auto& topic) { return may_describe_topic(access, topic); });
  if (denied.empty()) return {};
  return amend<FetchResponse>([denied = std::move(denied)](FetchResponse& response) {
    if (response.error_code != ErrorCode::kNone) return;
    for (const auto& topic : denied)
      add_hidden_offsets(response.topics, topic, ErrorCode::kTopicAuthorizationFailed);
  });
}

}  // namespace

Ruling<FetchResponse> guard(const Access& access, wire::OffsetFetchRequest& request) {
  if (access.version() < 8) return guard_one_group(access, request);
  auto denied = take_out(request.groups, [&](const auto& group) {
    return may_describe_group(access, group.group_id);
  });
  // What was taken out of each group that is left, in their order; nothing if it asks for all topics.
  using Topics = std::vector<wire::OffsetFetchRequest::OffsetFetchRequestTopics>;
  std::vector<std::optional<Topics>> hidden;
  for (auto& group : request.groups) {
    auto& taken = hidden.emplace_back();
    if (!group.topics) continue;
    taken = take_out(*group.topics,
                     [&](const auto& topic) { return may_describe_topic(access, topic); });
  }
  return amend<FetchResponse>(
      [denied = std::move(denied), hidden = std::move(hidden), access](FetchResponse& response) {
        for (size_t i = 0; i < response.groups.size() && i < hidden.size(); ++i) {
          auto& group = response.groups[i];
          if (!hidden[i]) {
            drop_hidden(access, group.topics);
          } else if (group.error_code == ErrorCode::kNone) {
            for (const auto& topic : *hidden[i])
              add_hidden_offsets(group.topics, topic, ErrorCode::kTopicAuthorizationFailed);
          }
        }
        for (const auto& group : denied) {
          auto& refused = response.groups.emplace_back();
          refused.group_id = group.group_id;
          refused.error_code = ErrorCode::kGroupAuthorizationFailed;
        }
      });
}

Ruling<wire::OffsetDeleteResponse> guard(const Access& access, wire::OffsetDeleteRequest& request) {
  if (!access.may(Operation::kDelete, ResourceType::kGroup, request.group_id)) {
    wire::OffsetDeleteResponse refusal;
    refusal.error_code = ErrorCode::kGroupAuthorizationFailed;
    return refuse(std::move(refusal));
  }
  auto denied = take_out(request.topics, [&](const auto& topic) {
    return access.may(Operation::kRead, ResourceType::kTopic, topic.name);
  });
  if (denied.empty()) return {};
  return amend<wire::OffsetDeleteResponse>([denied = std::move(denied)](auto& response) {
    if (response.error_code != ErrorCode::kNone) return;
    for (const auto& topic : denied)
      add_failed_topic(response, topic, ErrorCode::kTopicAuthorizationFailed);
  });
}

namespace {

void add_refused(wire::FindCoordinatorResponse& response, const std::string& key, ErrorCode error) {
  auto& refused = response.coordinators.emplace_back();
  refused.key = key;
  refused.node_id = refused.port = -1;
  refused.error_code = error;
  refused.error_message = std::string(wire::error_message(error));
}

}  // namespace

Ruling<wire::FindCoordinatorResponse> guard(const Access& access,
                                            wire::FindCoordinatorRequest& request) {
  constexpr int8_t kTransaction = 1;
  constexpr int8_t kShare = 2;
  constexpr int16_t kFirstWithShare = 6;
  const bool is_transaction = request.key_type == kTransaction;
  const auto type = is_transaction ? ResourceType::kTransactionalId : ResourceType::kGroup;
  const ErrorCode error = is_transaction ? ErrorCode::kTransactionalIdAuthorizationFailed
                                         : ErrorCode::kGroupAuthorizationFailed;
  // There are other kinds of keys, of which the handler knows.
  const bool is_known = is_transaction || request.key_type == 0;
  if (request.key_type == kShare && access.version() >= kFirstWithShare &&
      !request.coordinator_keys.empty() && !access.may(Operation::kClusterAction)) {
    wire::FindCoordinatorResponse refusal;
    for (const std::string& key : request.coordinator_keys)
      add_refused(refusal, key, ErrorCode::kClusterAuthorizationFailed);
    return refuse(std::move(refusal));
  }
  const auto may = [&](const std::string& key) {
    return !is_known || access.may(Operation::kDescribe, type, key);
  };
  if (access.version() < 4) {
    if (may(request.key)) return {};
    wire::FindCoordinatorResponse refusal;
    refusal.error_code = error;
    refusal.error_message = std::string(wire::error_message(error));
    refusal.node_id = refusal.port = -1;
    return refuse(std::move(refusal));
  }
  auto denied = take_out(request.coordinator_keys, may);
  if (denied.empty()) return {};
  return amend<wire::FindCoordinatorResponse>([denied = std::move(denied), error](auto& response) {
    for (const std::string& key : denied) add_refused(response, key, error);
  });
}

namespace {

// For both APIs that describe groups.
template <typename Response, typename Groups>
Ruling<Response> guard_descriptions(const Access& access, Groups& names) {
  auto denied =
      take_out(names, [&](const std::string& group) { return may_describe_group(access, group); });
  return amend<Response>([denied = std::move(denied), access](Response& response) {
    for (auto& group : response.groups) {
      if (group.authorized_operations == kOperationsNotAsked) continue;
      group.authorized_operations =
          access.among(group.authorized_operations, ResourceType::kGroup, group.group_id);
    }
    for (const std::string& name : denied) {
      auto& refused = response.groups.emplace_back();
      refused.group_id = name;
      refused.error_code = ErrorCode::kGroupAuthorizationFailed;
    }
  });
}

}  // namespace

Ruling<wire::DescribeGroupsResponse> guard(const Access& access,
                                           wire::DescribeGroupsRequest& request) {
  return guard_descriptions<wire::DescribeGroupsResponse>(access, request.groups);
}

namespace {

using ConsumerDescription = wire::ConsumerGroupDescribeResponse::DescribedGroup;

// If not, the handlers refuse every request as unsupported.  That error comes before a denial.
bool serves_consumer_groups(const Access& access) {
  return access.services().coordinators.groups->metadata().is_enabled(
      cluster::groups::GroupType::kConsumer);
}

bool has_hidden_topic(const Access& access, const ConsumerDescription& group) {
  for (const auto& member : group.members) {
    for (const auto* assignment : {&member.assignment, &member.target_assignment}) {
      for (const auto& topic : assignment->topic_partitions) {
        if (!access.may(Operation::kDescribe, ResourceType::kTopic, topic.topic_name)) return true;
      }
    }
  }
  return false;
}

}  // namespace

Ruling<wire::ConsumerGroupHeartbeatResponse> guard(const Access& access,
                                                   wire::ConsumerGroupHeartbeatRequest& request) {
  if (!serves_consumer_groups(access)) return {};
  wire::ConsumerGroupHeartbeatResponse refusal;
  if (!access.may(Operation::kRead, ResourceType::kGroup, request.group_id)) {
    refusal.error_code = ErrorCode::kGroupAuthorizationFailed;
    return refuse(std::move(refusal));
  }
  // The topics of a regular expression are checked when the coordinator finds them.
  if (!request.subscribed_topic_names) return {};
  for (const std::string& topic : *request.subscribed_topic_names) {
    if (access.may(Operation::kDescribe, ResourceType::kTopic, topic)) continue;
    refusal.error_code = ErrorCode::kTopicAuthorizationFailed;
    return refuse(std::move(refusal));
  }
  return {};
}

Ruling<wire::ConsumerGroupDescribeResponse> guard(const Access& access,
                                                  wire::ConsumerGroupDescribeRequest& request) {
  using Response = wire::ConsumerGroupDescribeResponse;
  if (!serves_consumer_groups(access)) return {};
  Ruling<Response> of_groups = guard_descriptions<Response>(access, request.group_ids);
  return amend<Response>([first = std::move(of_groups.amend), access](Response& response) mutable {
    first(response);
    for (ConsumerDescription& group : response.groups) {
      if (!has_hidden_topic(access, group)) continue;
      ConsumerDescription hidden;
      hidden.group_id = group.group_id;
      hidden.error_code = ErrorCode::kTopicAuthorizationFailed;
      hidden.error_message =
          "The group has described topic(s) that the client is not authorized to describe.";
      group = std::move(hidden);
    }
  });
}

Ruling<wire::ListGroupsResponse> guard(const Access& access, wire::ListGroupsRequest&) {
  if (access.may(Operation::kDescribe, Audit::kSilent)) return {};
  if (emulates_release_before(access.services(), "2.1")) {  // KIP-231
    wire::ListGroupsResponse response;
    response.error_code = ErrorCode::kClusterAuthorizationFailed;
    return refuse(std::move(response));
  }
  return amend<wire::ListGroupsResponse>([access](auto& response) {
    std::erase_if(response.groups, [&](const auto& group) {
      return !access.may(Operation::kDescribe, ResourceType::kGroup, group.group_id,
                         Audit::kSilent);
    });
  });
}

Ruling<wire::DeleteGroupsResponse> guard(const Access& access, wire::DeleteGroupsRequest& request) {
  auto denied = take_out(request.groups_names, [&](const std::string& group) {
    return access.may(Operation::kDelete, ResourceType::kGroup, group);
  });
  // Each group is in the response once.
  std::sort(denied.begin(), denied.end());
  denied.erase(std::unique(denied.begin(), denied.end()), denied.end());
  if (denied.empty()) return {};
  return amend<wire::DeleteGroupsResponse>([denied = std::move(denied)](auto& response) {
    for (const std::string& group : denied) {
      auto& refused = response.results.emplace_back();
      refused.group_id = group;
      refused.error_code = ErrorCode::kGroupAuthorizationFailed;
    }
  });
}

}  // namespace api
