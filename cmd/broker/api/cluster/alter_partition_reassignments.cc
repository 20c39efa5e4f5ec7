// AlterPartitionReassignments (key 45), v0-v1.  KIP-455.  v1: whether the replication factor may
// change (KIP-860).
#include <utility>

#include "cluster/controller/controller.h"
#include "cmd/broker/api/cluster/handlers.h"
#include "cmd/broker/api/controller_call.h"

namespace api {

void handle_alter_partition_reassignments(
    RequestContext& context, wire::AlterPartitionReassignmentsRequest request,
    wire::Reply<wire::AlterPartitionReassignmentsResponse> reply) {
  ask_controller(context, &cluster::controller::Controller::alter_partition_reassignments,
                 std::move(request), std::move(reply));
}

}  // namespace api
