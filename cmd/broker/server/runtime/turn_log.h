// How long the turns of an event loop take, and what the long ones have done.  No client of the loop is
// served meanwhile.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "wire/base/latency_histogram.h"
#include "wire/base/types.h"

namespace server {

class TurnLog {
 public:
  static constexpr wire::DurationMs kLongMs = 200;

  // `work` is a literal.
  void note_work(const char* work);
  // Returns a line for the log if the turn was long, at most one in 10 s.
  std::optional<std::string> end_turn(wire::DurationMs began_ms, wire::DurationMs now_ms);
  // The same for one of 0 ms, as nearly all are.
  void end_short_turn() {
    lengths_.add(0);
    work_.clear();
  }
  const wire::LatencyHistogram& lengths() const { return lengths_; }

 private:
  wire::LatencyHistogram lengths_;
  std::vector<const char*> work_;  // of this turn, each once
  wire::DurationMs quiet_until_ms_ = 0;
  uint64_t unlogged_ = 0;
};

}  // namespace server
