#include "cmd/platform/http/client_socket.h"

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <cstring>
#include <limits>
#include <memory>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include "cmd/platform/os/dial.h"
#include "cmd/platform/os/event.h"
#include "cmd/platform/os/resolve.h"
#include "cmd/platform/os/socket_io.h"

namespace http {
namespace {

using std::chrono::milliseconds;
using std::chrono::steady_clock;

// poll() takes an int.
steady_clock::time_point time_after(wire::DurationMs ms) {
  return steady_clock::now() +
         milliseconds(std::clamp<wire::DurationMs>(ms, 0, std::numeric_limits<int>::max()));
}

wire::Error system_failure(int error) {
  if (error == EINTR) return {wire::ErrorCode::kOperationNotAttempted, "interrupted by a signal"};
  return {wire::ErrorCode::kNetworkException, std::strerror(error)};
}

// A lookup has no timeout and cannot be cancelled.  It runs on a thread that may outlive the request.
struct Lookup {
  void run(const Url& url) {
    os::Resolution found = os::resolve(url.host, url.port);
    endpoints = std::move(found.endpoints);
    error = found.error;
    finished.set();
  }

  os::Event finished;
  std::vector<os::Endpoint> endpoints;
  std::atomic<int> error = 0;  // its store publishes `endpoints`
};

}  // namespace

ClientSocket::ClientSocket(const ClientOptions& options)
    : options_(options), end_(time_after(options.timeout_ms)) {}

ClientSocket::~ClientSocket() {
  close();
}

void ClientSocket::restart_timeout() {
  end_ = time_after(options_.timeout_ms);
}

void ClientSocket::close() {
  tls_.reset();
  if (socket_ >= 0) ::close(std::exchange(socket_, -1));
}

wire::Status ClientSocket::wait(int fd, short events, Time end) const {
  const auto left = std::chrono::ceil<milliseconds>(end - steady_clock::now());
  if (left.count() <= 0) return system_failure(ETIMEDOUT);
  pollfd polled[] = {{fd, events, 0}, {options_.cancelled, POLLIN, 0}};
  const int ready = ::poll(polled, 2, static_cast<int>(left.count()));
  if (ready < 0) return system_failure(errno);
  if (polled[1].revents != 0) return system_failure(ECANCELED);
  if (ready == 0) return system_failure(ETIMEDOUT);
  return {};
}

wire::Status ClientSocket::connect(const Url& url) {
  const auto lookup = std::make_shared<Lookup>();
  if (lookup->finished.descriptor() < 0) return system_failure(errno);
  std::thread([lookup, url] { lookup->run(url); }).detach();
  if (auto found = wait(lookup->finished.descriptor(), POLLIN, end_); !found.ok()) return found;
  if (const int error = lookup->error; error != 0)
    return wire::Error{wire::ErrorCode::kNetworkException, os::resolve_error_text(error)};

  wire::Status connected = system_failure(EADDRNOTAVAIL);
  for (const os::Endpoint& endpoint : lookup->endpoints) {
    connected = connect_to(endpoint);
    if (connected.ok() || connected.error().code != wire::ErrorCode::kNetworkException) break;
  }
  if (connected.ok() && url.has_tls)
    tls_.emplace(options_.tls, socket_, tls::TlsStream::Side::kClient, url.host);
  return connected;
}

wire::Status ClientSocket::connect_to(const os::Endpoint& endpoint) {
  close();
  const os::Dialed dialed = os::dial(endpoint, {.no_delay = true});
  socket_ = dialed.socket;
  if (dialed.error == 0) return {};
  if (!dialed.is_under_way()) return system_failure(dialed.error);
  const Time end = std::min(end_, time_after(options_.connect_timeout_ms));
  if (auto ready = wait(socket_, POLLOUT, end); !ready.ok()) return ready;
  if (const int error = os::dial_error(socket_); error != 0) return system_failure(error);
  return {};
}

wire::Error ClientSocket::failure(int error) const {
  // A certificate that is refused now is refused on a retry, too.
  if (tls_ && !tls_->failure().empty()) return {wire::ErrorCode::kInvalidConfig, tls_->failure()};
  return system_failure(error);
}

wire::Result<size_t> ClientSocket::write_some(std::string_view bytes) {
  const iovec piece{const_cast<char*>(bytes.data()), bytes.size()};
  while (true) {
    const ssize_t sent =
        tls_ ? tls_->send({&piece, 1}) : ::send(socket_, bytes.data(), bytes.size(), MSG_NOSIGNAL);
    if (sent >= 0) return static_cast<size_t>(sent);
    if (errno != EAGAIN) return failure(errno);
    // During the handshake it is the server's turn.
    const short events = tls_ && !tls_->is_established() ? POLLIN : POLLOUT;
    if (auto ready = wait(socket_, events, end_); !ready.ok()) return ready.error();
  }
}

wire::Result<size_t> ClientSocket::read_some(std::span<char> into) {
  const iovec piece{into.data(), into.size()};
  while (true) {
    const ssize_t size =
        tls_ ? tls_->receive({&piece, 1}) : ::recv(socket_, into.data(), into.size(), 0);
    if (size >= 0) return static_cast<size_t>(size);
    if (errno != EAGAIN) return failure(errno);
    // On a kept connection, a server with Nagle's algorithm would hold its body back for 40 ms.
    os::acknowledge_now(socket_);
    if (auto ready = wait(socket_, POLLIN, end_); !ready.ok()) return ready.error();
  }
}

}  // namespace http
