// ApiVersions (key 18), v0-v5.  v1: throttle time.  v3: flexible, the client's name and version,
// features (KIP-584). v4: features whose lowest version is 0 are listed too (KIP-1022 found that v3
// clients choke on them). v5: the cluster and the node that the client expects (KIP-1242).
#include "cmd/broker/api/discovery/api_versions.h"

#include <cctype>
#include <optional>
#include <string_view>
#include <utility>

#include "cluster/metadata/image.h"
#include "cluster/raft/driver.h"
#include "cluster/telemetry/client_instances.h"
#include "cmd/broker/api/api_dispatch.h"
#include "cmd/broker/api/api_table.h"
#include "cmd/broker/api/security/login.h"
#include "cmd/broker/api/zookeeper_listener.h"
#include "wire/api/api_versions.h"

namespace api {
namespace {

// Letters, digits, '-' and '.', with a letter or digit at both ends (KIP-511).
bool is_software_name(std::string_view text) {
  const auto alphanumeric = [](char c) { return std::isalnum(static_cast<unsigned char>(c)) != 0; };
  if (text.empty() || !alphanumeric(text.front()) || !alphanumeric(text.back())) return false;
  for (const char c : text) {
    if (!alphanumeric(c) && c != '-' && c != '.') return false;
  }
  return true;
}

std::vector<wire::ApiVersionsResponse::ApiVersion> served_versions(ListenerKind kind) {
  std::vector<wire::ApiVersionsResponse::ApiVersion> versions;
  for (const ApiRow& row : api_table()) {
    if (!contains(row.listeners, kind)) continue;
    versions.push_back({.api_key = static_cast<int16_t>(row.key),
                        .min_version = row.min_version,
                        .max_version = row.max_version});
  }
  return versions;
}

int16_t kraft_version_of(const Services& services) {
  return services.quorum.raft == nullptr ? int16_t{0} : services.quorum.raft->kraft_version();
}

void add_features(const Services& services, int16_t version, wire::ApiVersionsResponse& response) {
  if (services.image == nullptr) return;
  for (const auto& feature : cluster::metadata::enforced_features()) {
    if (version < 4 && feature.min_version == 0) continue;
    response.supported_features.push_back({.name = std::string(feature.name),
                                           .min_version = feature.min_version,
                                           .max_version = feature.max_version});
  }
  for (const auto& [name, level] :
       cluster::metadata::advertised_levels(services.image->features())) {
    response.finalized_features.push_back(
        {.name = name, .max_version_level = level, .min_version_level = level});
  }
  if (const int16_t kraft_version = kraft_version_of(services); kraft_version > 0) {
    response.finalized_features.push_back(
        {.name = std::string(cluster::metadata::kKRaftVersionFeature),
         .max_version_level = kraft_version,
         .min_version_level = kraft_version});
  }
  response.finalized_features_epoch = services.image->provenance().last_offset;
}

// Checks a request of version 3 or later, and notes the client's software.
wire::ErrorCode note_client(RequestContext& context, wire::ApiVersionsRequest& request) {
  if (!is_software_name(request.client_software_name) ||
      !is_software_name(request.client_software_version) ||
      request.cluster_id.has_value() != (request.node_id != wire::kNoNode)) {
    return wire::ErrorCode::kInvalidRequest;
  }
  ConnectionInfo& connection = context.connection;
  connection.client_software_name = std::move(request.client_software_name);
  connection.client_software_version = std::move(request.client_software_version);
  // As in Apache Kafka, only brokers compare the ids, and only after the login.
  if (!request.cluster_id || connection.kind != ListenerKind::kBroker ||
      (connection.login != nullptr && !connection.login->is_done())) {
    return wire::ErrorCode::kNone;
  }
  const bool is_expected = *request.cluster_id == context.services.cluster_id &&
                           request.node_id == context.services.node_id;
  return is_expected ? wire::ErrorCode::kNone : wire::ErrorCode::kRebootstrapRequired;
}

// Apache Kafka offers it if a reporter is configured. Our HTTP port is often open by default, and each
// client that is offered telemetry asks for it and logs that. So a subscription must exist, too.
bool offers_telemetry(const Services::Clients& clients) {
  return clients.telemetry_series != nullptr && !clients.telemetry->subscriptions().empty();
}

wire::ApiVersionsResponse make_response(const Services& services, ListenerKind kind,
                                        int16_t version) {
  wire::ApiVersionsResponse response;
  for (const auto& api : served_versions(kind)) {
    const auto key = static_cast<wire::ApiKey>(api.api_key);
    const bool is_telemetry =
        key == wire::ApiKey::kGetTelemetrySubscriptions || key == wire::ApiKey::kPushTelemetry;
    if (!is_telemetry || offers_telemetry(services.clients)) response.api_keys.push_back(api);
  }
  add_features(services, version, response);
  return response;
}

}  // namespace

const wire::Bytes& ApiVersionsCache::body(const Services& services, ListenerKind kind,
                                          int16_t version) {
  std::optional<wire::Offset> image_offset;
  if (services.image != nullptr) image_offset = services.image->provenance().last_offset;
  const int16_t kraft_version = kraft_version_of(services);
  Response& response = responses_[{kind, version}];
  if (!response.body.empty() && response.image_offset == image_offset &&
      response.kraft_version == kraft_version) {
    return response.body;
  }
  wire::Writer writer;
  make_response(services, kind, version).encode(writer, version);
  response = {image_offset, kraft_version, writer.take_contiguous()};
  return response.body;
}

void serve_api_versions(RequestContext& context, wire::Reader& reader) {
  const int16_t version = context.api_version;
  wire::ApiVersionsRequest request;
  request.decode(reader, version);
  if (!reader.ok()) return context.slot.fail("its body does not parse");
  const ListenerKind kind = context.connection.kind;
  const wire::ErrorCode error =
      version >= 3 ? note_client(context, request) : wire::ErrorCode::kNone;
  if (error != wire::ErrorCode::kNone) {
    wire::ApiVersionsResponse refused;
    refused.error_code = error;
    return delivery_to(context).deliver(refused);
  }
  if (is_zookeeper_listener(context.connection)) {
    wire::ApiVersionsResponse extended = make_response(context.services, kind, version);
    for (const ApiRow& row : zookeeper_apis())
      extended.api_keys.push_back(
          {static_cast<int16_t>(row.key), row.min_version, row.max_version});
    return delivery_to(context).deliver(extended);
  }
  if (context.slot.charge() != nullptr) {
    wire::ApiVersionsResponse charged = make_response(context.services, kind, version);
    return delivery_to(context).deliver(charged);
  }
  wire::Writer& writer = context.slot.response();
  encode_response_header(writer, wire::ApiKey::kApiVersions, version, context.correlation_id);
  writer.write_raw(context.services.api_versions_cache.body(context.services, kind, version));
  context.slot.fill();
}

void refuse_api_versions(const ConnectionInfo& connection, int32_t correlation_id,
                         ResponseSlot& slot) {
  wire::ApiVersionsResponse response;
  response.error_code = wire::ErrorCode::kUnsupportedVersion;
  // Apache lists ApiVersions alone: all the client needs to ask again.
  for (auto& version : served_versions(connection.kind)) {
    if (version.api_key == static_cast<int16_t>(wire::ApiKey::kApiVersions))
      response.api_keys.push_back(version);
  }
  encode_response_header(slot.response(), wire::ApiKey::kApiVersions, 0, correlation_id);
  response.encode(slot.response(), 0);
  slot.fill();
}

}  // namespace api
