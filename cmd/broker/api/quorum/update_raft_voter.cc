// UpdateRaftVoter (key 82), v0.  KIP-853.
#include <utility>

#include "cluster/raft/driver.h"
#include "cmd/broker/api/quorum/handlers.h"

namespace api {

void handle_update_raft_voter(RequestContext& context, wire::UpdateRaftVoterRequest request,
                              wire::Reply<wire::UpdateRaftVoterResponse> reply) {
  context.services.quorum.raft->handle(std::move(request), std::move(reply),
                                       context.connection.view->listener);
}

}  // namespace api
