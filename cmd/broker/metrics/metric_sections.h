// The parts of the metrics page that are written in one go: a function each, from what it counts to
// text.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "cmd/broker/api/request_metrics.h"
#include "cmd/broker/api/services.h"
#include "cmd/broker/metrics/metrics_page.h"
#include "cmd/platform/os/process_facts.h"

namespace metrics {

// kafka.network's RequestMetrics.
void write_requests(const api::RequestMetrics& metrics, std::vector<std::string>& page);
// kafka.server's socket-server-metrics, and the memory that requests and answers hold.
void write_network(const NetworkFacts& facts, std::vector<std::string>& page);
void write_process(const os::ProcessFacts& facts, std::vector<std::string>& page);
// Brokers, controller, quorum and log directories.  Of services whatever is there.
void write_node(const api::Services& services, std::vector<std::string>& page);
// The disks and the cleaner, as far as the node has them yet.
void write_storage(const api::Services& services, std::vector<std::string>& page);

}  // namespace metrics
