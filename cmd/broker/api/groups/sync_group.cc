// SyncGroup (key 14), v0-v5.  v3: static members.  v5: names its protocol.
#include <utility>

#include "cluster/groups/group_coordinator.h"
#include "cmd/broker/api/groups/group_identity.h"
#include "cmd/broker/api/groups/handlers.h"

namespace api {

void handle_sync_group(RequestContext& context, wire::SyncGroupRequest request,
                       wire::Reply<wire::SyncGroupResponse> reply) {
  context.services.coordinators.groups->sync_group(std::move(request), group_identity(context),
                                                   std::move(reply));
}

}  // namespace api
