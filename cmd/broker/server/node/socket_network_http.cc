// SocketNetwork: the HTTP port, and the ports of the schema registry, the REST proxy and Redpanda's admin API.
#include <algorithm>
#include <utility>

#include <fmt/core.h>

#include "cluster/config/config_text.h"
#include "cmd/broker/http/console/json.h"
#include "cmd/broker/http/console/routes.h"
#include "cmd/broker/http/own_names.h"
#include "cmd/broker/http/redpanda_admin.h"
#include "cmd/broker/http/registry_port.h"
#include "cmd/broker/http/rest_port.h"
#include "cmd/broker/server/listeners/port_host.h"
#include "cmd/broker/server/node/socket_network.h"
#include "cmd/broker/server/runtime/descriptors.h"
#include "cmd/platform/http/client.h"
#include "cmd/platform/http/memory_share.h"
#include "cmd/platform/os/ip_address.h"
#include "cmd/platform/os/network_facts.h"
#include "wire/base/log.h"
#include "wire/base/text.h"

namespace server {
namespace {

// A record of the default max.message.bytes, in base64.
constexpr size_t kConsoleBodyBytesMax = size_t{2} << 20;
// Tests raise max.message.bytes, and the packages send their records through this port.
constexpr size_t kTestBodyBytesMax = size_t{64} << 20;
// A schema that is too large for a record gets the registry's own error, up to twice that size.
constexpr size_t kRegistryBodyBytesMax = size_t{2} << 20;
constexpr PortHost::Threads kRegistryReaders{"registry", 4, DiskPool::Priority::kNormal};
constexpr PortHost::Threads kRegistryWriter{"registry-write", 1, DiskPool::Priority::kNormal};
constexpr PortHost::Threads kRestThreads{"rest-proxy", http_ports::RestPort::kThreads,
                                         DiskPool::Priority::kNormal};
constexpr PortHost::Threads kAdminThreads{"admin-api", 2, DiskPool::Priority::kLow};

// The names by which clients of the HTTP port may call this node.
std::set<std::string, std::less<>> http_names(const cluster::config::BrokerConfig& config) {
  std::set<std::string, std::less<>> names = {"localhost", wire::to_lower(os::machine_name())};
  for (const std::string& name : config.get_list("odradek.http.hosts"))
    names.insert(wire::to_lower(name));
  for (const auto& endpoint : config.advertised_listeners())
    names.insert(wire::to_lower(endpoint.host));
  return names;
}

// Health and metrics take any private name.  But the name server of a LAN can give such a name first to
// a foreign page and then to this port, so the console and the controls take only those that we know.
std::optional<http::ServerResponse> refuse_unknown_name(
    const std::set<std::string, std::less<>>& names, bool has_console,
    const http::ServerRequest& request) {
  const std::string& path = request.path;
  const bool is_api = path.starts_with("/api/");
  const bool is_page = has_console && !console::is_monitoring_path(path);
  // A browser always sends Host.
  if ((!is_api && !is_page) || request.host.empty() || names.contains("*")) return std::nullopt;
  const auto url = http::parse_url("http://" + request.host);
  const std::string name = wire::to_lower(url ? url->host : request.host);
  if (names.contains(name) || os::IpAddress::parse(name)) return std::nullopt;
  std::string why = name +
                    " is none of this broker's names. Use localhost or an IP address, or add the "
                    "name to odradek.http.hosts";
  return is_api ? console::error_response(403, "UNKNOWN_HOST", why)
                : http::plain_response(403, std::move(why));
}

}  // namespace

SocketNetwork::HttpMemory::HttpMemory(const cluster::config::MemoryBudget& budget, int quarters)
    : requests(std::make_shared<http::MemoryShare>(
          static_cast<size_t>(budget.http_requests / 4 * quarters))),
      responses(std::make_shared<http::MemoryShare>(
          static_cast<size_t>(budget.http_responses / 4 * quarters))) {}

void SocketNetwork::HttpMemory::apply_to(http::ServerOptions& options) const {
  options.request_memory = requests;
  options.response_memory = responses;
}

wire::Status SocketNetwork::open_http(console::Routes& routes) {
  if (auto opened = open_console_port(routes); !opened.ok()) return opened;
  if (auto opened = open_registry_ports(routes); !opened.ok()) return opened;
  if (auto opened = open_rest_ports(routes); !opened.ok()) return opened;
  return open_admin_ports(routes);
}

void SocketNetwork::close_http() {
  http_.reset();
  registry_ports_.clear();
  rest_ports_.clear();
  admin_ports_.clear();
}

wire::Result<HttpOptions> SocketNetwork::http_options(const std::string& address,
                                                      const char* tls_setting) {
  const auto where = cluster::config::parse_host_and_port(address).value();
  HttpOptions options{.host = where.host, .port = where.port};
  options.has_ipv6_loopback = config_.get_bool("odradek.loopback.ipv6");
  options.limits.timeout_ms = config_.get_int("odradek.http.timeout.ms");
  other_http_memory_.apply_to(options.limits);
  options.limits.response_bytes_max = static_cast<size_t>(2 * config_.memory().http_responses);
  const std::string listener =
      tls_setting == nullptr ? "" : wire::to_upper(config_.get_string(tls_setting));
  if (listener.empty()) return options;
  const auto shared = http_keys_.emplace_back(std::make_shared<HttpKeys>(listener));
  shared->update(keys());
  if (shared->get() == nullptr) {
    return cluster::config::invalid_config(
        fmt::format("{} is {}, but `listeners` has none of that name with SSL or SASL_SSL",
                    tls_setting, listener));
  }
  options.limits.keys = [shared] { return shared->get(); };
  return options;
}

std::set<std::string, std::less<>> SocketNetwork::names_of(const HttpOptions& port) {
  auto names = http_names(config_);
  names.insert(wire::to_lower(port.host));
  names.insert(wire::to_lower(listeners_.addresses().own_name()));
  return names;
}

wire::Status SocketNetwork::open_console_port(console::Routes& routes) {
  const std::string address = config_.get_string("odradek.http.listener");
  if (address.empty()) return {};
  auto options = http_options(address, "odradek.http.tls.listener");
  if (!options.ok()) return options.error();
  options->limits.connections_max =
      static_cast<size_t>(config_.get_int("odradek.http.max.connections"));
  const bool has_console = config_.get_bool("odradek.http.console");
  if (has_console) {
    options->limits.body_bytes_max =
        config_.get_bool("odradek.test.control") ? kTestBodyBytesMax : kConsoleBodyBytesMax;
  }
  const auto known = names_of(*options);
  routes.open(std::make_unique<PortHost>(shard_, config_, listeners_, security_));
  http_ = std::make_unique<HttpServer>(
      shard_, *std::move(options),
      [&routes, has_console, known, names = http_ports::OwnNames(known)](
          const http::ServerRequest& request, wire::Reply<http::ServerResponse> reply) {
        if (auto unknown = refuse_unknown_name(known, has_console, request))
          return reply(*std::move(unknown));
        std::string refusal = names.refusal(request);
        if (!refusal.empty()) return reply(http::plain_response(403, std::move(refusal)));
        routes.serve(request, std::move(reply));
      });
  auto opened = http_->open();
  if (opened.ok()) ports_.services.http_port = http_->port();
  return opened;
}

bool SocketNetwork::has_service(std::string_view setting) const {
  if (config_.get_list(setting).empty()) return false;
  if (!config_.is_broker()) wire::log::warn("{} has no effect: this node is not a broker", setting);
  return config_.is_broker();
}

wire::Status SocketNetwork::open_service(const HttpService& service, HttpPorts& ports) {
  const auto addresses = config_.get_list(service.setting);
  for (const std::string& address : addresses) {
    auto options = http_options(address, service.tls_setting);
    if (!options.ok()) return options.error();
    options->setting = service.setting.data();
    if (std::ranges::count(addresses, os::host_and_port("::1", options->port)) > 0)
      options->has_ipv6_loopback = false;
    http::ServerOptions& limits = options->limits;
    limits.connections_setting = service.connections_setting;
    limits.connections_max = static_cast<size_t>(config_.get_int(service.connections_setting));
    // Idle connections are closed only at that limit, which must come before that of the process.
    if (!config_.given().contains(service.connections_setting))
      limits.connections_max = std::min(limits.connections_max, descriptor_limit() / 8);
    service.set_limits(limits);
    auto serve = [serve = service.serve, names = http_ports::OwnNames(names_of(*options))](
                     http::ServerRequest&& request, wire::Reply<http::ServerResponse> reply) {
      serve(std::move(request), names, std::move(reply));
    };
    ports.push_back(std::make_unique<HttpServer>(shard_, *std::move(options), std::move(serve)));
    if (auto opened = ports.back()->open(); !opened.ok()) return opened;
  }
  return {};
}

wire::Status SocketNetwork::open_registry_ports(console::Routes& routes) {
  if (!has_service(http_ports::kRegistryConfig)) return {};
  const auto host = [this](PortHost::Threads threads) {
    return std::make_unique<PortHost>(shard_, config_, listeners_, security_, threads);
  };
  http_ports::RegistryPort& registry =
      routes.open_registry(host(kRegistryReaders), host(kRegistryWriter));
  auto opened = open_service(
      {http_ports::kRegistryConfig, "odradek.schema.registry.tls.listener",
       "odradek.schema.registry.max.connections",
       [](http::ServerOptions& limits) {
         limits.body_bytes_max = kRegistryBodyBytesMax;
         limits.has_all_methods = true;
       },
       [&registry](const http::ServerRequest& request, const http_ports::OwnNames& names,
                   wire::Reply<http::ServerResponse> reply) {
         std::string refusal = names.service_refusal(request);
         if (refusal.empty()) return registry.serve(request, std::move(reply));
         reply(registry::response_to(request, {registry::Code::kForbidden, std::move(refusal)}));
       }},
      registry_ports_);
  if (opened.ok()) registry.set_tcp_port(registry_ports_.front()->port());
  return opened;
}

wire::Status SocketNetwork::open_rest_ports(console::Routes& routes) {
  if (!has_service(http_ports::kRestProxyConfig)) return {};
  const auto proxy = routes.open_rest_proxy(
      std::make_unique<PortHost>(shard_, config_, listeners_, security_, kRestThreads),
      {.request_bytes = rest_memory_.requests->limit_bytes(),
       .responses = rest_memory_.responses,
       .descriptors = descriptors_for_connections() / 3});
  if (!proxy.ok()) return proxy.error();
  return open_service(
      {http_ports::kRestProxyConfig, http_ports::kRestProxyTlsConfig,
       "odradek.rest.proxy.max.connections",
       [this](http::ServerOptions& limits) {
         limits.body_bytes_max =
             static_cast<size_t>(config_.get_int("odradek.rest.proxy.max.body.bytes"));
         rest_memory_.apply_to(limits);
         limits.memory_for_body = http_ports::RestPort::memory_for_body;
         limits.too_large = http_ports::RestPort::body_too_large(limits.body_bytes_max);
         limits.has_all_methods = true;
       },
       [port = *proxy](http::ServerRequest request, const http_ports::OwnNames& names,
                       wire::Reply<http::ServerResponse> reply) {
         port->serve(std::move(request), names, std::move(reply));
       }},
      rest_ports_);
}

wire::Status SocketNetwork::open_admin_ports(console::Routes& routes) {
  if (!has_service(http_ports::kRedpandaAdminConfig)) return {};
  http_ports::RedpandaAdmin& admin = routes.open_redpanda_admin(
      std::make_unique<PortHost>(shard_, config_, listeners_, security_, kAdminThreads));
  return open_service(
      {http_ports::kRedpandaAdminConfig, nullptr, "odradek.http.max.connections",
       [](http::ServerOptions& /*limits*/) {},
       [&admin](const http::ServerRequest& request, const http_ports::OwnNames& names,
                wire::Reply<http::ServerResponse> reply) {
         admin.serve(request, names, std::move(reply));
       }},
      admin_ports_);
}

}  // namespace server
