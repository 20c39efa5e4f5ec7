// BrokerHeartbeat (key 63), v0-v2.  v1: failed log directories (KIP-858).  v2: cordoned ones
// (KIP-1066).
#include <utility>

#include "cluster/controller/controller.h"
#include "cmd/broker/api/cluster/handlers.h"
#include "cmd/broker/api/controller_call.h"

namespace api {

void handle_broker_heartbeat(RequestContext& context, wire::BrokerHeartbeatRequest request,
                             wire::Reply<wire::BrokerHeartbeatResponse> reply) {
  cluster::controller::OperationContext operation = operation_context(context);
  operation.connection_id = context.connection.id;
  context.services.quorum.controller->heartbeat(operation, std::move(request), std::move(reply));
}

}  // namespace api
