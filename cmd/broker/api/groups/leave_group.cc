// LeaveGroup (key 13), v0-v5.  v3: several members.
#include <utility>

#include "cluster/groups/group_coordinator.h"
#include "cmd/broker/api/groups/group_identity.h"
#include "cmd/broker/api/groups/handlers.h"

namespace api {

void handle_leave_group(RequestContext& context, wire::LeaveGroupRequest request,
                        wire::Reply<wire::LeaveGroupResponse> reply) {
  context.services.coordinators.groups->leave_group(std::move(request), group_identity(context),
                                                    std::move(reply));
}

}  // namespace api
