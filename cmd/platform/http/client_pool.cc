// ConnectionPool::send() is in client.cc, beside the code that writes and reads HTTP.
#include "cmd/platform/http/client_pool.h"

#include <algorithm>
#include <utility>

namespace http {
namespace {

constexpr size_t kIdleConnectionsMax = 8;
// A firewall may forget an older connection, and then a request on it would wait for its timeout.
constexpr std::chrono::seconds kIdleAgeMax{20};

}  // namespace

std::unique_ptr<ClientSocket> ConnectionPool::take(const Url& server) {
  const auto now = std::chrono::steady_clock::now();
  const std::lock_guard lock(mutex_);
  std::erase_if(idle_, [now](const Idle& each) { return each.until < now; });
  const auto found = std::ranges::find_if(idle_, [&server](const Idle& each) {
    return each.server.has_tls == server.has_tls && each.server.host == server.host &&
           each.server.port == server.port;
  });
  if (found == idle_.end()) return nullptr;
  std::unique_ptr<ClientSocket> socket = std::move(found->socket);
  idle_.erase(found);
  socket->restart_timeout();
  return socket;
}

void ConnectionPool::keep(const Url& server, std::unique_ptr<ClientSocket> socket) {
  const std::lock_guard lock(mutex_);
  if (idle_.size() == kIdleConnectionsMax) idle_.erase(idle_.begin());
  idle_.push_back({server, std::move(socket), std::chrono::steady_clock::now() + kIdleAgeMax});
}

}  // namespace http
