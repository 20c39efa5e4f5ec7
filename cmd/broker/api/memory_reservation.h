// Bytes that count against a ResponseMemoryLimit until this object ends.  It may move between threads.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <utility>

namespace api {

class MemoryReservation {
 public:
  MemoryReservation() = default;
  // REQUIRES: `total` outlives this.
  MemoryReservation(std::atomic<int64_t>& total, int64_t bytes) : total_(&total), bytes_(bytes) {
    if (bytes_ > 0) total_->fetch_add(bytes_, std::memory_order_relaxed);
  }
  ~MemoryReservation() { release(bytes_); }
  MemoryReservation(MemoryReservation&& other) noexcept
      : total_(std::exchange(other.total_, nullptr)), bytes_(std::exchange(other.bytes_, 0)) {}
  MemoryReservation& operator=(MemoryReservation&& other) noexcept {
    release(bytes_);
    total_ = std::exchange(other.total_, nullptr);
    bytes_ = std::exchange(other.bytes_, 0);
    return *this;
  }

  explicit operator bool() const { return total_ != nullptr; }
  bool is_of(const std::atomic<int64_t>& total) const { return total_ == &total; }
  int64_t bytes() const { return bytes_; }
  // At most what is left.
  void release(int64_t bytes) {
    if (bytes_ == 0) return;
    const int64_t released = std::min(bytes, bytes_);
    bytes_ -= released;
    total_->fetch_sub(released, std::memory_order_release);
  }

 private:
  std::atomic<int64_t>* total_ = nullptr;
  int64_t bytes_ = 0;
};

}  // namespace api
