#include "cmd/broker/server/connections/request_memory.h"

#include <algorithm>
#include <utility>

namespace server {

RequestMemory::Place RequestMemory::take_locked(size_t bytes, bool is_first) {
  const auto wanted = static_cast<int64_t>(bytes);
  if (held_.load() + wanted <= static_cast<int64_t>(limit_.load())) {
    held_.fetch_add(wanted);
    return Place::kWithinLimit;
  }
  if (!is_first || std::exchange(beyond_limit_, true)) return Place::kNone;
  return Place::kBeyondLimit;
}

RequestMemory::Place RequestMemory::take(size_t bytes) {
  const std::lock_guard lock(mutex_);
  return take_locked(bytes, waiters_.empty());
}

void RequestMemory::wait(Waiter waiter) {
  const std::lock_guard lock(mutex_);
  waiters_.push_back(std::move(waiter));
  has_waiters_.store(true);
}

bool RequestMemory::leave(uint64_t id) {
  const std::lock_guard lock(mutex_);
  const bool left = std::erase_if(waiters_, [id](const Waiter& one) { return one.id == id; }) > 0;
  has_waiters_.store(!waiters_.empty());
  return left;
}

void RequestMemory::release_beyond_limit() {
  const std::lock_guard lock(mutex_);
  beyond_limit_ = false;
}

void RequestMemory::serve() {
  std::vector<std::pair<Waiter, Place>> served;
  {
    const std::lock_guard lock(mutex_);
    std::vector<Waiter> left;
    for (Waiter& waiter : waiters_) {
      const Place place = take_locked(waiter.bytes, left.empty());
      if (place == Place::kNone) {
        left.push_back(std::move(waiter));
      } else {
        served.emplace_back(std::move(waiter), place);
      }
    }
    waiters_ = std::move(left);
    has_waiters_.store(!waiters_.empty());
  }
  for (auto& [waiter, place] : served) waiter.take(waiter.id, waiter.bytes, place);
}

}  // namespace server
