#include "cmd/platform/os/peek.h"

#include <sys/socket.h>
#include <unistd.h>

namespace os {

std::string peek(int descriptor, size_t bytes_max) {
  std::string bytes(bytes_max, '\0');
  ssize_t count = ::pread(descriptor, bytes.data(), bytes_max, ::lseek(descriptor, 0, SEEK_CUR));
  if (count < 0) count = ::recv(descriptor, bytes.data(), bytes_max, MSG_PEEK | MSG_DONTWAIT);
  bytes.resize(count < 0 ? 0 : static_cast<size_t>(count));
  return bytes;
}

}  // namespace os
