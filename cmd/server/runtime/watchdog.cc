#include "cmd/server/runtime/watchdog.h"

#include <chrono>
#include <cstring>
#include <utility>

#include "cmd/os/worker_thread.h"
#include "wire/base/log.h"

namespace server {

Watchdog::Watchdog(const char* name, wire::DurationMs interval_ms, Check check)
    : check_(std::move(check)) {
  using Body = wire::Callback<void()>;
  const auto run = [](void* body) -> void* {
    (*static_cast<Body*>(body))();
    delete static_cast<Body*>(body);
    return nullptr;
  };
  auto* const body = new Body([this, name, interval_ms] { watch(name, interval_ms); });
  const int error = pthread_create(&thread_, nullptr, run, body);
  has_thread_ = error == 0;
  if (has_thread_) return;
  delete body;
  wire::log::warn("going on without the thread '{}': {}", name, std::strerror(error));
}

Watchdog::~Watchdog() {
  {
    const std::lock_guard lock(mutex_);
    is_done_ = true;
  }
  wake_.notify_one();
  if (has_thread_) pthread_join(thread_, nullptr);
}

void Watchdog::watch(const char* name, wire::DurationMs interval_ms) {
  os::begin_worker_thread(name);
  std::unique_lock lock(mutex_);
  wire::DurationMs waited_ms = 0;
  while (
      !wake_.wait_for(lock, std::chrono::milliseconds(interval_ms), [this] { return is_done_; })) {
    waited_ms += interval_ms;
    if (!check_(waited_ms)) return;
  }
}

}  // namespace server
