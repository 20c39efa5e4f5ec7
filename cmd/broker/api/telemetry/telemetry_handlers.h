// The handlers of client telemetry (KIP-714). As in Apache Kafka, they need no ACL.
#pragma once

#include "cmd/broker/api/request_context.h"
#include "wire/api/get_telemetry_subscriptions.h"
#include "wire/api/push_telemetry.h"
#include "wire/base/reply.h"

namespace cluster::telemetry {
struct ClientIdentity;
}

namespace api {

void handle_get_telemetry_subscriptions(RequestContext& context,
                                        wire::GetTelemetrySubscriptionsRequest request,
                                        wire::Reply<wire::GetTelemetrySubscriptionsResponse> reply);
void handle_push_telemetry(RequestContext& context, wire::PushTelemetryRequest request,
                           wire::Reply<wire::PushTelemetryResponse> reply);

cluster::telemetry::ClientIdentity telemetry_identity(const RequestContext& context);

}  // namespace api
