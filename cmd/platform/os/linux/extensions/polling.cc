#include "cmd/platform/os/polling.h"

namespace os {

int poll_stream(pollfd& stream, int timeout_ms) {
  return ::poll(&stream, 1, timeout_ms);
}

}  // namespace os
