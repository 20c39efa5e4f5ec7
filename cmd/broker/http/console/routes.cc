#include "cmd/broker/http/console/routes.h"

#include <utility>

#include "cluster/config/broker_config.h"
#include "cmd/broker/http/console/api/console_api.h"
#include "cmd/broker/http/console/router.h"
#include "cmd/broker/http/console/web_files.h"
#include "cmd/broker/http/redpanda_admin.h"
#include "cmd/broker/http/registry_port.h"
#include "cmd/broker/http/rest_port.h"
#include "cmd/broker/metrics/exposition.h"
#include "cmd/platform/http/router.h"

namespace console {
namespace {

enum class Probe : uint8_t { kAlive, kServing, kInSync, kMetrics };

constexpr http::Route<Probe> kProbeRoutes[] = {
    {"GET", "/healthz", Probe::kAlive},
    {"GET", "/readyz", Probe::kServing},
    {"GET", "/readyz/in-sync", Probe::kInSync},
    {"GET", "/metrics", Probe::kMetrics},
};
constexpr const char* kPaths = "/healthz\n/readyz\n/readyz/in-sync\n/metrics";

std::optional<Probe> probe_at(std::string_view path) {
  const auto match = http::find_route(kProbeRoutes, "GET", http::literal_segments(path));
  return match ? std::optional(match->route->handler) : std::nullopt;
}

}  // namespace

bool is_monitoring_path(std::string_view path) {
  return probe_at(path).has_value();
}

Routes::Routes(api::Services& services, metrics::MetricsOptions metrics, WhyNotReady why_not_ready)
    : metrics_(services, std::move(metrics)),
      why_not_ready_(std::move(why_not_ready)),
      router_(std::make_unique<Router>(services)) {}

Routes::~Routes() {
  router_->services().clients.rest_proxy = nullptr;
  router_->services().clients.schema_registry = nullptr;
  if (registry_ != nullptr) registry_->cancel();
}

http_ports::RegistryPort& Routes::open_registry(std::unique_ptr<http_ports::Host> readers,
                                                std::unique_ptr<http_ports::Host> writer) {
  api::Services& services = router_->services();
  registry_ =
      std::make_unique<http_ports::RegistryPort>(services, std::move(readers), std::move(writer));
  return *(services.clients.schema_registry = registry_.get());
}

wire::Result<http_ports::RestPort*> Routes::open_rest_proxy(std::unique_ptr<http_ports::Host> host,
                                                            const http_ports::RestRoom& room) {
  auto port = http_ports::RestPort::open(router_->services(), std::move(host), room);
  if (!port.ok()) return port.error();
  rest_proxy_ = *std::move(port);
  return router_->services().clients.rest_proxy = rest_proxy_.get();
}

http_ports::RedpandaAdmin& Routes::open_redpanda_admin(std::unique_ptr<http_ports::Host> host) {
  redpanda_admin_ =
      std::make_unique<http_ports::RedpandaAdmin>(router_->services(), std::move(host));
  return *redpanda_admin_;
}

void Routes::add(Route route) {
  router_->add(std::move(route));
}

void Routes::describe(const Usage& usage) {
  router_->describe(usage);
}

void Routes::open(std::unique_ptr<http_ports::Host> host) {
  router_->open(std::move(host));
  add_console_api(*router_);
  has_console_ = router_->services().config->get_bool(kConsoleConfig);
}

void Routes::serve(const http::ServerRequest& request, wire::Reply<http::ServerResponse> reply) {
  if (request.path.starts_with("/api/")) return router_->serve(request, std::move(reply));
  if (request.method != "GET") {
    http::ServerResponse refusal = http::plain_response(405, "this can only be read");
    refusal.headers.emplace_back("Allow", "GET, HEAD");
    return reply(std::move(refusal));
  }
  const std::optional<Probe> probe = probe_at(request.path);
  if (probe == Probe::kAlive) return reply(http::plain_response(200, "ok"));
  if (probe == Probe::kServing || probe == Probe::kInSync) {
    std::string why_not =
        why_not_ready_(probe == Probe::kServing ? Readiness::kServing : Readiness::kInSync);
    if (why_not.empty()) return reply(http::plain_response(200, "ok"));
    return reply(http::plain_response(503, std::move(why_not)));
  }
  if (probe == Probe::kMetrics) {
    return metrics_.write([reply = std::move(reply)](std::vector<std::string> page) mutable {
      reply({.status = 200, .content_type = metrics::kExpositionType, .body = std::move(page)});
    });
  }
  if (has_console_) {
    if (auto file = web_file(request.path)) return reply(*std::move(file));
  }
  if (request.path == "/") return reply(http::plain_response(200, kPaths));
  reply(http::plain_response(404, std::string("there is nothing here; there is\n") + kPaths));
}

}  // namespace console
