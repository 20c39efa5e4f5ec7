#include "cmd/broker/server/net/outgoing.h"

#include <algorithm>
#include <cerrno>

#include <unistd.h>

#include "cmd/platform/os/socket_io.h"

namespace server {

ssize_t Outgoing::send(int socket) const {
  if (file_ != nullptr) {
    const ssize_t sent =
        os::send_file(socket, file_->file_place()->descriptor, file_position_, size_);
    if (sent != 0) return sent;
    errno = ENODATA;
    return -1;
  }
  // The head of a fetch response leaves in one packet with its records.
  return os::send_pieces(socket, {pieces_.data(), count_},
                         file_follows_ ? os::Follows::kMore : os::Follows::kNothing);
}

ssize_t Outgoing::read_file(size_t from, std::span<char> into) const {
  for (;;) {
    const ssize_t size =
        ::pread(file_->file_place()->descriptor, into.data(), std::min(into.size(), size_ - from),
                file_position_ + static_cast<off_t>(from));
    if (size > 0) return size;
    if (size == 0) errno = ENODATA;
    if (errno != EINTR) return -1;
  }
}

}  // namespace server
