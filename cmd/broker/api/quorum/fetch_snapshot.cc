// FetchSnapshot (key 59), v0-v1.  KIP-630.  v1: directory ids (KIP-853).
#include <utility>

#include "cluster/raft/driver.h"
#include "cmd/broker/api/quorum/handlers.h"

namespace api {

void handle_fetch_snapshot(RequestContext& context, wire::FetchSnapshotRequest request,
                           wire::Reply<wire::FetchSnapshotResponse> reply) {
  context.services.quorum.raft->handle(std::move(request), std::move(reply),
                                       context.connection.view->listener);
}

}  // namespace api
