#include "cmd/platform/http/memory_share.h"

#include <utility>

namespace http {

MemoryShare::Claim::Claim(std::shared_ptr<MemoryShare> share, size_t bytes,
                          wire::Callback<void()> on_granted)
    : share_(std::move(share)), bytes_(bytes), on_granted_(std::move(on_granted)) {
  const std::lock_guard lock(share_->mutex_);
  was_granted_at_once_ = share_->used_bytes_ < share_->limit_bytes_;
  if (was_granted_at_once_) {
    share_->used_bytes_ += bytes_;
  } else {
    share_->waiting_.push_back(this);
  }
}

MemoryShare::Claim::~Claim() {
  const std::lock_guard lock(share_->mutex_);
  if (share_->waiting_.remove(this) == 0) share_->release(bytes_);
}

void MemoryShare::Claim::shrink_to(size_t bytes) {
  const std::lock_guard lock(share_->mutex_);
  if (bytes < bytes_) share_->release(std::exchange(bytes_, bytes) - bytes);
}

void MemoryShare::release(size_t bytes) {
  used_bytes_ -= bytes;
  while (!waiting_.empty() && used_bytes_ < limit_bytes_) {
    Claim& next = *waiting_.front();
    waiting_.pop_front();
    used_bytes_ += next.bytes_;
    next.on_granted_();
  }
}

size_t MemoryShare::used_bytes() const {
  const std::lock_guard lock(mutex_);
  return used_bytes_;
}

}  // namespace http
