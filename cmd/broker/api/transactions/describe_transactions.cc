// DescribeTransactions (key 65), v0.  KIP-664.
#include <utility>

#include "cluster/transactions/transaction_coordinator.h"
#include "cmd/broker/api/description.h"
#include "cmd/broker/api/transactions/handlers.h"

namespace api {

void handle_describe_transactions(RequestContext& context,
                                  wire::DescribeTransactionsRequest request,
                                  wire::Reply<wire::DescribeTransactionsResponse> reply) {
  auto describe = [&coordinator = *context.services.coordinators.transactions](
                      const std::string& id, auto& response) {
    response.transaction_states.push_back(coordinator.describe(id));
    return kStoreLookupMicros;
  };
  describe_each(context.services, std::move(request.transactional_ids), std::move(reply), describe);
}

}  // namespace api
