#include "cmd/broker/api/emulated_release.h"

#include "cluster/config/broker_config.h"
#include "cluster/metadata/image.h"
#include "cmd/broker/api/own_clients.h"

namespace api {

const cluster::config::Release* emulated_release(const RequestContext& context) {
  const auto* const config = context.services.config;
  if (config == nullptr || config->release() == nullptr) return nullptr;
  const std::string_view client_id = context.client_id_or_empty();
  if (is_internal_client(context.connection, client_id) || is_own_command(client_id))
    return nullptr;
  return config->release();
}

bool emulates_release_before(const Services& services, std::string_view release) {
  return services.config != nullptr && is_before(services.config->release(), release);
}

wire::NodeId zookeeper_controller(const Services& services) {
  const cluster::metadata::BrokerImage* oldest = nullptr;
  for (const auto& [id, broker] : services.image->cluster().brokers) {
    if (!broker->fenced && (oldest == nullptr || broker->epoch < oldest->epoch))
      oldest = broker.get();
  }
  return oldest == nullptr ? services.node_id : oldest->id;
}

}  // namespace api
