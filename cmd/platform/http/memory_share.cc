#include "cmd/platform/http/memory_share.h"

#include <utility>

namespace http {

MemoryShare::Claim::Claim(std::shared_ptr<MemoryShare> share, size_t bytes,
                          wire::Callback<void()> on_granted)
    : share_(std::move(share)),
      lane_(share_->lane_for(bytes)),
      bytes_(bytes),
      on_granted_(std::move(on_granted)) {
  const std::lock_guard lock(share_->mutex_);
  was_granted_at_once_ = lane_->used_bytes < lane_->limit_bytes;
  if (was_granted_at_once_) {
    lane_->used_bytes += bytes_;
  } else {
    lane_->waiting.push_back(this);
  }
}

MemoryShare::Claim::~Claim() {
  const std::lock_guard lock(share_->mutex_);
  if (lane_->waiting.remove(this) == 0) lane_->release(bytes_);
}

void MemoryShare::Claim::resize(size_t bytes) {
  const std::lock_guard lock(share_->mutex_);
  Lane& old_lane = *lane_;
  Lane& usual = share_->usual_;
  if (share_->lane_for(bytes) == &usual && usual.used_bytes < usual.limit_bytes) lane_ = &usual;
  lane_->used_bytes += bytes;
  old_lane.release(std::exchange(bytes_, bytes));
}

void MemoryShare::Lane::release(size_t bytes) {
  used_bytes -= bytes;
  while (!waiting.empty() && used_bytes < limit_bytes) {
    Claim& next = *waiting.front();
    waiting.pop_front();
    used_bytes += next.bytes_;
    next.on_granted_();
  }
}

size_t MemoryShare::used_bytes() const {
  const std::lock_guard lock(mutex_);
  return usual_.used_bytes + large_.used_bytes;
}

}  // namespace http
