#include "cmd/broker/metrics/disk_metrics.h"

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <string_view>
#include <utility>

#include "cmd/broker/metrics/exposition.h"
#include "storage/directory/log_directory.h"

namespace metrics {
namespace {

using storage::Health;

constexpr std::array<std::pair<Health, std::string_view>, 4> kHealthNames = {{
    {Health::kWorking, "working"},
    {Health::kSlow, "slow"},
    {Health::kHanging, "hanging"},
    {Health::kFailed, "offline"},
}};

struct DiskFacts {
  Health health = Health::kWorking;
  wire::DurationMs write_wait_ms = 0;
  wire::DurationMs read_wait_ms = 0;
  std::optional<storage::DiskSpace> space;
  wire::LatencyHistogram sync_times;
  uint64_t strays = 0;
};

void add_directory(const storage::LogDirectory& directory, DiskFacts& disk) {
  disk.health = std::max(disk.health, directory.health());
  // Its followers pause, so it may have no job that could be overdue.
  if (directory.is_on_probation()) disk.health = std::max(disk.health, Health::kSlow);
  disk.write_wait_ms = std::max(disk.write_wait_ms, directory.longest_wait_ms());
  disk.read_wait_ms = std::max(disk.read_wait_ms, directory.longest_read_ms());
  disk.strays += directory.stray_count();
  disk.sync_times.merge(directory.sync_times());
  if (!disk.space && disk.health != Health::kFailed) disk.space = directory.space();
}

}  // namespace

void write_disks(std::span<const storage::LogDirectory* const> directories,
                 std::vector<std::string>& page) {
  std::map<std::string_view, DiskFacts> disks;
  for (const auto* directory : directories) add_directory(*directory, disks[directory->path()]);

  Family offline("kafka_log_logmanager_logdirectoryoffline", MetricType::kGauge,
                 "1 if the log directory has failed.");
  Family state("odradek_log_directory_state", MetricType::kGauge,
               "1 for the log directory's current state (working, slow, hanging or offline), and 0 "
               "for the others.");
  Family wait("odradek_log_directory_wait_seconds", MetricType::kGauge,
              "The age of the oldest read, and of the oldest write or sync, that is in progress.");
  Family size("odradek_log_directory_size_bytes", MetricType::kGauge,
              "The size of the log directory's file system.");
  Family usable("odradek_log_directory_free_bytes", MetricType::kGauge,
                "The space that this node can still use in the log directory.");
  Family strays("odradek_log_directory_strays", MetricType::kGauge,
                "Directories that belong to no replica, such as those of topics that were deleted "
                "while this broker was down.");
  Family syncs("kafka_log_logflushstats_logflushrateandtimems", MetricType::kHistogram,
               "Syncs of logs and of the journal, in milliseconds.");
  for (const auto& [path, disk] : disks) {
    const Label directory{"logdirectory", path};
    offline.sample({directory}, uint64_t{disk.health == Health::kFailed});
    for (const auto& [health, name] : kHealthNames)
      state.sample({directory, {"state", name}}, uint64_t{disk.health == health});
    wait.sample({directory, {"operation", "read"}}, to_seconds(disk.read_wait_ms));
    wait.sample({directory, {"operation", "write"}}, to_seconds(disk.write_wait_ms));
    syncs.histogram_ms(directory, disk.sync_times);
    strays.sample({directory}, disk.strays);
    if (!disk.space) continue;
    size.sample({directory}, disk.space->total_bytes);
    usable.sample({directory}, disk.space->free_bytes);
  }
  for (Family* family : {&offline, &state, &wait, &size, &usable, &strays, &syncs})
    page.push_back(family->take());
}

}  // namespace metrics
