#include "cmd/platform/os/polling.h"

#include <cerrno>

#include <sys/select.h>

namespace os {

// Darwin's poll() takes a device for an invalid descriptor, and never reports the end of a named pipe.
int poll_stream(pollfd& stream, int timeout_ms) {
  if (stream.fd < 0 || stream.fd >= FD_SETSIZE) return ::poll(&stream, 1, timeout_ms);
  fd_set set;
  FD_ZERO(&set);
  FD_SET(stream.fd, &set);
  timeval limit{.tv_sec = timeout_ms / 1000,
                .tv_usec = static_cast<suseconds_t>(timeout_ms % 1000) * 1000};
  const bool reads = stream.events == POLLIN;
  const int ready = ::select(stream.fd + 1, reads ? &set : nullptr, reads ? nullptr : &set, nullptr,
                             timeout_ms < 0 ? nullptr : &limit);
  if (ready < 0 && errno == EBADF) {
    stream.revents = POLLNVAL;
    return 1;
  }
  stream.revents = ready > 0 ? stream.events : short{0};
  return ready;
}

}  // namespace os
