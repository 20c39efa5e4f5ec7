// The program that uses a client, as the client sees it: it may cancel, and it takes the warnings.
//
// Not thread-safe: the clients of one Caller are used by one thread at a time.  It outlives them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <utility>

#include "wire/base/types.h"

namespace client {

// No blocking call of a client takes longer, so that a cancellation and time limits are noticed.
inline constexpr wire::DurationMs kWaitSliceMs = 100;

enum class Cancellation : uint8_t {
  kNone,
  // Nothing is tried again.  Requests still get a few seconds, so that a consumer can commit and leave its group.
  kGraceful,
  // No response is awaited.
  kImmediate,
};

class Caller {
 public:
  struct Hooks {
    // Asked after each slice of a wait.
    std::function<Cancellation()> cancellation;
    // Gets a sentence about a long wait, or about a result that the user may not expect.
    std::function<void(const std::string&)> warn;
  };

  // The clock of timeouts, retries and SASL sessions.  Tests pass one that they advance.
  struct Time {
    std::function<wire::DurationMs()> monotonic_ms;
    std::function<void(wire::DurationMs)> sleep;
  };
  static Time system_time();

  explicit Caller(Hooks hooks, Time time = system_time());
  Caller(const Caller&) = delete;
  Caller& operator=(const Caller&) = delete;

  Cancellation cancellation() const { return hooks_.cancellation(); }
  bool has_cancelled() const { return cancellation() != Cancellation::kNone; }
  void warn(const std::string& text) const { hooks_.warn(text); }

  // The gate is asked when a response to a fetch begins to arrive, and may wait.  If it refuses, the
  // fetch fails with THROTTLING_QUOTA_EXCEEDED.  An empty gate admits all.
  using FetchGate = std::function<bool(size_t bytes)>;
  void set_fetch_gate(FetchGate gate) { fetch_gate_ = std::move(gate); }
  bool admits_fetched(size_t bytes) const { return !fetch_gate_ || fetch_gate_(bytes); }

  const Time& time() const { return time_; }
  // A monotonic clock.  Time in which the process was stopped does not count: the broker had no chance to respond.
  wire::DurationMs awake_ms() const;
  // A cancellation ends it after the current slice.
  void sleep(wire::DurationMs duration_ms = kWaitSliceMs);

  // How long a request may take after a graceful cancellation.
  wire::DurationMs grace_ms() const { return grace_ms_; }
  // A broker has not responded within the grace, so the remaining requests need not wait as long.
  void shorten_grace() { grace_ms_ = 3 * kWaitSliceMs; }

 private:
  friend class WaitSlice;

  const Hooks hooks_;
  const Time time_;
  FetchGate fetch_gate_;
  wire::DurationMs stopped_ms_ = 0;
  wire::DurationMs grace_ms_ = 3'000;
};

// Lives around one blocking call.  If that takes far longer than a slice, the process was stopped.
class WaitSlice {
 public:
  explicit WaitSlice(Caller& caller) : caller_(caller), begin_ms_(caller.awake_ms()) {}
  ~WaitSlice();
  WaitSlice(const WaitSlice&) = delete;
  WaitSlice& operator=(const WaitSlice&) = delete;

 private:
  Caller& caller_;
  const wire::DurationMs begin_ms_;
};

}  // namespace client
