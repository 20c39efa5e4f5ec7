#include "cmd/api/intercept/release_configs.h"

#include <string_view>
#include <utility>
#include <vector>

#include <fmt/core.h>

#include "cluster/config/config_layers.h"
#include "cluster/config/releases.h"
#include "cmd/api/api_dispatch.h"
#include "cmd/api/intercept/message_tree.h"

namespace api {
namespace {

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

bool refuse_config_resource(const Intercepted& request, ResponseSlot& slot, int8_t type) {
  tree::Value asked;
  if (!tree::decode_request(request.key, request.version, request.body(), asked)) return false;
  const std::vector<tree::Value>& resources = asked.find("resources")->items;
  bool is_named = false;
  for (const tree::Value& resource : resources)
    is_named |= resource.find("resource_type")->number == type;
  if (!is_named) return false;

  const wire::Bytes why =
      wire::Bytes::adopt(fmt::format("The emulated release ({}) has no configs of resource type {}",
                                     cluster::config::kAsVersion, int{type}));
  tree::Value response =
      tree::make_struct(tree::schema_of(request.key, tree::Side::kResponse), request.version);
  tree::Value& results =
      *response.find(request.key == wire::ApiKey::kDescribeConfigs ? "results" : "responses");
  ErrorCounts errors;
  for (const tree::Value& resource : resources) {
    errors.add(wire::ErrorCode::kInvalidRequest);
    tree::Value result = tree::make_struct(*results.field, request.version);
    result.find("error_code")->number = static_cast<int16_t>(wire::ErrorCode::kInvalidRequest);
    result.find("error_message")->is_null = false;
    result.find("error_message")->bytes = why;
    result.find("resource_type")->number = resource.find("resource_type")->number;
    result.find("resource_name")->bytes = resource.find("resource_name")->bytes;
    results.items.push_back(std::move(result));
  }
  encode_response_header(slot.response(), request.key, request.version, request.correlation_id);
  tree::encode(request.key, request.version, response, slot.response());
  slot.note_errors(errors);
  slot.fill();
  return true;
}

void StaticMinIsr::restore(wire::ApiKey key, int16_t version, int32_t correlation_id,
                           wire::Writer& message) const {
  const wire::Bytes bytes = message.take_contiguous();
  message = wire::Writer();
  tree::Value response;
  if (!tree::decode_response(key, version, {&bytes, 1}, response))  // too large for a tree
    return message.write_raw(bytes.view());
  for (tree::Value& resource :
       response.find(key == wire::ApiKey::kCreateTopics ? "topics" : "results")->items)
    restore_min_isr(*this, resource);
  encode_response_header(message, key, version, correlation_id);
  tree::encode(key, version, response, message);
}

}  // namespace api
