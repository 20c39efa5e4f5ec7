#include "cmd/server/net/outgoing.h"

#include <cerrno>

#include "cmd/os/socket_io.h"

namespace server {

ssize_t Outgoing::send(int socket) const {
  if (file_ != nullptr) {
    const ssize_t sent = os::send_file(socket, file_->descriptor, file_position_, size_);
    if (sent != 0) return sent;
    errno = ENODATA;
    return -1;
  }
  // The head of a fetch response leaves in one packet with its records.
  return os::send_pieces(socket, {pieces_.data(), count_},
                         file_follows_ ? os::Follows::kMore : os::Follows::kNothing);
}

}  // namespace server
