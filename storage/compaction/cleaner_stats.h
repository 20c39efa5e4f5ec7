// What the log cleaner has done, and what it has left undone: the figures for its metrics.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "wire/base/types.h"

namespace storage {

struct CleanerStats {
  // Of completed compactions.
  struct Work {
    int64_t compactions = 0;
    int64_t bytes_read = 0;
    int64_t bytes_written = 0;
    wire::DurationMs duration_ms_max = 0;
    double map_utilization_max = 0;  // 1: a thread's share of log.cleaner.dedupe.buffer.size
  };
  struct Uncleanable {
    int64_t logs = 0;
    int64_t dirty_bytes = 0;
  };
  // Of the logs that the cleaner could have begun with at its last search.
  struct Backlog {
    double dirty_ratio_max = 0;
    wire::DurationMs overdue_ms_max = 0;  // beyond max.compaction.lag.ms
  };

  Work total;   // since the start
  Work recent;  // one compaction for each of log.cleaner.threads
  Backlog backlog;
  wire::DurationMs since_search_ms = 0;
  uint64_t running = 0;
  uint64_t map_bytes = 0;                          // of the running compactions
  uint64_t postponed = 0;                          // logs that wait for room or for a repair
  std::map<std::string, Uncleanable> uncleanable;  // by the path of each log directory
};

}  // namespace storage
