// UpdateFeatures (key 57), v0-v2.  v1: upgrade types.  v2: one error for all (KIP-1022).
#include <utility>

#include "cluster/controller/controller.h"
#include "cmd/broker/api/cluster/handlers.h"
#include "cmd/broker/api/controller_call.h"

namespace api {

void handle_update_features(RequestContext& context, wire::UpdateFeaturesRequest request,
                            wire::Reply<wire::UpdateFeaturesResponse> reply) {
  ask_controller(context, &cluster::controller::Controller::update_features, std::move(request),
                 std::move(reply));
}

}  // namespace api
