// ListGroups (key 16), v0-v5.  v4: filter by state.  v5: by type.
#include <utility>

#include "cluster/groups/group_coordinator.h"
#include "cmd/broker/api/groups/group_identity.h"
#include "cmd/broker/api/groups/handlers.h"

namespace api {

void handle_list_groups(RequestContext& context, wire::ListGroupsRequest request,
                        wire::Reply<wire::ListGroupsResponse> reply) {
  context.services.coordinators.groups->list_groups(std::move(request), group_identity(context),
                                                    std::move(reply));
}

}  // namespace api
