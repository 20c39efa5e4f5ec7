// DeleteShareGroupState (key 86), v0.
#include "wire/api/delete_share_group_state.h"

#include <utility>

#include "cmd/broker/api/share/state_handlers.h"
#include "cmd/broker/api/share/state_requests.h"

namespace api {

void handle_delete_share_group_state(RequestContext& context,
                                     wire::DeleteShareGroupStateRequest request,
                                     wire::Reply<wire::DeleteShareGroupStateResponse> reply) {
  serve_share_state(context.services, cluster::share_state::Operation::kDelete, request,
                    std::move(reply));
}

}  // namespace api
