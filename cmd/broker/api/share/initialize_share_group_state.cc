// InitializeShareGroupState (key 83), v0.  Gives share partitions a new, empty state.
#include "wire/api/initialize_share_group_state.h"

#include <utility>

#include "cmd/broker/api/share/state_handlers.h"
#include "cmd/broker/api/share/state_requests.h"

namespace api {

void handle_initialize_share_group_state(
    RequestContext& context, wire::InitializeShareGroupStateRequest request,
    wire::Reply<wire::InitializeShareGroupStateResponse> reply) {
  serve_share_state(context.services, cluster::share_state::Operation::kInitialize, request,
                    std::move(reply));
}

}  // namespace api
