// Timers, as a port: libuv in the program, a queue of simulated events in tests.
#pragma once

#include <cstddef>
#include <cstdint>
#include <utility>

#include "wire/base/callback.h"
#include "wire/base/types.h"

namespace cluster {

using TimerId = uint64_t;  // 0 is never issued
inline constexpr TimerId kNoTimer = 0;

class Timers {
 public:
  virtual ~Timers() = default;

  // Calls `action` once on this shard after `delay_ms` (0: on the next turn of the loop).
  virtual TimerId schedule(wire::DurationMs delay_ms, wire::Callback<void()> action) = 0;
  // The same for a slice of background work, about a millisecond long.  The loop runs slices in turn, and
  // serves its sockets in between.  `work` is a literal for the log.
  virtual TimerId defer(const char* /*work*/, wire::Callback<void()> slice) {
    return schedule(0, std::move(slice));
  }
  // How much a slice does, in any unit.  A simulation has little work, and makes slices smaller.
  virtual size_t slice_size(size_t usual) const { return usual; }
  // Names what this turn of the loop does, for the log if the turn is long.  A literal.
  virtual void note_work(const char* /*work*/) {}
  // Forgets the timer; nothing happens if it has fired already or is kNoTimer.
  virtual void cancel(TimerId id) = 0;
};

}  // namespace cluster
