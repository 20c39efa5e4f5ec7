// Heartbeat (key 12), v0-v4.  v3: static members.
#include <utility>

#include "cluster/groups/group_coordinator.h"
#include "cmd/broker/api/groups/handlers.h"
#include "cmd/broker/api/hints/member_watch.h"

namespace api {

void handle_heartbeat(RequestContext& context, wire::HeartbeatRequest request,
                      wire::Reply<wire::HeartbeatResponse> reply) {
  if (const auto& watch = context.services.coordinators.member_watch)
    watch->on_heartbeat(context.connection, request.group_id, request.member_id);
  // The coordinator keeps the identity of the join.
  context.services.coordinators.groups->heartbeat(std::move(request), {}, std::move(reply));
}

}  // namespace api
