// BrokerRegistration (key 62), v0-v4.  v2: log directories.  v3: the epoch before (KIP-966).
// v4: features from 0.
#include <utility>

#include "cluster/controller/controller.h"
#include "cmd/broker/api/cluster/handlers.h"
#include "cmd/broker/api/controller_call.h"

namespace api {

void handle_broker_registration(RequestContext& context, wire::BrokerRegistrationRequest request,
                                wire::Reply<wire::BrokerRegistrationResponse> reply) {
  context.services.quorum.controller->register_broker(operation_context(context),
                                                      std::move(request), std::move(reply));
}

}  // namespace api
