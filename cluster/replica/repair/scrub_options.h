// The settings of the scrub, and the figures of its progress.
#pragma once

#include <cstdint>
#include <string>

#include "wire/base/types.h"

namespace cluster::replica {

struct ScrubOptions {
  int64_t bytes_per_second = 0;      // of each log directory; 0: off
  wire::DurationMs interval_ms = 0;  // the least time between the starts of two passes

  bool operator==(const ScrubOptions&) const = default;
};

// Of one log directory, since the start.
struct ScrubProgress {
  std::string directory;
  uint64_t passes = 0;
  uint64_t findings = 0;
  int64_t read_bytes = 0;
  int64_t remaining_bytes = 0;  // an estimate; 0 unless a pass is running
};

}  // namespace cluster::replica
