// AlterPartition (key 56), v2-v3.  v3: epochs of the ISR's members (KIP-903).
#include <utility>

#include "cluster/controller/controller.h"
#include "cmd/broker/api/cluster/handlers.h"
#include "cmd/broker/api/controller_call.h"

namespace api {

void handle_alter_partition(RequestContext& context, wire::AlterPartitionRequest request,
                            wire::Reply<wire::AlterPartitionResponse> reply) {
  context.services.quorum.controller->alter_partition(operation_context(context),
                                                      std::move(request), std::move(reply));
}

}  // namespace api
