// The part of the metrics page that clients have pushed (KIP-714).
#pragma once

#include <string>
#include <vector>

#include "cmd/broker/api/services.h"

namespace metrics {

// Writes the next few hundred series. `last` is the last series on the page, and empty at first. Pushes
// may come between the calls. False: all are written, with the broker's own metrics about them.
// REQUIRES: clients.telemetry and clients.telemetry_series.
bool write_client_metrics(const api::Services::Clients& clients, std::string& last,
                          std::vector<std::string>& page);

}  // namespace metrics
