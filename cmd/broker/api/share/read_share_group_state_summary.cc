// ReadShareGroupStateSummary (key 87), v0-v1.  v1: the count of completed deliveries.
#include "wire/api/read_share_group_state_summary.h"

#include <utility>

#include "cmd/broker/api/share/state_handlers.h"
#include "cmd/broker/api/share/state_requests.h"

namespace api {

void handle_read_share_group_state_summary(
    RequestContext& context, wire::ReadShareGroupStateSummaryRequest request,
    wire::Reply<wire::ReadShareGroupStateSummaryResponse> reply) {
  serve_share_state(context.services, cluster::share_state::Operation::kSummarize, request,
                    std::move(reply));
}

}  // namespace api
