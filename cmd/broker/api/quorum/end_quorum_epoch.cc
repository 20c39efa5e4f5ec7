// EndQuorumEpoch (key 54), v0-v1.  v1: directory ids (KIP-853).
#include <utility>

#include "cluster/raft/driver.h"
#include "cmd/broker/api/quorum/handlers.h"

namespace api {

void handle_end_quorum_epoch(RequestContext& context, wire::EndQuorumEpochRequest request,
                             wire::Reply<wire::EndQuorumEpochResponse> reply) {
  context.services.quorum.raft->handle(std::move(request), std::move(reply),
                                       context.connection.view->listener);
}

}  // namespace api
