#include "cmd/platform/os/dial.h"

#include <cerrno>

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <unistd.h>

#include "cmd/platform/os/socket_io.h"
#include "cmd/platform/os/sockets.h"

namespace os {
namespace {

// Before the connect, which settles the scale of the TCP window.
void apply_dial_options(int socket, const DialOptions& options) {
  const auto set = [socket](int level, int name, int value) {
    ::setsockopt(socket, level, name, &value, sizeof(value));
  };
  if (options.block_ms > 0) limit_blocking(socket, options.block_ms);
  if (options.no_delay) set(IPPROTO_TCP, TCP_NODELAY, 1);
  if (options.keep_alive) set(SOL_SOCKET, SO_KEEPALIVE, 1);
  if (options.send_buffer_bytes > 0) set(SOL_SOCKET, SO_SNDBUF, options.send_buffer_bytes);
  if (options.receive_buffer_bytes > 0) set(SOL_SOCKET, SO_RCVBUF, options.receive_buffer_bytes);
}

}  // namespace

Dialed dial(const Endpoint& to, const DialOptions& options) {
  const Blocking blocking = options.block_ms > 0 ? Blocking::kYes : Blocking::kNo;
  const int socket = open_socket(to.family(), SOCK_STREAM, blocking);
  if (socket < 0) return {.socket = -1, .error = errno};
  apply_dial_options(socket, options);
  const int error = connect_socket(socket, to, options.block_ms);
  // A signal ends only the wait: the connect goes on.
  if (error == 0 || error == EINPROGRESS || error == EINTR)
    return {.socket = socket, .error = error};
  ::close(socket);
  return {.socket = -1, .error = error};
}

int dial_error(int socket) {
  int error = 0;
  socklen_t size = sizeof(error);
  return ::getsockopt(socket, SOL_SOCKET, SO_ERROR, &error, &size) == 0 ? error : errno;
}

}  // namespace os
