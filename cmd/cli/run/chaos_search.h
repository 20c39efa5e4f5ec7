// Finds the kinds of event that a failure needs, by repeating the round with fewer of them.
//
// A repeat that fails usually waits for a test's timeout, and one that passes is quick.  So it tries
// each kind alone before it tries combinations.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <vector>

#include "absl/functional/function_ref.h"
#include "cmd/broker/testing/chaos/run_files.h"

namespace cli {

using EventKinds = std::set<api::chaos::EventKind>;

struct FailureCause {
  enum class Verdict : uint8_t {
    kNeedsEvents,    // It has failed again with `kinds`, and passed without any.
    kNeedsNoEvents,  // It has also failed without any.
    kNotRepeated,    // No repeat has failed.
    kUnknown,        // The search was left out or interrupted.
  };

  Verdict verdict = Verdict::kUnknown;
  // Unless the search has narrowed them, these are all kinds that have struck.
  EventKinds kinds;
};

// Returns whether the command fails under these kinds, or nothing to end the search.
using RepeatRound = absl::FunctionRef<std::optional<bool>(const EventKinds&)>;

EventKinds kinds_of(const std::vector<api::chaos::Event>& events);
// `events` are those of the failed round, by their time.
FailureCause find_failure_cause(const std::vector<api::chaos::Event>& events, RepeatRound repeat);

}  // namespace cli
