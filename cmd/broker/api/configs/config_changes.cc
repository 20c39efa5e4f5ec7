#include "cmd/broker/api/configs/config_changes.h"

#include <system_error>

#include <fmt/core.h>

#include "cluster/config/broker_config.h"
#include "cluster/config/validation/broker_config_changes.h"
#include "cmd/broker/api/emulated_release.h"
#include "wire/base/number.h"

namespace api {

using cluster::metadata::ConfigResourceType;
using wire::Status;

Status check_is_this_node(const Services& services, std::string_view name, NodeResource resource) {
  const auto id = wire::parse_number<wire::NodeId>(name);
  if (!id) {
    return invalid_request(fmt::format("Node id must be an integer, but it is: {}", name));
  }
  if (id == services.node_id) return {};
  if (resource == NodeResource::kBrokerLogger) {
    return invalid_request(
        fmt::format("Unexpected node id. Expected {}, but received {}", services.node_id, *id));
  }
  return invalid_request(
      fmt::format("Unexpected broker id, expected {}, but received {}", services.node_id, *id));
}

Status check_resource_type(int8_t type) {
  switch (static_cast<ConfigResourceType>(type)) {
    case ConfigResourceType::kTopic:
    case ConfigResourceType::kBroker:
    case ConfigResourceType::kClientMetrics:
    case ConfigResourceType::kGroup:
      return {};
    default:
      return invalid_request(fmt::format("Unknown resource type {}", type));
  }
}

Status check_broker_configs(const RequestContext& context,
                            const cluster::metadata::ConfigResource& resource,
                            const cluster::metadata::ConfigMap& configs,
                            std::optional<OwnConfigs>& own) {
  const Services& services = context.services;
  const bool per_broker = !resource.name.empty();
  Status mine =
      per_broker ? check_is_this_node(services, resource.name, NodeResource::kBroker) : Status();
  if (context.connection.kind == ListenerKind::kController && (!per_broker || !mine.ok()))
    return {};
  if (!mine.ok()) return mine;
  Status valid = cluster::config::validate_broker_configs(
      configs, per_broker, cluster::config::layers_of(*services.config, services.image->configs()),
      emulated_release(context));
  if (valid.ok() && per_broker) own = OwnConfigs{resource.name, configs};
  return valid;
}

}  // namespace api
