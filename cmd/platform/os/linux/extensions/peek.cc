#include "cmd/platform/os/peek.h"

#include <fcntl.h>
#include <sys/socket.h>
#include <unistd.h>

namespace os {

std::string peek(int descriptor, size_t bytes_max) {
  std::string bytes(bytes_max, '\0');
  ssize_t count = ::pread(descriptor, bytes.data(), bytes_max, ::lseek(descriptor, 0, SEEK_CUR));
  if (count < 0) count = ::recv(descriptor, bytes.data(), bytes_max, MSG_PEEK | MSG_DONTWAIT);
  if (int copy[2] = {}; count < 0 && ::pipe(copy) == 0) {
    if (::tee(descriptor, copy[1], bytes_max, SPLICE_F_NONBLOCK) > 0)
      count = ::read(copy[0], bytes.data(), bytes_max);
    ::close(copy[0]);
    ::close(copy[1]);
  }
  bytes.resize(count < 0 ? 0 : static_cast<size_t>(count));
  return bytes;
}

}  // namespace os
