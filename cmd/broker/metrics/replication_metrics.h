// The families of replication and of the controller's work: what is counted of changes of leaders and in-sync replicas.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cluster/controller/controller.h"
#include "cluster/replica/repair/scrub_options.h"

namespace metrics {

struct ReplicationFacts {
  uint64_t elections = 0;
  uint64_t unclean_elections = 0;
  // Of a broker.
  struct Replicas {
    uint64_t in_sync_shrinks = 0;
    uint64_t in_sync_expands = 0;
    uint64_t in_sync_failures = 0;
    int64_t lag_max = 0;  // of the partitions that follow a leader, in records
  };
  std::optional<Replicas> replicas;
  std::vector<cluster::replica::ScrubProgress> scrubs = {};
};

void write_replication(const ReplicationFacts& facts, std::vector<std::string>& page);
// KafkaController's event queue.
void write_controller_events(const cluster::controller::ControllerCounts& counts,
                             std::vector<std::string>& page);

}  // namespace metrics
