#include "cmd/broker/metrics/cleaner_metrics.h"

#include <algorithm>
#include <string_view>

#include "cmd/broker/metrics/exposition.h"

namespace metrics {
namespace {

void write_uncleanable(const storage::CleanerStats& stats, std::vector<std::string>& page) {
  // Prometheus does not let the name of a gauge end in _count.
  Family logs("kafka_log_logcleanermanager_uncleanable_partitions_count", MetricType::kUntyped,
              "Partitions whose compaction has failed, and is not tried until the next start.");
  Family bytes("kafka_log_logcleanermanager_uncleanable_bytes", MetricType::kGauge,
               "Bytes of uncleanable partitions that are not compacted.");
  for (const auto& [path, uncleanable] : stats.uncleanable) {
    logs.sample({{"logdirectory", path}}, uncleanable.logs);
    bytes.sample({{"logdirectory", path}}, uncleanable.dirty_bytes);
  }
  page.push_back(logs.take());
  page.push_back(bytes.take());
}

}  // namespace

void write_cleaner(const storage::CleanerStats& stats, std::vector<std::string>& page) {
  const auto gauge = [&page](std::string_view name, std::string_view help, auto value) {
    write_metric(name, MetricType::kGauge, help, value, page);
  };
  gauge("kafka_log_logcleanermanager_max_dirty_percent",
        "The part of the dirtiest log that was not compacted at the cleaner's last search.",
        100 * stats.backlog.dirty_ratio_max);
  gauge("kafka_log_logcleanermanager_time_since_last_run_seconds",
        "The time since the cleaner last searched for logs to compact.",
        to_seconds(stats.since_search_ms));
  gauge("kafka_log_logcleaner_max_compaction_delay_secs",
        "How far a log was beyond max.compaction.lag.ms at the cleaner's last search.",
        to_seconds(stats.backlog.overdue_ms_max));
  gauge("kafka_log_logcleaner_max_clean_time_secs", "The longest of the last compactions.",
        to_seconds(stats.recent.duration_ms_max));
  gauge("kafka_log_logcleaner_max_buffer_utilization_percent",
        "The most that one of the last compactions used of its log.cleaner.dedupe.buffer.size.",
        100 * stats.recent.map_utilization_max);
  gauge("kafka_log_logcleaner_cleaner_recopy_percent",
        "The part of the bytes that the last compactions kept.",
        100 * stats.recent.bytes_written / std::max<int64_t>(stats.recent.bytes_read, 1));
  write_uncleanable(stats, page);
  gauge("odradek_cleaner_running_compactions", "Compactions in progress.", stats.running);
  gauge("odradek_cleaner_postponed_partitions",
        "Partitions whose compaction waits for room on the disk or for a repair.", stats.postponed);
  gauge("odradek_cleaner_map_bytes", "Memory for the keys of the compactions in progress.",
        stats.map_bytes);
  write_metric("odradek_cleaner_compactions_total", MetricType::kCounter, "Completed compactions.",
               stats.total.compactions, page);
  write_metric("odradek_cleaner_read_bytes_total", MetricType::kCounter,
               "Bytes of the segments that completed compactions have replaced.",
               stats.total.bytes_read, page);
  write_metric("odradek_cleaner_written_bytes_total", MetricType::kCounter,
               "Bytes that completed compactions have kept.", stats.total.bytes_written, page);
}

}  // namespace metrics
