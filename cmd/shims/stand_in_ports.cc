#include "cmd/shims/stand_in_ports.h"

#include <cerrno>
#include <chrono>
#include <cstring>
#include <utility>

#include "cmd/platform/os/listen.h"
#include "wire/base/log.h"

namespace cli::shims {
namespace {

constexpr std::chrono::milliseconds kTalkLimit{1'000};
constexpr int kStandInBacklog = 16;

// -1 if it is not open.
int open_stand_in_port(uint16_t port) {
  const int socket = os::listen_on(os::every_address(port), kStandInBacklog);
  if (socket < 0) {
    wire::log::warn("port {}, where Redpanda would answer HTTP, is not open: {}", port,
                    std::strerror(errno));
  }
  return socket;
}

}  // namespace

http::ServerResponse redpanda_http_answer(const http::ServerRequest& request) {
  const bool is_ready = request.method == "GET" && request.path == "/v1/status/ready";
  http::ServerResponse response{.status = is_ready ? 200 : 404, .content_type = "application/json"};
  response.body.emplace_back(
      is_ready ? "{\"status\": \"ready\"}\n"
               : "{\"code\": 404, \"message\": \"This is Odradek, which has no admin API or HTTP "
                 "proxy. --schema-registry-addr starts its schema registry\"}\n");
  return response;
}

void RedpandaHttpPorts::open(const std::vector<uint16_t>& ports) {
  for (const uint16_t port : ports) {
    const int socket = open_stand_in_port(port);
    if (socket < 0) continue;
    auto server = http::Server::start(
        socket, {.timeout_ms = kTalkLimit.count(), .keeps_alive = false},
        [](const http::ServerRequest& request, wire::Reply<http::ServerResponse> reply) {
          reply(redpanda_http_answer(request));
        });
    if (server.ok()) {
      servers_.push_back(*std::move(server));
    } else {
      wire::log::warn("port {}, where Redpanda would answer HTTP, is not open: {}", port,
                      server.error().detail);
    }
  }
}

}  // namespace cli::shims
