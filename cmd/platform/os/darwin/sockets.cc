#include "cmd/platform/os/sockets.h"

#include <cerrno>

#include <netinet/in.h>
#include <unistd.h>

#include "cmd/platform/os/descriptor.h"
#include "cmd/platform/os/listen.h"
#include "cmd/platform/os/local_socket.h"
#include "cmd/platform/os/socket_io.h"

namespace os {
namespace {

bool is_bound_by_another(Endpoint where) {
  const Descriptor probe(open_listener(where));
  return ::bind(probe.get(), where.get(), where.size()) != 0 && errno == EADDRINUSE;
}

// With SO_REUSEADDR, Darwin refuses only the very same address.  A broker on 127.0.0.1 would take the
// clients of a container that publishes the port on all addresses.
bool overlaps_another(const Endpoint& where) {
  const auto v4 = [&](uint32_t address) {
    return Endpoint::of({.ip = IpAddress::of_v4(address), .port = where.port()});
  };
  if (where.ip().is_any())
    return is_bound_by_another(v4(INADDR_LOOPBACK)) || is_bound_by_another(v4(INADDR_ANY));
  return is_bound_by_another(where.ip().is_v4() ? v4(INADDR_ANY) : every_address(where.port()));
}

}  // namespace

bool bind_listener(int socket, const Endpoint& where) {
  if (where.port() != 0 && overlaps_another(where)) {
    errno = EADDRINUSE;
    return false;
  }
  return ::bind(socket, where.get(), where.size()) == 0;
}

bool is_same_user(int connection) {
  uid_t user = 0;
  gid_t group = 0;
  return ::getpeereid(connection, &user, &group) == 0 && (user == ::geteuid() || user == 0);
}

std::optional<int> unacknowledged_bytes(int socket) {
  int bytes = 0;
  socklen_t size = sizeof(bytes);
  if (::getsockopt(socket, SOL_SOCKET, SO_NWRITE, &bytes, &size) != 0) return std::nullopt;
  return bytes;
}

bool set_congestion_control(int /*socket*/, std::string_view /*name*/) {
  errno = ENOTSUP;
  return false;
}

void acknowledge_now(int /*socket*/) {}

}  // namespace os
