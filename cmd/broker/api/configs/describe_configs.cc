// DescribeConfigs (key 32), v0-v4.  v1: synonyms.  v3: types and documentation.  v4: flexible.
#include "cluster/config/describe_configs.h"

#include <algorithm>
#include <string>
#include <utility>

#include "cluster/config/broker_config.h"
#include "cluster/controller/configs.h"
#include "cluster/metadata/image.h"
#include "cluster/metadata/notes.h"
#include "cmd/broker/api/configs/handlers.h"
#include "cmd/broker/api/description.h"
#include "cmd/broker/api/emulated_release.h"
#include "cmd/broker/api/hints/describe_waits.h"
#include "cmd/broker/api/hints/read_watch.h"

namespace api {
namespace {

constexpr Micros kResourceMicros = 10;

// Commands find the HTTP port by this config, also if the system has chosen it.
void show_http_port(uint16_t port, wire::DescribeConfigsResponse& response) {
  for (auto& config : response.results.back().configs) {
    if (config.name == "odradek.http.listener" && config.value && config.value->ends_with(":0"))
      config.value->replace(config.value->size() - 1, 1, std::to_string(port));
  }
}

void describe_schema_ids(const cluster::metadata::MetadataImage& image,
                         wire::DescribeConfigsResponse& response) {
  const auto note = cluster::metadata::note_resource(cluster::metadata::kSchemaIdsNote);
  auto& result = response.results.emplace_back();
  result.resource_type = static_cast<int8_t>(note.type);
  result.resource_name = note.name;
  for (const auto& [context, id] : image.configs().find(note)) {
    auto& config = result.configs.emplace_back();
    config.name = context;
    config.value = id;
  }
}

}  // namespace

void handle_describe_configs(RequestContext& context, wire::DescribeConfigsRequest request,
                             wire::Reply<wire::DescribeConfigsResponse> reply) {
  const Services& services = context.services;
  const cluster::config::DescribeOptions options{request.include_synonyms,
                                                 request.include_documentation,
                                                 emulated_release(context) != nullptr};
  // As in Kafka, a resource of an unknown type fails the whole request.
  const bool all_known =
      std::all_of(request.resources.begin(), request.resources.end(), [](const auto& resource) {
        return cluster::controller::is_config_resource_type(resource.resource_type);
      });
  auto describe = [&services, options, all_known](const auto& resource, auto& response) -> Micros {
    if (!all_known) {
      auto& refused = response.results.emplace_back();
      refused.error_code = wire::ErrorCode::kInvalidRequest;
      refused.error_message = std::string(wire::error_message(refused.error_code));
      refused.resource_type = resource.resource_type;
      refused.resource_name = resource.resource_name;
      return 1;
    }
    if (cluster::metadata::names_schema_ids(resource)) {
      describe_schema_ids(*services.image, response);
    } else {
      response.results.push_back(
          cluster::config::describe_resource(resource, options, *services.config, *services.image));
    }
    show_http_port(services.http_port, response);
    if (asks_for_waits(resource)) describe_waits(services, response.results.back());
    describe_reads(services, resource, response.results.back());
    return kResourceMicros + response.results.back().configs.size();
  };
  describe_each(services, std::move(request.resources), std::move(reply), describe);
}

}  // namespace api
