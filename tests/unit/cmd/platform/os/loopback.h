// Sockets on 127.0.0.1, at ports that the system chooses.
#pragma once

#include <cstdint>

#include <netinet/in.h>
#include <poll.h>
#include <unistd.h>

#include "cmd/platform/os/dial.h"
#include "cmd/platform/os/listen.h"
#include "tests/unit/cmd/eventually.h"
#include "wire/base/check.h"

namespace os {

struct ClosedAtEnd {
  explicit ClosedAtEnd(int descriptor) : fd(descriptor) {}
  ~ClosedAtEnd() { ::close(fd); }
  ClosedAtEnd(const ClosedAtEnd&) = delete;
  ClosedAtEnd& operator=(const ClosedAtEnd&) = delete;

  const int fd;
};

inline Endpoint loopback_at(uint16_t port) {
  return Endpoint::of({.ip = IpAddress::of_v4(INADDR_LOOPBACK), .port = port});
}

inline Endpoint endpoint_of(int socket) {
  return Endpoint::of(local_address(socket));
}

inline bool connect_to_loopback(int socket, uint16_t port) {
  const Endpoint server = loopback_at(port);
  return ::connect(socket, server.get(), server.size()) == 0;
}

// Returns the port that the system has chosen.
inline uint16_t bind_to_loopback(int socket) {
  const Endpoint any = loopback_at(0);
  CHECK(::bind(socket, any.get(), any.size()) == 0);
  return endpoint_of(socket).port();
}

inline int option_of(int socket, int level, int name) {
  int value = -1;
  socklen_t size = sizeof(value);
  ::getsockopt(socket, level, name, &value, &size);
  return value;
}

// Only a test that fails waits so long.
inline bool becomes_ready(int descriptor, short events, int limit_ms = kPatienceOfTestMs) {
  pollfd polled{.fd = descriptor, .events = events, .revents = 0};
  return ::poll(&polled, 1, limit_ms) == 1;
}

// The two ends of a connection.  Only the client's blocks.
struct LoopbackConnection {
  ClosedAtEnd listener{listen_on(loopback_at(0), 1)};
  ClosedAtEnd client{dial(endpoint_of(listener.fd), {.block_ms = kPatienceOfTestMs}).socket};
  ClosedAtEnd server{becomes_ready(listener.fd, POLLIN) ? accept_client(listener.fd) : -1};
};

}  // namespace os
