// ElectLeaders (key 43), v0-v2.  v1: unclean elections.  v2: flexible.
#include <utility>

#include "cluster/controller/controller.h"
#include "cmd/broker/api/cluster/handlers.h"
#include "cmd/broker/api/controller_call.h"

namespace api {

void handle_elect_leaders(RequestContext& context, wire::ElectLeadersRequest request,
                          wire::Reply<wire::ElectLeadersResponse> reply) {
  ask_controller(context, &cluster::controller::Controller::elect_leaders, std::move(request),
                 std::move(reply));
}

}  // namespace api
