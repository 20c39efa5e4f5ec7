// ListConfigResources (key 74), v0-v1.  v0: client metrics only.  v1: KIP-1142.
#include "wire/api/list_config_resources.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "cluster/metadata/image.h"
#include "cmd/broker/api/configs/handlers.h"

namespace api {
namespace {

using cluster::metadata::ConfigResourceType;

}  // namespace

void handle_list_config_resources(RequestContext& context, wire::ListConfigResourcesRequest request,
                                  wire::Reply<wire::ListConfigResourcesResponse> reply) {
  wire::ListConfigResourcesResponse response;
  const cluster::metadata::MetadataImage& image = *context.services.image;
  const auto add = [&](ConfigResourceType type, std::string name) {
    auto& listed = response.config_resources.emplace_back();
    listed.resource_name = std::move(name);
    listed.resource_type = static_cast<int8_t>(type);
  };
  // Apache's order.
  std::vector<ConfigResourceType> types = {
      ConfigResourceType::kGroup, ConfigResourceType::kClientMetrics,
      ConfigResourceType::kBrokerLogger, ConfigResourceType::kBroker, ConfigResourceType::kTopic};
  if (context.api_version == 0) types = {ConfigResourceType::kClientMetrics};
  for (const int8_t asked : request.resource_types) {
    if (std::find(types.begin(), types.end(), static_cast<ConfigResourceType>(asked)) ==
        types.end()) {
      response.error_code = wire::ErrorCode::kUnsupportedVersion;
      return reply(std::move(response));
    }
  }
  for (const ConfigResourceType type : types) {
    const auto& wanted = request.resource_types;
    if (!wanted.empty() &&
        std::find(wanted.begin(), wanted.end(), static_cast<int8_t>(type)) == wanted.end()) {
      continue;
    }
    if (type == ConfigResourceType::kTopic) {
      for (const auto& [name, id] : image.topics().by_name()) add(type, name);
    } else if (type == ConfigResourceType::kBroker || type == ConfigResourceType::kBrokerLogger) {
      for (const auto& [id, broker] : image.cluster().brokers) {
        if (!broker->fenced) add(type, std::to_string(id));
      }
    } else {
      for (const auto& [resource, configs] : image.configs().all()) {
        if (resource.type == type) add(type, resource.name);
      }
    }
  }
  reply(std::move(response));
}

}  // namespace api
