// PushTelemetry (key 72), v0. The payload is decompressed and read on another thread.
#include <memory>
#include <optional>
#include <utility>

#include "cluster/telemetry/client_instances.h"
#include "cluster/telemetry/client_series.h"
#include "cmd/broker/api/telemetry/telemetry_handlers.h"
#include "storage/disk_executor.h"
#include "wire/base/log.h"
#include "wire/records/compression.h"

namespace api {
namespace {

// The last push of a client is kept for long enough to be scraped.
constexpr wire::DurationMs kLastPushExpiryMs = 120'000;

struct TelemetryPush {
  wire::PushTelemetryRequest request;
  cluster::telemetry::ClientIdentity client;
  cluster::telemetry::Subscription subscription;
  std::optional<cluster::telemetry::PushedSamples> samples;  // nothing: the payload is invalid
  bool is_too_large = false;
};

void read_telemetry_payload(TelemetryPush& push, size_t bytes_max, bool is_exported) {
  const auto plain =
      wire::decompress(static_cast<wire::CompressionType>(push.request.compression_type),
                       push.request.metrics.span(), bytes_max);
  if (!plain.ok()) {
    push.is_too_large = wire::exceeds_inflate_limit(plain.error());
    return;
  }
  push.samples =
      is_exported ? cluster::telemetry::read_samples(plain->view(), push.request.client_instance_id,
                                                     push.client, push.subscription)
                  : cluster::telemetry::PushedSamples();
}

wire::ErrorCode export_telemetry(TelemetryPush& push, const Services& services) {
  // After this error a client goes on pushing, and after INVALID_RECORD it never does (KAFKA-21076).
  if (push.is_too_large) {
    wire::log::warn(
        "the metrics of the client \"{}\" at {} inflate to more than {} bytes. Subscribe to fewer, "
        "or raise telemetry.max.bytes",
        wire::log::printable(push.client.client_id.value_or("")), push.client.source_address,
        services.clients.telemetry->limits().push_bytes_max);
    return wire::ErrorCode::kTelemetryTooLarge;
  }
  if (!push.samples) {
    wire::log::warn("the metrics of the client \"{}\" at {} are not OTLP",
                    wire::log::printable(push.client.client_id.value_or("")),
                    push.client.source_address);
    return wire::ErrorCode::kInvalidRecord;
  }
  if (services.clients.telemetry_series != nullptr) {
    services.clients.telemetry_series->add(
        push.request.client_instance_id, *std::move(push.samples),
        push.request.terminating ? kLastPushExpiryMs : push.subscription.expiry_ms());
  }
  return wire::ErrorCode::kNone;
}

}  // namespace

void handle_push_telemetry(RequestContext& context, wire::PushTelemetryRequest request,
                           wire::Reply<wire::PushTelemetryResponse> reply) {
  const Services& services = context.services;
  cluster::telemetry::ClientInstances& instances = *services.clients.telemetry;
  const auto push = std::make_shared<TelemetryPush>();
  push->request = std::move(request);
  push->client = telemetry_identity(context);
  const wire::ErrorCode error = instances.admit(push->request, push->client, push->subscription);
  if (error != wire::ErrorCode::kNone || push->request.metrics.empty())
    return reply({.error_code = error});
  services.disk->run(
      [push, bytes_max = static_cast<size_t>(instances.limits().push_bytes_max),
       is_exported = services.clients.telemetry_series != nullptr] {
        read_telemetry_payload(*push, bytes_max, is_exported);
      },
      [push, &services, reply = std::move(reply)]() mutable {
        reply({.error_code = export_telemetry(*push, services)});
      });
}

}  // namespace api
