// AddRaftVoter (key 80), v0-v1.  KIP-853.
#include <utility>

#include "cluster/raft/driver.h"
#include "cmd/broker/api/controller_call.h"
#include "cmd/broker/api/quorum/handlers.h"

namespace api {

void handle_add_raft_voter(RequestContext& context, wire::AddRaftVoterRequest request,
                           wire::Reply<wire::AddRaftVoterResponse> reply) {
  if (is_forwarded(context.services, context.connection.kind)) {
    return forward(*context.services.quorum.forwarding, forwarded_client(context),
                   context.api_version, std::move(request), std::move(reply));
  }
  context.services.quorum.raft->handle(std::move(request), std::move(reply));
}

}  // namespace api
