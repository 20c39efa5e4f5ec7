#include "cmd/cli/broker/idle_ports.h"

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <utility>

#include "cmd/cli/container/this_container.h"
#include "cmd/platform/os/listen.h"
#include "wire/base/log.h"
#include "wire/base/number.h"
#include "wire/base/text.h"

namespace cli {

void IdlePorts::open(uint16_t port, const std::string& why) {
  constexpr int kBacklog = 16;
  const int socket = os::listen_on(os::every_address(port), kBacklog);
  if (socket < 0)
    return wire::log::warn("{}, and port {} is not open: {}", why, port, std::strerror(errno));
  auto server = http::Server::start(
      socket, {.timeout_ms = 1'000, .keeps_alive = false},
      [why](const http::ServerRequest& request, wire::Reply<http::ServerResponse> reply) {
        // Redpanda's health checks ask for this, also where its admin API stays off.
        const bool is_probe = request.method == "GET" && request.path == "/v1/status/ready";
        reply(is_probe ? http::plain_response(200, R"({"status": "ready"})")
                       : http::plain_response(404, why));
      });
  if (!server.ok())
    return wire::log::warn("{}, and port {} is not open: {}", why, port, server.error().detail);
  servers_.push_back(*std::move(server));
  wire::log::info("port {} only accepts connections, for fixtures that wait for it: {}", port, why);
}

void IdlePorts::open_jmx_port() {
  if (!container::is_in_image()) return;
  for (const char* variable : {"KAFKA_JMX_PORT", "JMX_PORT"}) {
    const char* const text = std::getenv(variable);
    const auto port = wire::parse_number<uint16_t>(wire::trim(text == nullptr ? "" : text));
    if (port > 0)
      return open(*port, "there is no JMX; odradek.http.listener has metrics for Prometheus");
  }
}

}  // namespace cli
