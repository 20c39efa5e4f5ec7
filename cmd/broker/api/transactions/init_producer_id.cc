// InitProducerId (key 22), v0-v5.  v2: flexible.  v3: producers that recover (KIP-360).
// v4: PRODUCER_FENCED.
// Not supported: two-phase commit (KIP-939), which is in versions that Apache 4.4 does not serve.
#include <utility>

#include "cluster/transactions/transaction_coordinator.h"
#include "cmd/broker/api/hints/producer_id_watch.h"
#include "cmd/broker/api/transactions/coordinator_errors.h"
#include "cmd/broker/api/transactions/handlers.h"
#include "wire/base/clock.h"

namespace api {

void handle_init_producer_id(RequestContext& context, wire::InitProducerIdRequest request,
                             wire::Reply<wire::InitProducerIdResponse> reply) {
  constexpr int16_t kInitFencedVersion = 4;
  // A transactional id keeps its producer id.
  if (ProducerIdWatch* const watch = context.services.clients.producer_ids;
      watch != nullptr && !request.transactional_id) {
    watch->note_new_id(context.client_id_or_empty(), context.connection.client_host,
                       context.services.clock->monotonic_ms());
  }
  context.services.coordinators.transactions->init_producer_id(
      std::move(request), with_known_errors(context.services, std::move(reply), context.api_version,
                                            kInitFencedVersion));
}

}  // namespace api
