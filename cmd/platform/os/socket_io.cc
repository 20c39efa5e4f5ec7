#include "cmd/platform/os/socket_io.h"

#include <sys/socket.h>
#include <sys/time.h>

namespace os {

void limit_blocking(int socket, wire::DurationMs limit_ms) {
  const timeval limit{.tv_sec = static_cast<time_t>(limit_ms / 1000),
                      .tv_usec = static_cast<suseconds_t>(limit_ms % 1000 * 1000)};
  ::setsockopt(socket, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof(limit));
  ::setsockopt(socket, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof(limit));
}

}  // namespace os
