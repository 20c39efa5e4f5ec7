// EndTxn (key 26), v0-v5.  v2: PRODUCER_FENCED.  v3: flexible.  v4: TRANSACTION_ABORTABLE.
// v5: the epoch grows with each transaction (KIP-890).
#include <utility>

#include "cluster/transactions/transaction_coordinator.h"
#include "cmd/broker/api/races/races.h"
#include "cmd/broker/api/transactions/coordinator_errors.h"
#include "cmd/broker/api/transactions/handlers.h"

namespace api {

void handle_end_txn(RequestContext& context, wire::EndTxnRequest request,
                    wire::Reply<wire::EndTxnResponse> reply) {
  const int16_t version = context.api_version;
  context.services.coordinators.transactions->end_transaction(
      std::move(request), version,
      with_known_errors(context.services, std::move(reply), version, kFencedVersion),
      windows_for(context).markers_ms);
}

}  // namespace api
