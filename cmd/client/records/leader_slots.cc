#include "cmd/client/records/leader_slots.h"

namespace client {

LeaderSlots::Slot::Slot(LeaderSlots& slots, wire::NodeId leader) : slots_(slots) {
  std::unique_lock lock(slots.mutex_);
  std::list<Time>& holders = slots.taken_at_[leader];
  while (holders.size() == slots.count_) {
    const Time deadline = holders.front() + slots.patience_;
    if (std::chrono::steady_clock::now() >= deadline) return;
    slots.freed_.wait_until(lock, deadline);
  }
  holders_ = &holders;
  place_ = holders.insert(holders.end(), std::chrono::steady_clock::now());
}

LeaderSlots::Slot::~Slot() {
  if (!is_taken()) return;
  const std::lock_guard lock(slots_.mutex_);
  holders_->erase(place_);
  slots_.freed_.notify_all();
}

}  // namespace client
