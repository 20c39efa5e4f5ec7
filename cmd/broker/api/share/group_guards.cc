// The ACLs of share groups.  While the feature is off, the handlers refuse everybody.

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "cmd/broker/api/authorized_operations.h"
#include "cmd/broker/api/share/group_handlers.h"
#include "cmd/broker/api/share/offset_changes.h"

namespace api {
namespace {

using wire::ErrorCode;

bool has_share_groups(const Access& access) {
  return access.services().coordinators.groups->metadata().is_enabled(
      cluster::groups::GroupType::kShare);
}

bool may_see_topic(const Access& access, const std::string& name) {
  return access.may(Operation::kDescribe, ResourceType::kTopic, name);
}

template <typename Entry>
Entry& deny_topic(Entry& entry) {
  entry.error_code = ErrorCode::kTopicAuthorizationFailed;
  entry.error_message = std::string(wire::error_message(entry.error_code));
  return entry;
}

bool may_see_assignments(const Access& access,
                         const wire::ShareGroupDescribeResponse::DescribedGroup& group) {
  for (const auto& member : group.members) {
    for (const auto& topic : member.assignment.topic_partitions) {
      if (!may_see_topic(access, topic.topic_name)) return false;
    }
  }
  return true;
}

}  // namespace

Ruling<wire::ShareGroupHeartbeatResponse> guard(const Access& access,
                                                wire::ShareGroupHeartbeatRequest& request) {
  if (!has_share_groups(access)) return {};
  wire::ShareGroupHeartbeatResponse refusal;
  refusal.error_code = ErrorCode::kGroupAuthorizationFailed;
  if (!access.may(Operation::kRead, ResourceType::kGroup, request.group_id))
    return refuse(std::move(refusal));
  if (!has_valid_member_id(request) || !request.subscribed_topic_names) return {};
  refusal.error_code = ErrorCode::kTopicAuthorizationFailed;
  for (const std::string& name : *request.subscribed_topic_names) {
    if (!may_see_topic(access, name)) return refuse(std::move(refusal));
  }
  return {};
}

Ruling<wire::ShareGroupDescribeResponse> guard(const Access& access,
                                               wire::ShareGroupDescribeRequest& request) {
  using Response = wire::ShareGroupDescribeResponse;
  if (!has_share_groups(access)) return {};
  auto denied = take_out(request.group_ids, [&access](const std::string& id) {
    return access.may(Operation::kDescribe, ResourceType::kGroup, id);
  });
  return amend<Response>([denied = std::move(denied), access](Response& response) {
    for (auto& group : response.groups) {
      if (!may_see_assignments(access, group)) {
        Response::DescribedGroup hidden;
        hidden.group_id = group.group_id;
        hidden.error_code = ErrorCode::kTopicAuthorizationFailed;
        hidden.error_message =
            "The group has described topic(s) that the client is not authorized to describe.";
        group = std::move(hidden);
      } else if (group.authorized_operations != kOperationsNotAsked) {
        group.authorized_operations =
            access.among(group.authorized_operations, ResourceType::kGroup, group.group_id);
      }
    }
    for (const std::string& id : denied) {
      response.groups.emplace_back().group_id = id;
      response.groups.back().error_code = ErrorCode::kGroupAuthorizationFailed;
    }
  });
}

// Each group keeps its place in the request.  What the client may not ask is in `denied` at that place.
Ruling<wire::DescribeShareGroupOffsetsResponse> guard(
    const Access& access, wire::DescribeShareGroupOffsetsRequest& request) {
  using Response = wire::DescribeShareGroupOffsetsResponse;
  if (!has_share_groups(access)) return {};
  Response denied;
  for (auto& group : request.groups) {
    auto& refused = denied.groups.emplace_back();
    if (!access.may(Operation::kDescribe, ResourceType::kGroup, group.group_id)) {
      refused.error_code = ErrorCode::kGroupAuthorizationFailed;
      group.topics.emplace();
    }
    if (!group.topics) continue;
    const auto may = [&access](const auto& topic) {
      return may_see_topic(access, topic.topic_name);
    };
    for (const auto& topic : take_out(*group.topics, may)) {
      refused.topics.emplace_back().topic_name = topic.topic_name;
      for (const int32_t index : topic.partitions) {
        auto& partition = deny_topic(refused.topics.back().partitions.emplace_back());
        partition.partition_index = index;
        partition.start_offset = wire::kNoOffset;
      }
    }
  }
  return amend<Response>([denied = std::move(denied), access](Response& response) {
    for (size_t i = 0; i < response.groups.size(); ++i) {
      auto& group = response.groups[i];
      if (group.error_code != ErrorCode::kNone) continue;
      group.error_code = denied.groups[i].error_code;
      // A request for all topics gets those that the client may see.
      std::erase_if(group.topics, [&access](const auto& topic) {
        return !may_see_topic(access, topic.topic_name);
      });
      for (const auto& topic : denied.groups[i].topics) group.topics.push_back(topic);
    }
  });
}

Ruling<wire::AlterShareGroupOffsetsResponse> guard(const Access& access,
                                                   wire::AlterShareGroupOffsetsRequest& request) {
  using Response = wire::AlterShareGroupOffsetsResponse;
  if (!has_share_groups(access)) return {};
  if (!access.may(Operation::kRead, ResourceType::kGroup, request.group_id))
    return refuse(refused_offset_change<Response>(ErrorCode::kGroupAuthorizationFailed));
  auto denied = take_out(request.topics, [&access](const auto& topic) {
    return access.may(Operation::kRead, ResourceType::kTopic, topic.topic_name);
  });
  return amend<Response>([denied = std::move(denied), access](Response& response) {
    if (response.error_code != ErrorCode::kNone) return;
    for (const auto& topic : denied) {
      if (topic.partitions.empty()) continue;
      auto& refused = response.responses.emplace_back();
      refused.topic_name = topic.topic_name;
      // Apache Kafka tells the id to everybody, and so that the topic exists.
      const auto known = access.services().image->topic(topic.topic_name);
      if (known != nullptr && may_see_topic(access, topic.topic_name)) refused.topic_id = known->id;
      for (const auto& partition : topic.partitions)
        deny_topic(refused.partitions.emplace_back()).partition_index = partition.partition_index;
    }
  });
}

Ruling<wire::DeleteShareGroupOffsetsResponse> guard(const Access& access,
                                                    wire::DeleteShareGroupOffsetsRequest& request) {
  using Response = wire::DeleteShareGroupOffsetsResponse;
  if (!has_share_groups(access)) return {};
  if (!access.may(Operation::kDelete, ResourceType::kGroup, request.group_id))
    return refuse(refused_offset_change<Response>(ErrorCode::kGroupAuthorizationFailed));
  auto denied = take_out(request.topics, [&access](const auto& topic) {
    return access.may(Operation::kRead, ResourceType::kTopic, topic.topic_name);
  });
  return amend<Response>([denied = std::move(denied)](Response& response) {
    if (response.error_code != ErrorCode::kNone) return;
    for (const auto& topic : denied)
      deny_topic(response.responses.emplace_back()).topic_name = topic.topic_name;
  });
}

}  // namespace api
