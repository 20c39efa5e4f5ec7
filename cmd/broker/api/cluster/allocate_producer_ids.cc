// AllocateProducerIds (key 67), v0.  Blocks of ids for a broker
// (cmd/broker/api/transactions/producer_ids.h).
#include <utility>

#include "cluster/controller/controller.h"
#include "cmd/broker/api/cluster/handlers.h"
#include "cmd/broker/api/controller_call.h"

namespace api {

void handle_allocate_producer_ids(RequestContext& context, wire::AllocateProducerIdsRequest request,
                                  wire::Reply<wire::AllocateProducerIdsResponse> reply) {
  context.services.quorum.controller->allocate_producer_ids(operation_context(context),
                                                            std::move(request), std::move(reply));
}

}  // namespace api
