// AssignReplicasToDirs (key 73), v0.  KIP-858.
#include <utility>

#include "cluster/controller/controller.h"
#include "cmd/broker/api/cluster/handlers.h"
#include "cmd/broker/api/controller_call.h"

namespace api {

void handle_assign_replicas_to_dirs(RequestContext& context,
                                    wire::AssignReplicasToDirsRequest request,
                                    wire::Reply<wire::AssignReplicasToDirsResponse> reply) {
  context.services.quorum.controller->assign_replicas_to_dirs(operation_context(context),
                                                              std::move(request), std::move(reply));
}

}  // namespace api
