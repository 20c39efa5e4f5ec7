// What tests need of sockets and files, in forms that work on Linux and on macOS.
#pragma once

#include <array>
#include <cerrno>
#include <cstdlib>
#include <span>
#include <string_view>

#include <fcntl.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include "cmd/platform/os/child_process.h"
#include "cmd/platform/os/descriptor.h"
#include "cmd/platform/os/event.h"
#include "cmd/platform/os/listen.h"

namespace os {

inline bool open_nonblocking_pair(std::span<int, 2> ends) {
  return open_socket_pair(ends) && ::fcntl(ends[0], F_SETFL, O_NONBLOCK) == 0 &&
         ::fcntl(ends[1], F_SETFL, O_NONBLOCK) == 0;
}

inline int open_nameless_file() {
  char path[] = "/tmp/odradek-file-XXXXXX";
  const int file = ::mkstemp(path);
  if (file >= 0) ::unlink(path);
  return file;
}

// Darwin ignores MSG_DONTWAIT when it sends.
inline ssize_t send_without_waiting(int socket, std::string_view bytes) {
  const int flags = ::fcntl(socket, F_GETFL);
  ::fcntl(socket, F_SETFL, flags | O_NONBLOCK);
  const ssize_t sent = ::send(socket, bytes.data(), bytes.size(), MSG_NOSIGNAL);
  ::fcntl(socket, F_SETFL, flags);
  return sent;
}

// -1 once `stopped` is set.  Only on Linux does a shutdown() of the listener end an accept().
inline int accept_until(const Event& stopped, int listener) {
  std::array<pollfd, 2> polled{{{stopped.descriptor(), POLLIN, 0}, {listener, POLLIN, 0}}};
  while (::poll(polled.data(), polled.size(), -1) < 0 && errno == EINTR) {
  }
  return polled[0].revents != 0 ? -1 : ::accept(listener, nullptr, nullptr);
}

inline constexpr char kNoSecondLoopback[] = "needs 127.0.0.2: sudo ifconfig lo0 alias 127.0.0.2";

inline bool has_second_loopback() {
  const Descriptor listener(
      listen_on(Endpoint::of({.ip = *IpAddress::parse("127.0.0.2"), .port = 0}), 1));
  return listener.is_open() || errno != EADDRNOTAVAIL;
}

}  // namespace os
