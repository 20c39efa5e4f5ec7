// What `odradek run --chaos` tells the user about its events.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "cmd/broker/testing/chaos/run_files.h"
#include "cmd/cli/run/chaos_options.h"
#include "cmd/cli/run/chaos_search.h"

namespace cli {

using EventCounts = std::map<api::chaos::EventKind, size_t>;
// The keys are the names of the kinds, which are constants.
using HintCounts = std::map<std::string_view, size_t>;

// An example is "lost-ack,restart".
std::string list_kinds(const EventKinds& kinds);
// An example is "3 events (2 lost-ack, 1 restart)".
std::string describe_event_counts(const EventCounts& counts);
// An example is "2 hints (2 not_sent_again)".
std::string describe_hint_counts(const HintCounts& counts);

struct FailedRound {
  uint64_t seed = 0;
  std::vector<api::chaos::Event> events;
  FailureCause cause;
};

// Says what the failure needs, what struck whom and when, the usual cause, and how to repeat it.
std::string explain_failed_round(const FailedRound& round, const ChaosOptions& options,
                                 const std::vector<std::string>& command);

}  // namespace cli
