// DeleteTopics (key 20), v0-v6.  v4: flexible.  v5: error messages.  v6: by id (KIP-516).
#include "wire/api/delete_topics.h"

#include <utility>

#include "cluster/config/broker_config.h"
#include "cluster/controller/controller.h"
#include "cluster/metadata/image.h"
#include "cmd/broker/api/controller_call.h"
#include "cmd/broker/api/emulated_release.h"
#include "cmd/broker/api/races/races.h"
#include "cmd/broker/api/topics/handlers.h"
#include "cmd/broker/api/topics/zookeeper_timeout.h"

namespace api {
namespace {

// Before Kafka 2.1 the controller ignores the request, and the broker waits for it in vain (KIP-322).
wire::DeleteTopicsResponse ignored_deletion(const wire::DeleteTopicsRequest& request,
                                            const cluster::metadata::MetadataImage& image) {
  auto response = cluster::controller::refused(request, wire::ErrorCode::kRequestTimedOut);
  for (auto& result : response.responses) {
    if (image.topic(result.name.value_or("")) == nullptr)
      result.error_code = wire::ErrorCode::kUnknownTopicOrPartition;
  }
  return response;
}

}  // namespace

void handle_delete_topics(RequestContext& context, wire::DeleteTopicsRequest request,
                          wire::Reply<wire::DeleteTopicsResponse> reply) {
  const auto* config = context.services.config;
  if (config != nullptr && !config->get_bool("delete.topic.enable")) {
    if (is_before(emulated_release(context), "2.1"))
      return reply(ignored_deletion(request, *context.services.image));
    // Before v3 the error was not known.
    const auto code = context.api_version < 3 ? wire::ErrorCode::kInvalidRequest
                                              : wire::ErrorCode::kTopicDeletionDisabled;
    return reply(cluster::controller::refused(request, code));
  }
  race_deletion(context, request, reply);
  apply_zookeeper_timeout(config, request, &wire::DeleteTopicsResponse::responses, reply);
  ask_controller(context, &cluster::controller::Controller::delete_topics, std::move(request),
                 std::move(reply));
}

}  // namespace api
