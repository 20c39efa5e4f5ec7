#include "cmd/platform/os/free_memory_guard.h"

#include <algorithm>
#include <chrono>

#include "cmd/platform/os/allocator.h"
#include "cmd/platform/os/worker_thread.h"
#include "wire/base/log.h"

namespace os {
namespace {

constexpr size_t kGuardedBytesMax = size_t{2} << 30;
// A process takes new pages at about this rate.
constexpr size_t kGrowthBytesPerMs = size_t{1} << 20;
constexpr std::chrono::milliseconds kShortestLook{10};
constexpr std::chrono::milliseconds kScarceLook{1'000};

void guard_free_memory(size_t scarce_bytes, const std::future<void>& stopped) {
  bool was_scarce = false;
  for (auto pause = kShortestLook; stopped.wait_for(pause) == std::future_status::timeout;) {
    const size_t bytes = anonymous_bytes();
    const bool is_scarce = bytes >= scarce_bytes;
    if (is_scarce || was_scarce) set_keeps_free_memory(!is_scarce);
    was_scarce = is_scarce;
    pause = is_scarce
                ? kScarceLook
                : std::max(kShortestLook,
                           std::chrono::milliseconds((scarce_bytes - bytes) / kGrowthBytesPerMs));
  }
}

}  // namespace

FreeMemoryGuard::FreeMemoryGuard(size_t limit_bytes) {
  if (limit_bytes > kGuardedBytesMax) return;
  const auto thread = start_worker_thread(
      "free-memory",
      [limit_bytes, stopped = stop_.get_future()] { guard_free_memory(limit_bytes / 2, stopped); });
  if (thread.ok()) {
    thread_ = *thread;
  } else {
    wire::log::warn("free memory may be returned too late for this container: {}",
                    thread.error().detail);
  }
}

FreeMemoryGuard::~FreeMemoryGuard() {
  stop_.set_value();
  if (thread_) pthread_join(*thread_, nullptr);
}

}  // namespace os
