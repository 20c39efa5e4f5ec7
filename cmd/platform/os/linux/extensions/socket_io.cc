#include "cmd/platform/os/socket_io.h"

#include <poll.h>
#include <sys/sendfile.h>
#include <sys/socket.h>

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

bool has_peer_closed(int socket) {
  pollfd polled{.fd = socket, .events = POLLRDHUP, .revents = 0};
  return ::poll(&polled, 1, 0) != 0;
}

}  // namespace os
