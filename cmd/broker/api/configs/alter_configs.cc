// AlterConfigs (key 33), v0-v2.  v2: flexible.  Deprecated since KIP-339: a config that is not
// named goes back to its default.
#include "wire/api/alter_configs.h"

#include <optional>
#include <utility>

#include "cluster/controller/controller.h"
#include "cmd/broker/api/configs/config_changes.h"
#include "cmd/broker/api/configs/handlers.h"

namespace api {
namespace {

using cluster::metadata::ConfigMap;
using cluster::metadata::ConfigResource;
using cluster::metadata::ConfigResourceType;
using wire::Status;

// What this broker has against a change.
Status check_change(const RequestContext& context,
                    const wire::AlterConfigsRequest::AlterConfigsResource& resource,
                    std::optional<OwnConfigs>& own) {
  Status names = check_config_names(resource.configs, [](const auto&) { return false; });
  if (!names.ok()) return names;
  if (Status type = check_resource_type(resource.resource_type); !type.ok()) return type;
  const ConfigResource target{static_cast<ConfigResourceType>(resource.resource_type),
                              resource.resource_name};
  if (target.type != ConfigResourceType::kBroker) return {};
  ConfigMap configs;
  for (const auto& config : resource.configs) configs[config.name] = *config.value;
  return check_broker_configs(context, target, configs, own);
}

}  // namespace

void handle_alter_configs(RequestContext& context, wire::AlterConfigsRequest request,
                          wire::Reply<wire::AlterConfigsResponse> reply) {
  using Result = wire::AlterConfigsResponse::AlterConfigsResourceResponse;
  std::optional<OwnConfigs> own;
  std::vector<Result> decided =
      take_decided<Result>(request, [&](const auto& resource) -> std::optional<Status> {
        Status status = check_change(context, resource, own);
        return status.ok() ? std::nullopt : std::optional(std::move(status));
      });
  try_and_alter(context, std::move(own), std::move(request), std::move(decided),
                &cluster::controller::Controller::alter_configs, std::move(reply));
}

}  // namespace api
