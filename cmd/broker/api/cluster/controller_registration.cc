// ControllerRegistration (key 70), v0.  KIP-919.
#include <utility>

#include "cluster/controller/controller.h"
#include "cmd/broker/api/cluster/handlers.h"
#include "cmd/broker/api/controller_call.h"

namespace api {

void handle_controller_registration(RequestContext& context,
                                    wire::ControllerRegistrationRequest request,
                                    wire::Reply<wire::ControllerRegistrationResponse> reply) {
  context.services.quorum.controller->register_controller(operation_context(context),
                                                          std::move(request), std::move(reply));
}

}  // namespace api
