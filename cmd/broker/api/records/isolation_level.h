// The isolation level of a Fetch or ListOffsets request.
#pragma once

#include <cstdint>

#include "cluster/replica/partition.h"

namespace api {

// Kafka fails with UNKNOWN_SERVER_ERROR on a level that does not exist.
inline bool is_isolation_level(int8_t level) {
  using cluster::replica::Isolation;
  return level == static_cast<int8_t>(Isolation::kReadUncommitted) ||
         level == static_cast<int8_t>(Isolation::kReadCommitted);
}

}  // namespace api
