#include "cmd/os/socket_io.h"

#include <linux/sockios.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/sendfile.h>
#include <sys/socket.h>
#include <sys/time.h>

namespace os {

ssize_t send_pieces(int socket, std::span<const iovec> pieces, Follows follows) {
  msghdr message{};
  message.msg_iov = const_cast<iovec*>(pieces.data());
  message.msg_iovlen = pieces.size();
  return ::sendmsg(socket, &message, MSG_NOSIGNAL | (follows == Follows::kMore ? MSG_MORE : 0));
}

ssize_t send_file(int socket, int file, off_t position, size_t size) {
  return ::sendfile(socket, file, &position, size);
}

void limit_blocking(int socket, wire::DurationMs limit_ms) {
  const timeval limit{.tv_sec = static_cast<time_t>(limit_ms / 1000),
                      .tv_usec = static_cast<suseconds_t>(limit_ms % 1000 * 1000)};
  ::setsockopt(socket, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof(limit));
  ::setsockopt(socket, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof(limit));
}

std::optional<int> unacknowledged_bytes(int socket) {
  int bytes = 0;
  if (::ioctl(socket, SIOCOUTQ, &bytes) != 0) return std::nullopt;
  return bytes;
}

bool has_peer_closed(int socket) {
  pollfd polled{.fd = socket, .events = POLLRDHUP, .revents = 0};
  return ::poll(&polled, 1, 0) != 0;
}

bool set_congestion_control(int socket, std::string_view name) {
  return ::setsockopt(socket, IPPROTO_TCP, TCP_CONGESTION, name.data(),
                      static_cast<socklen_t>(name.size())) == 0;
}

}  // namespace os
