// BeginQuorumEpoch (key 53), v0-v1.  v1: directory ids (KIP-853).
#include <utility>

#include "cluster/raft/driver.h"
#include "cmd/broker/api/quorum/handlers.h"

namespace api {

void handle_begin_quorum_epoch(RequestContext& context, wire::BeginQuorumEpochRequest request,
                               wire::Reply<wire::BeginQuorumEpochResponse> reply) {
  context.services.quorum.raft->handle(std::move(request), std::move(reply),
                                       context.connection.view->listener);
}

}  // namespace api
