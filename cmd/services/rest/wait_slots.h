// Limits the threads of the proxy that wait, for records or for a topic that takes none, so that the
// others go on serving.
#pragma once

#include <chrono>
#include <semaphore>

#include "cmd/client/records/leader_slots.h"
#include "wire/base/types.h"

namespace rest {

// A write waits for so long before it counts as held up.
inline constexpr wire::DurationMs kUsualElectionMs = 2'000;

// With one leader that hangs, all of these together leave some of the threads and of the memory free.
struct WaitSlots {
  // A post claims about four times the bytes of its batches.
  WaitSlots(int threads, size_t request_bytes)
      : of_leaders(static_cast<size_t>(threads / 2), request_bytes / 8,
                   std::chrono::milliseconds(kUsualElectionMs)),
        of_writes(threads * 5 / 16),
        of_reads(threads / 8) {}

  client::LeaderSlots of_leaders;
  std::counting_semaphore<> of_writes;
  std::counting_semaphore<> of_reads;
};

// Of one request.  It takes a slot when the request has waited for `free_ms`, and keeps it.
class WaitPermit {
 public:
  WaitPermit(std::counting_semaphore<>& slots, wire::DurationMs free_ms)
      : slots_(slots), free_ms_(free_ms) {}
  ~WaitPermit() {
    if (has_slot_) slots_.release();
  }
  WaitPermit(const WaitPermit&) = delete;
  WaitPermit& operator=(const WaitPermit&) = delete;

  bool allows(wire::DurationMs waited_ms) {
    if (waited_ms >= free_ms_ && !has_slot_) has_slot_ = slots_.try_acquire();
    return waited_ms < free_ms_ || has_slot_;
  }

 private:
  std::counting_semaphore<>& slots_;
  const wire::DurationMs free_ms_;
  bool has_slot_ = false;
};

}  // namespace rest
