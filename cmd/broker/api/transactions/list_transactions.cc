// ListTransactions (key 66), v0-v2.  v1: by duration.  v2: by a pattern of ids (KIP-1152).
#include <optional>
#include <utility>

#include "cluster/transactions/transaction_coordinator.h"
#include "cluster/transactions/transaction_listing.h"
#include "cmd/broker/api/description.h"
#include "cmd/broker/api/transactions/handlers.h"

namespace api {

void handle_list_transactions(RequestContext& context, wire::ListTransactionsRequest request,
                              wire::Reply<wire::ListTransactionsResponse> reply) {
  constexpr size_t kIdsPerStep = 128;
  constexpr Micros kIdMicros = 2;
  auto& coordinator = *context.services.coordinators.transactions;
  auto step = [&coordinator, listing = coordinator.begin_listing(request),
               reply = std::move(reply)]() mutable -> std::optional<Micros> {
    if (!listing->is_done())
      return kStoreLookupMicros + kIdMicros * coordinator.continue_listing(*listing, kIdsPerStep);
    reply(std::move(listing->response));
    return std::nullopt;
  };
  describe_in_steps(context.services, std::move(step));
}

}  // namespace api
