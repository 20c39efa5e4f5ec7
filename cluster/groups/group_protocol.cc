#include "cluster/groups/group_protocol.h"

#include <utility>

#include "cluster/coordinator/outbox.h"
#include "wire/api/join_group.h"
#include "wire/api/leave_group.h"
#include "wire/api/sync_group.h"

namespace cluster::groups {

using wire::ErrorCode;

std::string_view type_name(GroupType type) {
  constexpr std::string_view kNames[kGroupTypeCount] = {"classic", "consumer", "share", "streams"};
  return kNames[static_cast<size_t>(type)];
}

wire::LeaveGroupResponse unknown_members(const wire::LeaveGroupRequest& request) {
  wire::LeaveGroupResponse response;
  for (const auto& identity : request.members) {
    auto& result = response.members.emplace_back();
    result.member_id = identity.member_id;
    result.group_instance_id = identity.group_instance_id;
    result.error_code = ErrorCode::kUnknownMemberId;
  }
  return response;
}

void GroupProtocol::join(Group&, const wire::JoinGroupRequest&, const RequestIdentity&,
                         wire::Reply<wire::JoinGroupResponse> reply) {
  wire::JoinGroupResponse response;
  response.error_code = ErrorCode::kInconsistentGroupProtocol;
  parts_.outbox.send(std::move(reply), std::move(response));
}

void GroupProtocol::sync(Group&, const wire::SyncGroupRequest&,
                         wire::Reply<wire::SyncGroupResponse> reply) {
  wire::SyncGroupResponse response;
  response.error_code = ErrorCode::kUnknownMemberId;
  parts_.outbox.send(std::move(reply), std::move(response));
}

ErrorCode GroupProtocol::heartbeat(Group&, const wire::HeartbeatRequest&) {
  return ErrorCode::kUnknownMemberId;
}

void GroupProtocol::leave(Group&, const wire::LeaveGroupRequest& request,
                          wire::Reply<wire::LeaveGroupResponse> reply) {
  parts_.outbox.send(std::move(reply), unknown_members(request));
}

}  // namespace cluster::groups
