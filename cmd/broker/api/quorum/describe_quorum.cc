// DescribeQuorum (key 55), v0-v2.  v1: times.  v2: directories and nodes.
#include <utility>

#include "cluster/raft/driver.h"
#include "cmd/broker/api/controller_call.h"
#include "cmd/broker/api/quorum/handlers.h"

namespace api {

void handle_describe_quorum(RequestContext& context, wire::DescribeQuorumRequest request,
                            wire::Reply<wire::DescribeQuorumResponse> reply) {
  if (is_forwarded(context.services, context.connection.kind)) {
    return forward(*context.services.quorum.forwarding, forwarded_client(context),
                   context.api_version, std::move(request), std::move(reply));
  }
  reply(context.services.quorum.raft->handle(request));
}

}  // namespace api
