#include "cmd/shims/stand_in_ports.h"

#include <array>
#include <cerrno>
#include <chrono>
#include <cstring>
#include <utility>

#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include "cmd/os/listen.h"
#include "wire/base/log.h"

namespace cli::shims {
namespace {

constexpr std::chrono::milliseconds kTalkLimit{1'000};
constexpr int kNoDescriptorPauseMs = 100;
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

void talk_as_zookeeper(int connection) {
  using std::chrono::steady_clock;
  const auto end = steady_clock::now() + kTalkLimit;
  std::string request;
  std::array<char, 1024> piece{};
  while (true) {
    // Of the whole request: who sends a byte now and then does not keep the others waiting.
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(end - steady_clock::now());
    pollfd awaited{connection, POLLIN, 0};
    if (left.count() <= 0 || ::poll(&awaited, 1, static_cast<int>(left.count())) <= 0) return;
    const ssize_t got = ::recv(connection, piece.data(), piece.size(), 0);
    if (got <= 0) return;
    request.append(piece.data(), static_cast<size_t>(got));
    if (const auto answer = zookeeper_answer(request)) {
      ::send(connection, answer->data(), answer->size(), MSG_NOSIGNAL);
      return;
    }
  }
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

std::optional<std::string> zookeeper_answer(std::string_view request) {
  if (request.size() < 4) return std::nullopt;
  return request.starts_with("ruok") ? "imok" : "";
}

ZookeeperPort::ZookeeperPort(uint16_t port) : socket_(open_stand_in_port(port)) {
  if (stop_.descriptor() < 0) {
    wire::log::warn("the ports of other services are open and not answered: {}",
                    std::strerror(errno));
  } else if (socket_ >= 0) {
    thread_ = std::thread([this] { serve(); });
  }
}

ZookeeperPort::~ZookeeperPort() {
  stop_.set();
  if (thread_.joinable()) thread_.join();
  if (socket_ >= 0) ::close(socket_);
}

void ZookeeperPort::serve() const {
  std::array<pollfd, 2> awaited{{{stop_.descriptor(), POLLIN, 0}, {socket_, POLLIN, 0}}};
  while (::poll(awaited.data(), awaited.size(), -1) >= 0 || errno == EINTR) {
    if (awaited[0].revents != 0) return;
    if ((awaited[1].revents & POLLIN) == 0) continue;
    const int connection = os::accept_client(socket_);
    if (connection < 0) {
      // Without a descriptor for it the connection goes on waiting, and poll() with it returning.
      ::poll(nullptr, 0, kNoDescriptorPauseMs);
      continue;
    }
    talk_as_zookeeper(connection);
    ::close(connection);
  }
}

}  // namespace cli::shims
