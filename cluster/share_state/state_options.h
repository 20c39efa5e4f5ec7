// The share coordinator's configs, with Kafka's defaults: share.coordinator.*.
#pragma once

#include <cstddef>
#include <cstdint>

#include "wire/base/types.h"
#include "wire/records/compression.h"

namespace cluster::share_state {

struct StateOptions {
  int32_t updates_per_snapshot = 500;
  wire::DurationMs write_timeout_ms = 5'000;
  wire::DurationMs prune_interval_ms = 300'000;
  wire::DurationMs cold_snapshot_interval_ms = 300'000;
  size_t load_buffer_size = 5 << 20;
  wire::Compression compression = {};
};

}  // namespace cluster::share_state
