// CreatePartitions (key 37), v0-v3.  v2: flexible.  v3: THROTTLING_QUOTA_EXCEEDED (KIP-599).
#include "wire/api/create_partitions.h"

#include <utility>

#include "cmd/broker/api/topics/handlers.h"
#include "cmd/broker/api/topics/topic_creator.h"

namespace api {

void handle_create_partitions(RequestContext& context, wire::CreatePartitionsRequest request,
                              wire::Reply<wire::CreatePartitionsResponse> reply) {
  context.services.topic_creator->create_partitions(context, std::move(request), std::move(reply));
}

}  // namespace api
