// The shares of the node's memory budget, and how much of each is in use.
#pragma once

#include <string>
#include <vector>

#include "cmd/broker/api/services.h"
#include "cmd/broker/metrics/metrics_page.h"

namespace metrics {

void write_memory(const api::Services& services, const NetworkFacts& network,
                  std::vector<std::string>& page);

}  // namespace metrics
