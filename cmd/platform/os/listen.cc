#include "cmd/platform/os/listen.h"

#include <cerrno>

#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include "cmd/platform/os/sockets.h"

namespace os {
namespace {

int open_tcp_socket(const Endpoint& where) {
  return open_socket(where.family(), SOCK_STREAM, Blocking::kNo);
}

}  // namespace

Endpoint every_address(uint16_t port) {
  return Endpoint::of({.ip = IpAddress(), .port = port});
}

int open_listener(Endpoint& where) {
  int socket = open_tcp_socket(where);
  if (socket < 0 && errno == EAFNOSUPPORT && where.ip() == IpAddress()) {
    where = Endpoint::of({.ip = IpAddress::of_v4(INADDR_ANY), .port = where.port()});
    socket = open_tcp_socket(where);
  }
  if (socket < 0) return -1;
  const int on = 1;
  const int off = 0;
  ::setsockopt(socket, SOL_SOCKET, SO_REUSEADDR, &on, sizeof(on));
  // Accepted sockets inherit it.  As in Apache Kafka, the system's tcp_keepalive_* settings give the times.
  ::setsockopt(socket, SOL_SOCKET, SO_KEEPALIVE, &on, sizeof(on));
  if (where.family() == AF_INET6)
    ::setsockopt(socket, IPPROTO_IPV6, IPV6_V6ONLY, &off, sizeof(off));
  return socket;
}

int listen_on(Endpoint where, int backlog) {
  const int socket = open_listener(where);
  if (socket < 0) return -1;
  if (bind_listener(socket, where) && ::listen(socket, backlog) == 0) return socket;
  const int why = errno;
  ::close(socket);
  errno = why;
  return -1;
}

int accept_client(int listener, IpAddress* peer) {
  sockaddr_storage storage{};
  socklen_t size = sizeof(storage);
  auto* const address = reinterpret_cast<sockaddr*>(&storage);
  const int socket = accept_socket(listener, address, &size, Blocking::kNo);
  if (socket >= 0 && peer != nullptr) *peer = IpAddress::of(address).value_or(IpAddress());
  return socket;
}

}  // namespace os
