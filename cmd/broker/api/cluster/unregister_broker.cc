// UnregisterBroker (key 64), v0.
#include <utility>

#include "cluster/controller/controller.h"
#include "cmd/broker/api/cluster/handlers.h"
#include "cmd/broker/api/controller_call.h"

namespace api {

void handle_unregister_broker(RequestContext& context, wire::UnregisterBrokerRequest request,
                              wire::Reply<wire::UnregisterBrokerResponse> reply) {
  ask_controller(context, &cluster::controller::Controller::unregister_broker, std::move(request),
                 std::move(reply));
}

}  // namespace api
