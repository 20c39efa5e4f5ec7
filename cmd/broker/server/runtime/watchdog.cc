#include "cmd/broker/server/runtime/watchdog.h"

#include <chrono>
#include <utility>

#include "cmd/platform/os/worker_thread.h"
#include "wire/base/log.h"

namespace server {

Watchdog::Watchdog(const char* name, wire::DurationMs interval_ms, Check check)
    : check_(std::move(check)) {
  const auto thread = os::start_worker_thread(name, [this, interval_ms] { watch(interval_ms); });
  has_thread_ = thread.ok();
  if (has_thread_) {
    thread_ = *thread;
  } else {
    wire::log::warn("{}. The node goes on without it", thread.error().detail);
  }
}

Watchdog::~Watchdog() {
  {
    const std::lock_guard lock(mutex_);
    is_done_ = true;
  }
  wake_.notify_one();
  if (has_thread_) pthread_join(thread_, nullptr);
}

void Watchdog::watch(wire::DurationMs interval_ms) {
  std::unique_lock lock(mutex_);
  wire::DurationMs waited_ms = 0;
  while (
      !wake_.wait_for(lock, std::chrono::milliseconds(interval_ms), [this] { return is_done_; })) {
    waited_ms += interval_ms;
    if (!check_(waited_ms)) return;
  }
}

}  // namespace server
