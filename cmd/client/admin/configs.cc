#include "cmd/client/admin/configs.h"

#include <algorithm>
#include <array>

#include "cluster/config/config_def.h"
#include "cmd/client/response_error.h"
#include "wire/api/describe_configs.h"
#include "wire/api/incremental_alter_configs.h"
#include "wire/api/list_config_resources.h"
#include "wire/base/number.h"

namespace client {
namespace {

// The broker that must be asked; nothing: any.
wire::Result<std::optional<wire::NodeId>> node_for(ConfigResourceType type,
                                                   const std::string& name) {
  const bool one_broker =
      type == ConfigResourceType::kBroker || type == ConfigResourceType::kBrokerLogger;
  if (!one_broker || name.empty()) return std::optional<wire::NodeId>();
  const auto id = wire::parse_number<wire::NodeId>(name);
  if (!id) {
    return wire::Error{wire::ErrorCode::kInvalidRequest,
                       "a broker is named by its number, not \"" + name + "\""};
  }
  return id;
}

}  // namespace

std::string_view config_source_name(int8_t source) {
  constexpr std::array<std::string_view, 9> kNames = {
      "UNKNOWN",
      "DYNAMIC_TOPIC_CONFIG",
      "DYNAMIC_BROKER_CONFIG",
      "DYNAMIC_DEFAULT_BROKER_CONFIG",
      "STATIC_BROKER_CONFIG",
      "DEFAULT_CONFIG",
      "DYNAMIC_BROKER_LOGGER_CONFIG",
      "DYNAMIC_CLIENT_METRICS_CONFIG",
      "DYNAMIC_GROUP_CONFIG",
  };
  const auto index = static_cast<size_t>(source);
  return source >= 0 && index < kNames.size() ? kNames[index] : kNames[0];
}

wire::Result<std::vector<ConfigEntry>> describe_configs(Client& client, ConfigResourceType type,
                                                        const std::string& name,
                                                        ConfigDetail detail) {
  const auto node = node_for(type, name);
  if (!node.ok()) return node.error();
  wire::DescribeConfigsRequest request;
  auto& resource = request.resources.emplace_back();
  resource.resource_type = static_cast<int8_t>(type);
  resource.resource_name = name;
  resource.configuration_keys = std::nullopt;
  request.include_synonyms = detail != ConfigDetail::kValues;
  request.include_documentation = detail == ConfigDetail::kDocumentation;
  const auto response = client.call_node<wire::DescribeConfigsResponse>(*node, request);
  if (!response.ok()) return response.error();
  std::vector<ConfigEntry> entries;
  for (const auto& result : response->results) {
    if (result.error_code != wire::ErrorCode::kNone) return error_in(result);
    for (const auto& config : result.configs) {
      ConfigEntry& entry = entries.emplace_back();
      entry.name = config.name;
      entry.value = config.value;
      entry.source = config.config_source;
      entry.sensitive = config.is_sensitive;
      entry.read_only = config.read_only;
      entry.documentation = config.documentation.value_or("");
      for (const auto& synonym : config.synonyms) {
        entry.synonyms.push_back({synonym.name, synonym.value, synonym.source});
      }
    }
  }
  std::sort(entries.begin(), entries.end(),
            [](const auto& a, const auto& b) { return a.name < b.name; });
  return entries;
}

wire::Status alter_configs(Client& client, ConfigResourceType type, const std::string& name,
                           const std::vector<ConfigChange>& changes, Apply apply) {
  auto node = node_for(type, name);
  if (!node.ok()) return node.error();
  // What a broker is to have a controller decides; a controller's loggers are its own.
  if (client.options().endpoints == Endpoints::kControllers &&
      type != ConfigResourceType::kBrokerLogger) {
    node->reset();
  }
  wire::IncrementalAlterConfigsRequest request;
  request.validate_only = apply == Apply::kNo;
  auto& resource = request.resources.emplace_back();
  resource.resource_type = static_cast<int8_t>(type);
  resource.resource_name = name;
  for (const ConfigChange& change : changes) {
    // A broker deletes any name without a word, so a mistyped one would leave a retention in force.
    if (type == ConfigResourceType::kTopic &&
        change.operation == ConfigChange::Operation::kDelete &&
        cluster::config::find_config(cluster::config::Scope::kTopic, change.name) == nullptr)
      client.caller().warn("Kafka has no topic config \"" + change.name + "\"");
    auto& config = resource.configs.emplace_back();
    config.name = change.name;
    config.config_operation = static_cast<int8_t>(change.operation);
    config.value = change.value;
  }
  const auto response = client.call_node<wire::IncrementalAlterConfigsResponse>(*node, request);
  if (!response.ok()) return response.error();
  for (const auto& result : response->responses) {
    if (result.error_code != wire::ErrorCode::kNone) return error_in(result);
  }
  return {};
}

wire::Result<std::vector<std::string>> list_config_resources(Client& client,
                                                             ConfigResourceType type) {
  wire::ListConfigResourcesRequest request;
  request.resource_types.push_back(static_cast<int8_t>(type));
  auto response = checked(client.call<wire::ListConfigResourcesResponse>(request));
  if (!response.ok()) return response.error();
  std::vector<std::string> names;
  for (const auto& resource : response->config_resources) names.push_back(resource.resource_name);
  std::sort(names.begin(), names.end());
  return names;
}

}  // namespace client
