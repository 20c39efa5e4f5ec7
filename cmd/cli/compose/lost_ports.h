// What has relied on a port that the converted broker does not serve, such as that of JMX.
#pragma once

#include <string>
#include <vector>

#include "cmd/cli/compose/start_preview.h"
#include "cmd/cli/compose/zookeeper_plan.h"

namespace cli::compose {

// A line for each published port of the broker, and each setting of another service.
std::vector<std::string> find_lost_ports(const std::string& broker, const ServedPorts& served,
                                         const Services& services, const Surroundings& around);
// For settings that name a port of all brokers without a host.
std::vector<std::string> find_jmx_settings(const Services& services);

}  // namespace cli::compose
