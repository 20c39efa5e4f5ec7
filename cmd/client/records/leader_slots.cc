#include "cmd/client/records/leader_slots.h"

namespace client {

LeaderSlots::Slot::Slot(LeaderSlots& slots, wire::NodeId leader, size_t bytes)
    : slots_(slots), bytes_(bytes > slots.bytes_ ? 0 : bytes) {
  std::unique_lock lock(slots.mutex_);
  Holders& holders = slots.holders_[leader];
  while (holders.taken_at.size() == slots.count_ || holders.bytes >= slots.bytes_) {
    const Time deadline = holders.taken_at.front() + slots.patience_;
    if (std::chrono::steady_clock::now() >= deadline) return;
    slots.freed_.wait_until(lock, deadline);
  }
  holders_ = &holders;
  holders.bytes += bytes_;
  place_ = holders.taken_at.insert(holders.taken_at.end(), std::chrono::steady_clock::now());
}

LeaderSlots::Slot::~Slot() {
  if (!is_taken()) return;
  const std::lock_guard lock(slots_.mutex_);
  holders_->taken_at.erase(place_);
  holders_->bytes -= bytes_;
  slots_.freed_.notify_all();
}

}  // namespace client
