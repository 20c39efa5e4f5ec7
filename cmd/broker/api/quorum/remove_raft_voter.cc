// RemoveRaftVoter (key 81), v0.  KIP-853.
#include <utility>

#include "cluster/raft/driver.h"
#include "cmd/broker/api/controller_call.h"
#include "cmd/broker/api/quorum/handlers.h"

namespace api {

void handle_remove_raft_voter(RequestContext& context, wire::RemoveRaftVoterRequest request,
                              wire::Reply<wire::RemoveRaftVoterResponse> reply) {
  if (is_forwarded(context.services, context.connection.kind)) {
    return forward(*context.services.quorum.forwarding, forwarded_client(context),
                   context.api_version, std::move(request), std::move(reply));
  }
  context.services.quorum.raft->handle(std::move(request), std::move(reply));
}

}  // namespace api
