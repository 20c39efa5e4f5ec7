#include "cmd/broker/testing/intercept/release_configs.h"

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/core.h>

#include "cluster/config/config_layers.h"
#include "cluster/config/releases.h"
#include "cluster/metadata/image.h"
#include "cmd/broker/testing/intercept/message_tree.h"
#include "cmd/broker/testing/intercept/release_responses.h"

namespace api {
namespace {

using cluster::config::Release;
using cluster::metadata::ConfigResourceType;

struct StaticMinIsr {
  std::string value;
  int8_t source = 0;
};

bool has_resource_type(const Release& release, wire::ApiKey api, int64_t type) {
  switch (static_cast<ConfigResourceType>(type)) {
    case ConfigResourceType::kBroker:  // KIP-226
      return api == wire::ApiKey::kDescribeConfigs || !is_before(release, "1.1");
    case ConfigResourceType::kBrokerLogger:  // KIP-412
      return !is_before(release, "2.4");
    case ConfigResourceType::kClientMetrics:  // KIP-714
      return !is_before(release, "3.7");
    case ConfigResourceType::kGroup:  // KIP-848
      return !is_before(release, "4.0");
    default:
      return true;
  }
}

void drop_tree_item(tree::Value& array, size_t index) {
  array.items.erase(array.items.begin() + static_cast<std::ptrdiff_t>(index));
}

void restore_min_isr(const StaticMinIsr& min_isr, tree::Value& resource) {
  tree::Value* const configs = resource.find("configs");
  for (size_t i = 0; configs != nullptr && i < configs->items.size(); ++i) {
    tree::Value& config = configs->items[i];
    if (config.find("name")->bytes.view() != "min.insync.replicas") continue;
    tree::Value* const synonyms = config.find("synonyms");
    const auto is_stored = [&min_isr](const tree::Value& entry, std::string_view source) {
      return entry.find(source)->number ==
                 static_cast<int8_t>(cluster::config::Source::kAllBrokers) &&
             entry.find("value")->bytes.view() == min_isr.value;
    };
    for (size_t k = 0; synonyms != nullptr && k < synonyms->items.size(); ++k) {
      if (is_stored(synonyms->items[k], "source")) drop_tree_item(*synonyms, k);
    }
    if (!is_stored(config, "config_source")) return;
    config.find("config_source")->number = static_cast<uint8_t>(min_isr.source);
    // The defaults of the cluster have no name, and list only what is dynamic.
    const tree::Value* const name = resource.find("resource_name");
    if (name != nullptr && name->bytes.view().empty()) drop_tree_item(*configs, i);
    return;
  }
}

}  // namespace

bool refuse_later_resource(const Release& release, const Intercepted& request, ResponseSlot& slot) {
  const bool is_about_configs = request.key == wire::ApiKey::kDescribeConfigs ||
                                request.key == wire::ApiKey::kAlterConfigs ||
                                request.key == wire::ApiKey::kIncrementalAlterConfigs;
  tree::Value asked;
  if (!is_about_configs || !is_before(release, "4.0") ||
      !tree::decode_request(request.key, request.version, request.body(), asked))
    return false;
  for (const tree::Value& resource : asked.find("resources")->items) {
    const int64_t type = resource.find("resource_type")->number;
    if (has_resource_type(release, request.key, type)) continue;
    respond_with_error(request, asked, slot, wire::ErrorCode::kInvalidRequest,
                       fmt::format("Kafka {} ({}) has no {} for resources of type {}", release.name,
                                   cluster::config::kAsVersion, wire::api_name(request.key), type));
    return true;
  }
  return false;
}

ResponseSlot& hide_stored_min_isr(const Release& release, const Intercepted& request,
                                  ResponseSlot& slot) {
  using cluster::config::Source;
  const bool creates = request.key == wire::ApiKey::kCreateTopics;
  const bool has_sources = request.key == wire::ApiKey::kDescribeConfigs && request.version > 0;
  if (!(creates || has_sources) || !request.services.image->features().elr_enabled() ||
      feature_versions_in(release, cluster::metadata::kElrVersionFeature).exists())
    return slot;
  constexpr std::string_view kName = "min.insync.replicas";
  const auto& config = *request.services.config;
  const StaticMinIsr min_isr{
      config.get_string(kName),
      static_cast<int8_t>(config.given().contains(kName) ? Source::kFile : Source::kDefault)};
  return change_response(request, slot, [min_isr, creates](tree::Value& response) {
    for (tree::Value& resource : response.find(creates ? "topics" : "results")->items)
      restore_min_isr(min_isr, resource);
  });
}

}  // namespace api
