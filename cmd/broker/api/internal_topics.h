// The topics that belong to the broker itself: its coordinators keep their state in them.
#pragma once

#include <string_view>

#include "cluster/share_state/state_topic.h"

namespace api {

inline constexpr std::string_view kOffsetsTopic = "__consumer_offsets";
inline constexpr std::string_view kTransactionTopic = "__transaction_state";

// Metadata marks these topics as internal, and consumers that subscribe to a pattern leave them
// out.
inline bool is_internal_topic(std::string_view name) {
  return name == kOffsetsTopic || name == kTransactionTopic ||
         name == cluster::share_state::kStateTopic;
}

}  // namespace api
