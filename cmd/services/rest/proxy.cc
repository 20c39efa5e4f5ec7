#include "cmd/services/rest/proxy.h"

#include <utility>

#include <fmt/core.h>

#include "cmd/services/rest/v2/routes.h"
#include "cmd/services/rest/v3/routes.h"

namespace rest {
namespace {

using Handler = Result<Body> (*)(Call&);

Result<Body> create_consumer(Call& call) {
  return call.instances.create(call);
}

// Those below /consumers/GROUP/instances are in consumers/instances.cc.
constexpr http::Route<Handler> kV2Routes[] = {
    {"POST", "topics/*", v2::produce},
    {"POST", "topics/*/partitions/#", v2::produce},
    {"GET", "", v2::get_root},
    {"POST", "", v2::get_root},
    {"GET", "brokers", v2::list_brokers},
    {"GET", "topics", v2::list_topics},
    {"GET", "topics/*", v2::get_topic},
    {"GET", "topics/*/partitions", v2::list_partitions},
    {"GET", "topics/*/partitions/#", v2::get_partition},
    {"GET", "topics/*/partitions/#/offsets", v2::get_offsets},
    {"GET", "topics/*/partitions/#/records", v2::get_records},
    {"POST", "consumers/*", create_consumer},
};

// Below /v3.
constexpr http::Route<Handler> kV3Routes[] = {
    {"POST", "clusters/*/topics/*/records", v3::produce},
    {"GET", "clusters", v3::get_clusters},
    {"GET", "clusters/*", v3::get_clusters},

    {"GET", "clusters/*/brokers", v3::get_brokers},
    {"GET", "clusters/*/brokers/#", v3::get_brokers},
    {"GET", "clusters/*/brokers/#/partition-replicas", v3::get_broker_replicas},

    {"GET", "clusters/*/topics", v3::get_topics},
    {"POST", "clusters/*/topics", v3::create_topic},
    {"GET", "clusters/*/topics/*", v3::get_topics},
    {"PATCH", "clusters/*/topics/*", v3::add_partitions},
    {"DELETE", "clusters/*/topics/*", v3::delete_topic},
    {"GET", "clusters/*/topics/*/partitions", v3::get_partitions},
    {"GET", "clusters/*/topics/*/partitions/#", v3::get_partitions},
    {"GET", "clusters/*/topics/*/partitions/#/offset", v3::get_partition_offsets},
    {"GET", "clusters/*/topics/*/partitions/#/replicas", v3::get_replicas},
    {"GET", "clusters/*/topics/*/partitions/#/replicas/#", v3::get_replicas},
    {"GET", "clusters/*/topics/*/partitions/#/reassignment", v3::get_reassignments},
    {"GET", "clusters/*/topics/*/partitions/-/reassignment", v3::get_reassignments},

    {"GET", "clusters/*/topics/*/configs", v3::get_configs},
    {"GET", "clusters/*/topics/*/configs/*", v3::get_configs},
    {"PUT", "clusters/*/topics/*/configs/*", v3::change_config},
    {"DELETE", "clusters/*/topics/*/configs/*", v3::change_config},
    {"POST", "clusters/*/topics/*/configs:alter", v3::alter_configs},
    {"GET", "clusters/*/brokers/#/configs", v3::get_configs},
    {"GET", "clusters/*/brokers/#/configs/*", v3::get_configs},
    {"PUT", "clusters/*/brokers/#/configs/*", v3::change_config},
    {"DELETE", "clusters/*/brokers/#/configs/*", v3::change_config},
    {"POST", "clusters/*/brokers/#/configs:alter", v3::alter_configs},
    {"GET", "clusters/*/broker-configs", v3::get_configs},
    {"GET", "clusters/*/broker-configs/*", v3::get_configs},
    {"PUT", "clusters/*/broker-configs/*", v3::change_config},
    {"DELETE", "clusters/*/broker-configs/*", v3::change_config},
    {"POST", "clusters/*/broker-configs:alter", v3::alter_configs},

    {"GET", "clusters/*/consumer-groups", v3::get_groups},
    {"GET", "clusters/*/consumer-groups/*", v3::get_groups},
    {"GET", "clusters/*/consumer-groups/*/consumers", v3::get_consumers},
    {"GET", "clusters/*/consumer-groups/*/consumers/*", v3::get_consumers},
    {"GET", "clusters/*/consumer-groups/*/consumers/*/assignments", v3::get_assignments},
    {"GET", "clusters/*/consumer-groups/*/consumers/*/assignments/*/partitions/#",
     v3::get_assignments},
    {"GET", "clusters/*/consumer-groups/*/lags", v3::get_lags},
    {"GET", "clusters/*/consumer-groups/*/lags/*/partitions/#", v3::get_lags},
    {"GET", "clusters/*/consumer-groups/*/lag-summary", v3::get_lag_summary},
};

bool is_v3(std::span<const std::string> path) {
  return !path.empty() && path.front() == "v3";
}

Result<> check_media_types(const http::ServerRequest& request) {
  // This also keeps out the types that a form of a foreign page can send.
  if (!request.body.empty() && !format_of_body(request.content_type)) {
    return Problem{
        Code::kUnsupportedMediaType,
        fmt::format("the Content-Type is \"{}\". v2 takes {}, or with records one such as {}; v3 "
                    "takes {}",
                    request.content_type, kV2Type, media_type_of(Format::kJson), kJsonType)};
  }
  if (choose_response_type(request.accept)) return {};
  return Problem{Code::kNotAcceptable,
                 fmt::format("Accept allows neither {} nor {}", kV2Type, kJsonType)};
}

}  // namespace

http::ServerResponse response_to(const http::ServerRequest& request, Result<Body> result) {
  return response_of(std::move(result),
                     request.path.starts_with("/v3")
                         ? kJsonType
                         : choose_response_type(request.accept).value_or(kV2Type));
}

Result<Body> Proxy::run_route(const http::ServerRequest& request, std::span<const std::string> path,
                              Access& access) {
  auto match = is_v3(path) ? http::find_route(kV3Routes, request.method, path.subspan(1))
                           : http::find_route(kV2Routes, request.method, path);
  if (!match) return no_route(request, match.error());
  Call call{request, std::move(match->arguments), access, instances_, wait_slots_, schemas_};
  if (is_v3(path) && !call.arguments.empty() && call.arguments.front() != access.cluster_id) {
    return Problem{Code::kNotFound, fmt::format("there is no cluster {}. This one has the id {}",
                                                call.arguments.front(), access.cluster_id)};
  }
  return match->route->handler(call);
}

bool Proxy::serve(const http::ServerRequest& request, Access& access,
                  wire::Reply<http::ServerResponse> reply) {
  const http::Segments path = http::decoded_segments(request.path);
  const Result<> checked = check_media_types(request);
  if (checked && path.size() >= 4 && path[0] == "consumers" && path[2] == "instances") {
    instances_.serve(request, path, access.user, std::move(reply));
    return true;
  }
  Result<Body> result = checked ? run_route(request, path, access) : checked.error();
  // A client that has lost a broker may have given up on it for good.
  const bool is_usable = result || result.error().status() < 500;
  reply(response_to(request, std::move(result)));
  return is_usable;
}

}  // namespace rest
