#include "cmd/platform/os/polling.h"

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstdint>

namespace os {

int poll_through_signals(pollfd& polled, int timeout_ms) {
  using std::chrono::milliseconds;
  const auto deadline = std::chrono::steady_clock::now() + milliseconds(timeout_ms);
  for (;;) {
    const int ready = ::poll(&polled, 1, timeout_ms);
    if (ready >= 0 || errno != EINTR) return ready;
    const auto left = std::chrono::ceil<milliseconds>(deadline - std::chrono::steady_clock::now());
    timeout_ms = static_cast<int>(std::max<int64_t>(left.count(), 0));
  }
}

}  // namespace os
