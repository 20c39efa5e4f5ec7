// JoinGroup (key 11), v0-v9.  v1: rebalance timeout.  v4: KIP-394.  v5: static members.
// v9: skip assignment.
#include <optional>
#include <utility>

#include "cluster/groups/group_coordinator.h"
#include "cmd/broker/api/groups/group_identity.h"
#include "cmd/broker/api/groups/handlers.h"
#include "cmd/broker/api/hints/member_watch.h"
#include "cmd/broker/api/hints/read_watch.h"

namespace api {

void handle_join_group(RequestContext& context, wire::JoinGroupRequest request,
                       wire::Reply<wire::JoinGroupResponse> reply) {
  if (const auto& watch = context.services.coordinators.member_watch)
    watch->on_join(context.connection, request.group_id, reply);
  if (context.services.clients.registry != nullptr)
    watch_assignment(context.services, request.group_id, reply);
  // v0 has one timeout for both.
  if (context.api_version == 0) request.rebalance_timeout_ms = request.session_timeout_ms;
  // v7: no protocol is null; before, the field could only be empty.
  auto done = [reply = std::move(reply), has_null = context.api_version >= 7](
                  std::optional<wire::JoinGroupResponse> response) mutable {
    if (!response) return;
    if (has_null && response->protocol_name == "") response->protocol_name = std::nullopt;
    reply(*std::move(response));
  };
  context.services.coordinators.groups->join_group(
      std::move(request), group_identity(context),
      wire::Reply<wire::JoinGroupResponse>(std::move(done)));
}

}  // namespace api
