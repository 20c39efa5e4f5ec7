// WriteShareGroupState (key 85), v0-v1.  v1: the count of completed deliveries.
#include "wire/api/write_share_group_state.h"

#include <utility>

#include "cmd/broker/api/share/state_handlers.h"
#include "cmd/broker/api/share/state_requests.h"

namespace api {

void handle_write_share_group_state(RequestContext& context,
                                    wire::WriteShareGroupStateRequest request,
                                    wire::Reply<wire::WriteShareGroupStateResponse> reply) {
  serve_share_state(context.services, cluster::share_state::Operation::kWrite, request,
                    std::move(reply));
}

}  // namespace api
