// What AlterConfigs and IncrementalAlterConfigs share.
//
// As in Kafka, the broker that gets the request checks what concerns itself (ConfigAdminManager),
// and refuses those resources; the rest goes to the controller.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "cluster/controller/controller.h"
#include "cluster/metadata/image.h"
#include "cmd/broker/api/configs/broker_config_check.h"
#include "cmd/broker/api/controller_call.h"
#include "cmd/broker/api/request_context.h"
#include "wire/base/reply.h"
#include "wire/base/result.h"
#include "wire/base/text.h"

namespace api {

inline wire::Error invalid_request(std::string detail) {
  return {wire::ErrorCode::kInvalidRequest, std::move(detail)};
}

// Whether `name` is the id of this node.
enum class NodeResource : uint8_t { kBroker, kBrokerLogger };  // their messages differ
wire::Status check_is_this_node(const Services& services, std::string_view name,
                                NodeResource resource);

// Whether there are configs of a kind of resource that the controller keeps.
wire::Status check_resource_type(int8_t type);

// What a request makes of this node's own dynamic configs.
struct OwnConfigs {
  std::string resource_name;
  cluster::metadata::ConfigMap configs;
};

// Whether this broker can take over its own configs, or the defaults of all brokers.  What another
// broker sends on it has checked itself.  Sets `own` if they are its own and their values are valid.
wire::Status check_broker_configs(const RequestContext& context,
                                  const cluster::metadata::ConfigResource& resource,
                                  const cluster::metadata::ConfigMap& configs,
                                  std::optional<OwnConfigs>& own);

// Each name once, and no value null but where `may_be_null`.
template <typename Config, typename MayBeNull>
wire::Status check_config_names(const std::vector<Config>& configs, MayBeNull may_be_null) {
  std::set<std::string_view> seen;
  std::vector<std::string> nulls;  // a name may be empty
  for (const Config& config : configs) {
    if (!seen.insert(config.name).second) {
      return invalid_request("Error due to duplicate config keys");
    }
    if (!config.value.has_value() && !may_be_null(config)) {
      nulls.push_back(config.name);
    }
  }
  if (nulls.empty()) return {};
  return invalid_request("Null value not supported for : " + wire::join(nulls, ", "));
}

template <typename Result, typename Resource>
Result result_of(const Resource& resource, const wire::Status& status) {
  Result result;
  result.resource_type = resource.resource_type;
  result.resource_name = resource.resource_name;
  result.error_message.reset();
  if (!status.ok()) {
    result.error_code = status.error().code;
    result.error_message = status.error().detail;
  }
  return result;
}

// Takes the resources out of `request` that this broker decides about, and returns their results.
// `decide` returns the status of a resource, or nothing where the controller decides.
template <typename Result, typename Request, typename Decide>
std::vector<Result> take_decided(Request& request, Decide decide) {
  std::map<std::pair<int8_t, std::string>, int> times;
  for (const auto& resource : request.resources) {
    ++times[{resource.resource_type, resource.resource_name}];
  }
  std::vector<Result> results;
  std::erase_if(request.resources, [&](const auto& resource) {
    std::optional<wire::Status> decided;
    if (times[{resource.resource_type, resource.resource_name}] > 1) {
      decided = invalid_request("Each resource must appear at most once.");
    } else {
      decided = decide(resource);
    }
    if (!decided.has_value()) return false;
    results.push_back(result_of<Result>(resource, *decided));
    return true;
  });
  return results;
}

// Sends what is left of the request to the controller and adds its results to `decided`.
template <typename Request, typename Response, typename Result>
void alter_at_controller(RequestContext& context, Request request, std::vector<Result> decided,
                         ControllerOperation<Request, Response> alter,
                         wire::Reply<Response> reply) {
  Response response;
  response.responses = std::move(decided);
  if (request.resources.empty()) return reply(std::move(response));
  wire::Reply<Response> merged([response = std::move(response), reply = std::move(reply)](
                                   std::optional<Response> controllers) mutable {
    if (!controllers.has_value()) return;  // this reply is dropped with the controller's
    for (auto& result : controllers->responses) response.responses.push_back(std::move(result));
    reply(std::move(response));
  });
  ask_controller(context, alter, std::move(request), std::move(merged));
}

// As alter_at_controller(), after this node has tried the configs `own`.
template <typename Request, typename Response, typename Result>
void try_and_alter(RequestContext& context, std::optional<OwnConfigs> own, Request request,
                   std::vector<Result> decided, ControllerOperation<Request, Response> alter,
                   wire::Reply<Response> reply) {
  BrokerConfigCheck* const check = context.services.config_check;
  if (!own || check == nullptr) {
    return alter_at_controller(context, std::move(request), std::move(decided), alter,
                               std::move(reply));
  }
  const auto is_own = [name = own->resource_name](const auto& resource) {
    return resource.resource_name == name &&
           resource.resource_type ==
               static_cast<int8_t>(cluster::metadata::ConfigResourceType::kBroker);
  };
  const auto resource = std::find_if(request.resources.begin(), request.resources.end(), is_own);
  std::vector<std::string> named;
  for (const auto& config : resource->configs) named.push_back(config.name);
  // The slot lives until the reply is called; the connection may close before.
  auto resume = [context, connection = context.connection, is_own, request = std::move(request),
                 decided = std::move(decided), alter,
                 reply = std::move(reply)](const wire::Status& tried) mutable {
    if (!tried.ok()) {
      const auto refused = std::find_if(request.resources.begin(), request.resources.end(), is_own);
      decided.push_back(result_of<Result>(*refused, tried));
      request.resources.erase(refused);
    }
    RequestContext resumed{context.services, connection,          context.slot,
                           context.api_key,  context.api_version, context.correlation_id,
                           context.client_id};
    alter_at_controller(resumed, std::move(request), std::move(decided), alter, std::move(reply));
  };
  check->check(std::move(own->configs), named, std::move(resume));
}

}  // namespace api
