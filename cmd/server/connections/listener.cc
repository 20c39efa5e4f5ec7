#include "cmd/server/connections/listener.h"

#include <algorithm>
#include <cstring>
#include <utility>
#include <vector>

#include <errno.h>
#include <fcntl.h>
#include <fmt/core.h>
#include <sys/socket.h>
#include <unistd.h>

#include "cmd/os/ip_address.h"
#include "cmd/os/listen.h"
#include "cmd/os/resolve.h"
#include "cmd/os/socket_io.h"
#include "cmd/server/net/host_name_wait.h"
#include "wire/base/check.h"
#include "wire/base/log.h"

namespace server {
namespace {

constexpr int kAcceptsPerTurn = 64;
constexpr wire::DurationMs kDescriptorsWaitMs = 1'000;

wire::Error failure(std::string detail) {
  return {wire::ErrorCode::kUnknownServerError, std::move(detail)};
}

// Java's 0.0.0.0 takes IPv6 too, and so do those who write it.
bool is_every_host(const std::string& host) {
  return host.empty() || host == "0.0.0.0" || host == "::";
}

// With a clock it waits for a name that does not resolve yet.
wire::Result<os::Endpoint> resolve(const ListenerOptions& options, const wire::Clock* clock) {
  if (is_every_host(options.host)) return os::every_address(options.port);
  std::vector<os::Endpoint> found;
  const auto look_up = [&] {
    os::Resolution resolution = os::resolve(options.host);
    found = std::move(resolution.endpoints);
    return resolution.error;
  };
  const auto sleep = [](wire::DurationMs ms) { ::usleep(static_cast<useconds_t>(ms * 1'000)); };
  const int error = clock == nullptr ? look_up()
                                     : wait_for_host_name(
                                           fmt::format("{}: \"{}\"", options.setting, options.host),
                                           {.look_up = look_up, .sleep = sleep, .clock = *clock});
  if (error != 0 || found.empty()) {
    return failure(fmt::format(
        "{}: \"{}\" is not an address of this machine ({}); use an IP address, "
        "or nothing for every interface",
        options.setting, options.host, error != 0 ? os::resolve_error_text(error) : "no address"));
  }
  // IPv4 first, as Java resolves "localhost".
  const auto v4 = std::find_if(found.begin(), found.end(),
                               [](const os::Endpoint& each) { return each.family() == AF_INET; });
  return (v4 == found.end() ? found.front() : *v4).with_port(options.port);
}

// On loopback the default of many systems, bbr, halves the throughput.  Where there is no cubic the
// default stays.
void spare_loopback(int socket, const os::IpAddress& peer) {
  if (peer.is_loopback()) os::set_congestion_control(socket, "cubic");
}

wire::Error cannot_listen(const ListenerOptions& options, int error) {
  const std::string where =
      fmt::format("{}:{}", options.host.empty() ? "*" : options.host, options.port);
  if (error == EADDRINUSE) {
    return failure(
        fmt::format("listener {}: {} is in use by another program; stop it, or choose another "
                    "port in `{}` (--port for dev)",
                    options.name, where, options.setting));
  }
  return failure(fmt::format("listener {}: {}: {}", options.name, where, std::strerror(error)));
}

wire::Result<int> bind_socket(const ListenerOptions& options, const wire::Clock* clock) {
  auto address = resolve(options, clock);
  if (!address.ok()) return address.error();
  const int socket = os::open_listener(*address);
  if (socket < 0)
    return failure(
        fmt::format("no socket for listener {}: {}", options.name, std::strerror(errno)));
  if (!options.congestion_control.empty() &&
      !os::set_congestion_control(socket, options.congestion_control)) {
    const int error = errno;
    ::close(socket);
    return failure(fmt::format("odradek.tcp.congestion.control: \"{}\": {}; {}",
                               options.congestion_control, std::strerror(error),
                               os::kCongestionControlHint));
  }
  if (::bind(socket, address->get(), address->size()) != 0) {
    const int error = errno;
    ::close(socket);
    return cannot_listen(options, error);
  }
  return socket;
}

}  // namespace

wire::Result<std::string> numeric_host(const std::string& host) {
  if (is_every_host(host)) return host;
  const auto address = resolve({.host = host}, nullptr);
  if (!address.ok()) return address.error();
  return address->ip().text();
}

wire::Status check_port_is_free(const std::string& name, const std::string& host, uint16_t port) {
  const auto socket = bind_socket({.name = name, .host = host, .port = port}, nullptr);
  if (!socket.ok()) return socket.error();
  ::close(*socket);
  return {};
}

wire::Result<std::unique_ptr<Listener>> Listener::open(Shard& shard, ListenerOptions options) {
  const auto socket = bind_socket(options, &shard.clock());
  if (!socket.ok()) return socket.error();
  const os::SocketAddress bound = os::local_address(*socket);
  return std::unique_ptr<Listener>(
      new Listener(shard, std::move(options), *socket, bound.ip.text(), bound.port));
}

Listener::Listener(Shard& shard, ListenerOptions options, int socket, std::string address,
                   uint16_t port)
    : shard_(shard),
      options_(std::move(options)),
      socket_(socket),
      address_(std::move(address)),
      port_(port) {}

Listener::~Listener() {
  shard_.cancel(resume_timer_);
  if (poll_ != nullptr) {
    uv_poll_stop(poll_);
    uv_close(reinterpret_cast<uv_handle_t*>(poll_),
             [](uv_handle_t* handle) { delete reinterpret_cast<uv_poll_t*>(handle); });
  }
  ::close(socket_);
}

wire::Status Listener::accept_from(ClientConnections& connections) {
  acceptor_ = std::make_unique<Acceptor>(shard_, *this, connections);
  return accept_to([this](int socket) { acceptor_->take(socket); });
}

wire::Status Listener::accept_to(wire::Callback<void(int socket)> take) {
  // Two that share an address may both bind to it, but not both listen.
  if (::listen(socket_, options_.backlog) != 0) return cannot_listen(options_, errno);
  take_ = std::move(take);
  poll_ = new uv_poll_t;
  poll_->data = this;
  CHECK(uv_poll_init(shard_.loop(), poll_, socket_) == 0);
  poll();
  return {};
}

wire::Result<int> Listener::listen_elsewhere() {
  if (::listen(socket_, options_.backlog) != 0) return cannot_listen(options_, errno);
  const int copy = ::fcntl(socket_, F_DUPFD_CLOEXEC, 0);
  if (copy < 0) return cannot_listen(options_, errno);
  return copy;
}

void Listener::poll() {
  uv_poll_start(poll_, UV_READABLE, [](uv_poll_t* handle, int, int) {
    static_cast<Listener*>(handle->data)->accept_waiting();
  });
}

void Listener::pause() {
  if (std::exchange(paused_, true)) return;
  uv_poll_stop(poll_);
}

void Listener::resume() {
  if (std::exchange(paused_, false)) poll();
}

void Listener::accept_waiting() {
  for (int i = 0; i < kAcceptsPerTurn && !paused_; ++i) {
    os::IpAddress peer;
    const int accepted = os::accept_client(socket_, &peer);
    if (accepted >= 0) {
      if (options_.congestion_control.empty()) spare_loopback(accepted, peer);
      take_(accepted);
      continue;
    }
    if (errno == ECONNABORTED || errno == EINTR) continue;
    if (errno == EMFILE || errno == ENFILE) wait_for_descriptors();
    return;
  }
}

// Asking again at once would only keep the loop busy.
void Listener::wait_for_descriptors() {
  wire::log::warn(
      "clients of listener {} have to wait: this process has no file descriptor left (raise "
      "`ulimit -n`)",
      options_.name);
  pause();
  resume_timer_ = shard_.schedule(kDescriptorsWaitMs, [this] { resume(); });
}

}  // namespace server
