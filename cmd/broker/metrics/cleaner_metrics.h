// The metrics of compaction: those of Kafka's LogCleaner and LogCleanerManager, and totals.
#pragma once

#include <string>
#include <vector>

#include "storage/compaction/cleaner_stats.h"

namespace metrics {

void write_cleaner(const storage::CleanerStats& stats, std::vector<std::string>& page);

}  // namespace metrics
