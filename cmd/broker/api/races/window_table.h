// How long the windows of Apache Kafka's races are.
#pragma once

#include "cmd/broker/api/race_windows.h"

namespace api {

// For chaos: those of a cluster under load.
inline constexpr RaceWindows kWideWindows{
    .new_topic_ms = 300, .deleted_topic_ms = 300, .markers_ms = 300};

}  // namespace api
