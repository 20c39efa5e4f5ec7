// UnregisterController (key 94), v0.
#include <utility>

#include "cluster/controller/controller.h"
#include "cmd/broker/api/cluster/handlers.h"
#include "cmd/broker/api/controller_call.h"

namespace api {

void handle_unregister_controller(RequestContext& context,
                                  wire::UnregisterControllerRequest request,
                                  wire::Reply<wire::UnregisterControllerResponse> reply) {
  ask_controller(context, &cluster::controller::Controller::unregister_controller,
                 std::move(request), std::move(reply));
}

}  // namespace api
