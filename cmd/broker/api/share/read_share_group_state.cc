// ReadShareGroupState (key 84), v0.  A new leader reads the state, and fences earlier ones.
#include "wire/api/read_share_group_state.h"

#include <utility>

#include "cmd/broker/api/share/state_handlers.h"
#include "cmd/broker/api/share/state_requests.h"

namespace api {

void handle_read_share_group_state(RequestContext& context,
                                   wire::ReadShareGroupStateRequest request,
                                   wire::Reply<wire::ReadShareGroupStateResponse> reply) {
  serve_share_state(context.services, cluster::share_state::Operation::kRead, request,
                    std::move(reply));
}

}  // namespace api
