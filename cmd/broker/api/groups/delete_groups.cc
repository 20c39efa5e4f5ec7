// DeleteGroups (key 42), v0-v3.  v2: flexible.  v3: an error message, which Apache Kafka sets only
// when its plugin for topology descriptions fails.
#include <utility>

#include "cluster/groups/group_coordinator.h"
#include "cmd/broker/api/groups/group_identity.h"
#include "cmd/broker/api/groups/handlers.h"

namespace api {

void handle_delete_groups(RequestContext& context, wire::DeleteGroupsRequest request,
                          wire::Reply<wire::DeleteGroupsResponse> reply) {
  context.services.coordinators.groups->delete_groups(std::move(request), group_identity(context),
                                                      std::move(reply));
}

}  // namespace api
