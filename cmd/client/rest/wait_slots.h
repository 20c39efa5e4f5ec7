// Limits the threads of the proxy that wait, for records or for a topic that takes none, so that the
// others go on serving.
#pragma once

#include <semaphore>

#include "wire/base/types.h"

namespace rest {

using WaitSlots = std::counting_semaphore<>;

// Of one request.  It takes a slot when the request has waited for a while, and keeps it.
class WaitPermit {
 public:
  // Without a slot, a request may wait for so long.  That covers most elections of a leader.
  static constexpr wire::DurationMs kFreeMs = 2'000;

  explicit WaitPermit(WaitSlots& slots) : slots_(slots) {}
  ~WaitPermit() {
    if (has_slot_) slots_.release();
  }
  WaitPermit(const WaitPermit&) = delete;
  WaitPermit& operator=(const WaitPermit&) = delete;

  bool allows(wire::DurationMs waited_ms) {
    if (waited_ms >= kFreeMs && !has_slot_) has_slot_ = slots_.try_acquire();
    return waited_ms < kFreeMs || has_slot_;
  }

 private:
  WaitSlots& slots_;
  bool has_slot_ = false;
};

}  // namespace rest
