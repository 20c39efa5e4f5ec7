// Vote (key 52), v0-v2.  v1: directory ids (KIP-853).  v2: pre-vote (KIP-996).
#include <utility>

#include "cluster/raft/driver.h"
#include "cmd/broker/api/quorum/handlers.h"

namespace api {

void handle_vote(RequestContext& context, wire::VoteRequest request,
                 wire::Reply<wire::VoteResponse> reply) {
  context.services.quorum.raft->handle(std::move(request), std::move(reply),
                                       context.connection.view->listener);
}

}  // namespace api
