// For how long after its response a request has not taken its full effect, as in Apache Kafka.
// cmd/broker/api/races/window_table.h has the values.
#pragma once

#include "wire/base/types.h"

namespace api {

// A window keeps the length that it had when its request was handled.  With 0 there is none.
struct RaceWindows {
  wire::DurationMs new_topic_ms = 0;      // a new topic is unknown, or has no leaders
  wire::DurationMs deleted_topic_ms = 0;  // a deleted topic is still listed, or its name is taken
  wire::DurationMs markers_ms = 0;        // an ended transaction has no markers

  bool operator==(const RaceWindows&) const = default;
};

}  // namespace api
