// CreateTopics (key 19), v0-v7.  v1: validate only.  v4: -1 for the defaults.  v5: flexible, the
// configs of the new topic (KIP-525).  v7: its id.
//
// timeout_ms has no effect: the response leaves when the change is committed.  Kafka's own
// controller refuses a timeout of 0 with REQUEST_TIMED_OUT and creates nothing, which old
// librdkafka takes for success.
#include "wire/api/create_topics.h"

#include <utility>

#include "cmd/broker/api/races/races.h"
#include "cmd/broker/api/topics/handlers.h"
#include "cmd/broker/api/topics/topic_creator.h"

namespace api {

void handle_create_topics(RequestContext& context, wire::CreateTopicsRequest request,
                          wire::Reply<wire::CreateTopicsResponse> reply) {
  race_creation(context, Creation::kExplicit, request, reply);
  context.services.topic_creator->create_topics(context, std::move(request), std::move(reply));
}

}  // namespace api
