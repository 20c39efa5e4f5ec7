// AddOffsetsToTxn (key 25), v0-v4.  v2: PRODUCER_FENCED.  v3: flexible.
// v4: TRANSACTION_ABORTABLE (KIP-890).
#include <utility>

#include "cluster/groups/group_coordinator.h"
#include "cluster/transactions/transaction_coordinator.h"
#include "cmd/broker/api/transactions/coordinator_errors.h"
#include "cmd/broker/api/transactions/handlers.h"

namespace api {

void handle_add_offsets_to_txn(RequestContext& context, wire::AddOffsetsToTxnRequest request,
                               wire::Reply<wire::AddOffsetsToTxnResponse> reply) {
  const auto offsets_partition =
      context.services.coordinators.groups->partition_for(request.group_id);
  context.services.coordinators.transactions->add_offsets(
      std::move(request), offsets_partition,
      with_known_errors(context.services, std::move(reply), context.api_version, kFencedVersion));
}

}  // namespace api
