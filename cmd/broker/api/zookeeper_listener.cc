#include "cmd/broker/api/zookeeper_listener.h"

#include <array>
#include <memory>
#include <string>
#include <tuple>

#include "cluster/metadata/image.h"
#include "cmd/platform/os/ip_address.h"

namespace api {
namespace {

const ApiRow& row_of_brokers(wire::ApiKey key) {
  return *find_api(static_cast<int16_t>(key), ListenerKind::kBroker);
}

// The brokers' listener that a tool is most likely to reach without a login.
std::string listener_for_tool(const RequestContext& context) {
  const bool is_local = os::is_loopback_host(context.connection.client_host);
  std::string best;
  std::tuple<bool, bool, bool> best_rank;
  for (const auto& [id, broker] : context.services.image->cluster().brokers) {
    for (const auto& endpoint : broker->endpoints) {
      const std::tuple rank(
          !broker->fenced,
          endpoint.security_protocol == cluster::metadata::SecurityProtocol::kPlaintext,
          os::is_loopback_host(endpoint.host) == is_local);
      if (!best.empty() && rank <= best_rank) continue;
      best = endpoint.name;
      best_rank = rank;
    }
  }
  return best;
}

// No broker has this listener, so the response has the addresses of another.
void serve_metadata_to_tool(RequestContext& context, wire::Reader& reader) {
  // A copy, because the connection's own shard reads its view.
  ConnectionInfo connection = context.connection;
  connection.view =
      std::make_shared<const AdvertisedView>(AdvertisedView{listener_for_tool(context), {}});
  RequestContext as_broker{.services = context.services,
                           .connection = connection,
                           .slot = context.slot,
                           .api_key = context.api_key,
                           .api_version = context.api_version,
                           .correlation_id = context.correlation_id,
                           .client_id = context.client_id};
  row_of_brokers(wire::ApiKey::kMetadata).serve(as_broker, reader);
}

}  // namespace

bool is_zookeeper_listener(const ConnectionInfo& connection) {
  return connection.kind == ListenerKind::kController && connection.view->listener == "ZOOKEEPER";
}

std::span<const ApiRow> zookeeper_apis() {
  static const auto kRows = [] {
    ApiRow metadata = row_of_brokers(wire::ApiKey::kMetadata);
    metadata.serve = serve_metadata_to_tool;
    return std::array{metadata, row_of_brokers(wire::ApiKey::kDescribeClientQuotas)};
  }();
  return kRows;
}

const ApiRow* find_zookeeper_api(int16_t key, int16_t version) {
  for (const ApiRow& row : zookeeper_apis()) {
    if (static_cast<int16_t>(row.key) == key && row.serves(version)) return &row;
  }
  return nullptr;
}

}  // namespace api
