// ListPartitionReassignments (key 46), v0.  KIP-455.
#include <utility>

#include "cluster/controller/controller.h"
#include "cmd/broker/api/cluster/handlers.h"
#include "cmd/broker/api/controller_call.h"

namespace api {

void handle_list_partition_reassignments(
    RequestContext& context, wire::ListPartitionReassignmentsRequest request,
    wire::Reply<wire::ListPartitionReassignmentsResponse> reply) {
  ask_controller(context, &cluster::controller::Controller::list_partition_reassignments,
                 std::move(request), std::move(reply));
}

}  // namespace api
