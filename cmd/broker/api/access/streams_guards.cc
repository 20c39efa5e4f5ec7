#include "cmd/broker/api/access/streams_guards.h"

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "cluster/groups/cluster_metadata.h"
#include "cluster/groups/group_coordinator.h"
#include "cmd/broker/api/authorized_operations.h"
#include "cmd/broker/api/streams/streams_topics.h"

namespace api {
namespace {

// If not, the handler refuses every client alike.
bool serves_streams_groups(const Access& access) {
  return access.services().coordinators.groups->metadata().is_enabled(
      cluster::groups::GroupType::kStreams);
}

bool may_describe_topology(const Access& access, const std::vector<std::string_view>& topics) {
  for (const std::string_view topic : topics) {
    if (!access.may(Operation::kDescribe, ResourceType::kTopic, topic)) return false;
  }
  return true;
}

void hide_streams_group(const Access& access,
                        wire::StreamsGroupDescribeResponse::DescribedGroup& group) {
  if (group.authorized_operations != kOperationsNotAsked) {
    group.authorized_operations =
        access.among(group.authorized_operations, ResourceType::kGroup, group.group_id);
  }
  if (!group.topology ||
      may_describe_topology(access, topics_of_topology(*group.topology->subtopologies)))
    return;
  std::string id = std::move(group.group_id);
  group = {};
  group.group_id = std::move(id);
  group.error_code = wire::ErrorCode::kTopicAuthorizationFailed;
  group.error_message =
      "The described group uses topics that the client is not authorized to describe.";
}

}  // namespace

Ruling<wire::StreamsGroupHeartbeatResponse> guard(const Access& access,
                                                  wire::StreamsGroupHeartbeatRequest& request) {
  if (!serves_streams_groups(access)) return {};
  wire::StreamsGroupHeartbeatResponse refusal;
  if (!access.may(Operation::kRead, ResourceType::kGroup, request.group_id)) {
    refusal.error_code = wire::ErrorCode::kGroupAuthorizationFailed;
  } else if (const wire::Status checked = check_topology_topics(request); !checked) {
    refusal.error_code = checked.error().code;
    refusal.error_message = checked.error().detail;
  } else if (request.topology &&
             !may_describe_topology(access, topics_of_topology(request.topology->subtopologies))) {
    refusal.error_code = wire::ErrorCode::kTopicAuthorizationFailed;
  } else {
    return {};
  }
  return refuse(std::move(refusal));
}

Ruling<wire::StreamsGroupDescribeResponse> guard(const Access& access,
                                                 wire::StreamsGroupDescribeRequest& request) {
  using Response = wire::StreamsGroupDescribeResponse;
  if (!serves_streams_groups(access)) return {};
  std::vector<std::string> denied;
  for (std::string& id : std::exchange(request.group_ids, {})) {
    const bool may = access.may(Operation::kDescribe, ResourceType::kGroup, id);
    (may ? request.group_ids : denied).push_back(std::move(id));
  }
  return amend<Response>([denied = std::move(denied), access](Response& response) {
    auto described = std::exchange(response.groups, {});
    for (const std::string& id : denied) {
      response.groups.emplace_back().group_id = id;
      response.groups.back().error_code = wire::ErrorCode::kGroupAuthorizationFailed;
    }
    for (auto& group : described) {
      hide_streams_group(access, group);
      response.groups.push_back(std::move(group));
    }
  });
}

Ruling<wire::StreamsGroupTopologyDescriptionUpdateResponse> guard(
    const Access& access, wire::StreamsGroupTopologyDescriptionUpdateRequest& request) {
  if (!serves_streams_groups(access) ||
      access.may(Operation::kRead, ResourceType::kGroup, request.group_id))
    return {};
  wire::StreamsGroupTopologyDescriptionUpdateResponse refusal;
  refusal.error_code = wire::ErrorCode::kGroupAuthorizationFailed;
  return refuse(std::move(refusal));
}

}  // namespace api
