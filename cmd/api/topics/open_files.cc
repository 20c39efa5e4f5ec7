#include "cmd/api/topics/open_files.h"

#include <algorithm>

#include <fmt/core.h>
#include <sys/resource.h>

#include "cluster/config/broker_config.h"
#include "cluster/metadata/image.h"
#include "cmd/api/services.h"
#include "cmd/os/process_facts.h"

namespace api {
namespace {

// Not worth a look: any process has so many.
constexpr size_t kFewPartitions = 50;
// For clients, the store and the files of logs that are in use, until the new ones are synced.
constexpr size_t kKeptFree = 64;

bool is_in_memory(const Services& services) {
  return services.config != nullptr &&
         services.config->durability() == cluster::config::Durability::kMemory;
}

}  // namespace

size_t descriptors_of_logs(const Services& services) {
  if (services.image == nullptr || is_in_memory(services)) return 0;
  size_t partitions = 0;
  for (const auto& [id, topic] : services.image->topics().by_id()) {
    for (const auto& partition : topic->partitions)
      partitions += partition->has_replica(services.node_id) ? 1U : 0U;
  }
  return partitions;
}

std::optional<std::string> why_too_many_partitions(const Services& services, size_t partitions) {
  rlimit limit{};
  if (partitions == 0 || is_in_memory(services) || getrlimit(RLIMIT_NOFILE, &limit) != 0 ||
      limit.rlim_cur == RLIM_INFINITY)
    return std::nullopt;
  // The store and new clients need the others.
  const size_t most = limit.rlim_cur / 8 * 7;
  const size_t connections = services.clients.connections;
  const size_t wanted = descriptors_of_logs(services) + partitions;
  if (wanted + connections > most) {
    return fmt::format(
        "beside {} connections this broker has file descriptors for {} partitions, not for {}: "
        "raise its `ulimit -n`, which is {}",
        connections, most - std::min(connections, most), wanted,
        static_cast<size_t>(limit.rlim_cur));
  }
  // All of them are open until their first sync.
  if (partitions <= kFewPartitions) return std::nullopt;
  const size_t taken = os::count_open_descriptors() + kKeptFree;
  const size_t free = limit.rlim_cur > taken ? limit.rlim_cur - taken : 0;
  if (partitions <= free) return std::nullopt;
  return fmt::format(
      "{} new partitions need as many file descriptors, and this broker has {} left of {}: create "
      "them in smaller steps, or raise its `ulimit -n`",
      partitions, free, static_cast<size_t>(limit.rlim_cur));
}

}  // namespace api
