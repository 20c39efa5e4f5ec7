// GetTelemetrySubscriptions (key 71), v0.
#include <string>

#include "cluster/telemetry/client_instances.h"
#include "cmd/broker/api/telemetry/telemetry_handlers.h"

namespace api {

cluster::telemetry::ClientIdentity telemetry_identity(const RequestContext& context) {
  const ConnectionInfo& connection = context.connection;
  const auto or_unknown = [](const std::string& text) { return text.empty() ? "unknown" : text; };
  return {.connection_id = connection.id,
          .client_id = context.client_id,
          .software_name = or_unknown(connection.client_software_name),
          .software_version = or_unknown(connection.client_software_version),
          .source_address = connection.client_host,
          .source_port = connection.client_port};
}

void handle_get_telemetry_subscriptions(
    RequestContext& context, wire::GetTelemetrySubscriptionsRequest request,
    wire::Reply<wire::GetTelemetrySubscriptionsResponse> reply) {
  reply(context.services.clients.telemetry->subscribe(request.client_instance_id,
                                                      telemetry_identity(context)));
}

}  // namespace api
