#include "cmd/platform/os/socket_io.h"

#include <algorithm>
#include <array>

#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

namespace os {

ssize_t send_pieces(int socket, std::span<const iovec> pieces, Follows /*follows*/) {
  msghdr message{};
  message.msg_iov = const_cast<iovec*>(pieces.data());
  message.msg_iovlen = static_cast<decltype(message.msg_iovlen)>(pieces.size());
  return ::sendmsg(socket, &message, MSG_NOSIGNAL);
}

ssize_t send_file(int socket, int file, off_t position, size_t size) {
  std::array<char, size_t{64} << 10> part;
  const ssize_t count = ::pread(file, part.data(), std::min(size, part.size()), position);
  if (count <= 0) return count;
  return ::send(socket, part.data(), static_cast<size_t>(count), MSG_NOSIGNAL);
}

// Darwin reports kqueue's EV_EOF as POLLHUP.  Other systems show the end only after the last byte.
bool has_peer_closed(int socket) {
  pollfd polled{.fd = socket, .events = POLLIN, .revents = 0};
  if (::poll(&polled, 1, 0) <= 0) return false;
  char byte = 0;
  return polled.revents != POLLIN || ::recv(socket, &byte, 1, MSG_PEEK) <= 0;
}

}  // namespace os
