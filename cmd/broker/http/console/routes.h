// What the HTTP port answers to which path.
//
//   /healthz   200 while the loop turns: for who restarts what hangs
//   /readyz    200 while clients are served, else 503 and why not: for who sends traffic
//   /readyz/in-sync   the same, and the broker's replicas are in sync: for rolling restarts
//   /metrics   for Prometheus (metrics_page.h)
//   /api/v1/   JSON: the console's facts and the controls of tests (route.h)
//   the rest   the console's pages, with odradek.http.console (web_files.h)
//
// Lives on shard 0.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "cmd/broker/api/services.h"
#include "cmd/broker/http/console/route.h"
#include "cmd/broker/metrics/metrics_page.h"
#include "cmd/platform/http/server.h"
#include "wire/base/reply.h"

namespace http_ports {
class Host;
class RedpandaAdmin;
class RegistryPort;
class RestPort;
struct RestRoom;
}  // namespace http_ports

namespace console {

class Router;

enum class Readiness : uint8_t { kServing, kInSync };

// Whether it is the path of a probe or of the metrics, which need no login.
bool is_monitoring_path(std::string_view path);

class Routes {
 public:
  // Empty: the node is ready.
  using WhyNotReady = std::function<std::string(Readiness)>;

  // REQUIRES: services outlives this.
  Routes(api::Services& services, metrics::MetricsOptions metrics, WhyNotReady why_not_ready);
  // Gives up what the worker threads are doing, and waits for them.
  ~Routes();

  void add(Route route);
  // See Router::describe().
  void describe(const Usage& usage);
  // The HTTP port is about to open.  Until then there is nothing under /api/.
  void open(std::unique_ptr<http_ports::Host> host);

  // Turns the schema registry on, which has ports of its own.
  http_ports::RegistryPort& open_registry(std::unique_ptr<http_ports::Host> readers,
                                          std::unique_ptr<http_ports::Host> writer);
  // The same for the REST proxy, after the registry, and for the routes of Redpanda's admin API.
  wire::Result<http_ports::RestPort*> open_rest_proxy(std::unique_ptr<http_ports::Host> host,
                                                      const http_ports::RestRoom& room);
  http_ports::RedpandaAdmin& open_redpanda_admin(std::unique_ptr<http_ports::Host> host);

  void serve(const http::ServerRequest& request, wire::Reply<http::ServerResponse> reply);

 private:
  metrics::MetricsPage metrics_;
  const WhyNotReady why_not_ready_;
  std::unique_ptr<http_ports::RegistryPort> registry_;  // the router's threads use it
  const std::unique_ptr<Router> router_;
  std::unique_ptr<http_ports::RestPort> rest_proxy_;  // its threads use the registry
  std::unique_ptr<http_ports::RedpandaAdmin> redpanda_admin_;
  bool has_console_ = false;
};

}  // namespace console
