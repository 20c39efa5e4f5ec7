// ShareGroupHeartbeat (key 76), v1.  KIP-932.
#include "wire/api/share_group_heartbeat.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "cluster/groups/share/share_protocol.h"
#include "cmd/broker/api/groups/group_identity.h"
#include "cmd/broker/api/hints/member_watch.h"
#include "cmd/broker/api/share/group_handlers.h"
#include "wire/base/text.h"
#include "wire/base/utf8.h"

namespace api {
namespace {

// Null if it is valid.
const char* why_invalid_share_heartbeat(const wire::ShareGroupHeartbeatRequest& request) {
  if (wire::java_trim(request.member_id).empty()) return "MemberId can't be empty.";
  if (wire::java_trim(request.group_id).empty()) return "GroupId can't be empty.";
  if (request.group_id.size() > cluster::share_state::kGroupIdBytesMax)
    return "GroupId is too long.";
  if (request.rack_id && wire::java_trim(*request.rack_id).empty()) return "RackId can't be empty.";
  if (request.member_epoch == cluster::groups::kJoinEpoch &&
      (!request.subscribed_topic_names || request.subscribed_topic_names->empty())) {
    return "SubscribedTopicNames must be set in first request.";
  }
  return request.member_epoch < cluster::groups::kLeaveEpoch ? "MemberEpoch is invalid." : nullptr;
}

}  // namespace

bool has_valid_member_id(const wire::ShareGroupHeartbeatRequest& request) {
  constexpr size_t kCharactersMax = 36;
  return !request.member_id.empty() && wire::count_characters(request.member_id) <= kCharactersMax;
}

void handle_share_group_heartbeat(RequestContext& context, wire::ShareGroupHeartbeatRequest request,
                                  wire::Reply<wire::ShareGroupHeartbeatResponse> reply) {
  using cluster::groups::GroupCoordinator;
  using cluster::groups::share::ShareProtocol;
  GroupCoordinator& groups = *context.services.coordinators.groups;
  if (const auto& watch = context.services.coordinators.member_watch)
    watch->on_group_heartbeat(context.connection, request, reply);
  wire::ShareGroupHeartbeatResponse refusal;
  if (!groups.metadata().admits(ShareProtocol::kType)) {
    refusal.error_code = wire::ErrorCode::kUnsupportedVersion;
  } else if (!has_valid_member_id(request)) {
    refusal.error_code = wire::ErrorCode::kInvalidRequest;
  } else if (const char* const why = why_invalid_share_heartbeat(request)) {
    refusal.error_code = wire::ErrorCode::kInvalidRequest;
    refusal.error_message = why;
  } else if (auto* const protocol = groups.protocol_for<ShareProtocol>(
                 request.group_id, GroupCoordinator::Access::kWrite, refusal.error_code)) {
    return protocol->share_heartbeat(std::move(request), group_identity(context), std::move(reply));
  }
  reply(std::move(refusal));
}

}  // namespace api
