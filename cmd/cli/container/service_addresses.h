// Where an HTTP service may listen that an image starts without being given an address.
#pragma once

#include <string>
#include <vector>

#include "cluster/config/listeners.h"
#include "cluster/config/sources/properties.h"

namespace cli::container {

// Of a property such as "A://host:1,B://:2" or "host:1".
std::vector<cluster::config::HostAndPort> addresses_in(
    const cluster::config::Properties& properties, const std::string& name);
// A proxy on all addresses would open a broker that listens on loopback alone.
std::string default_service_host(const cluster::config::Properties& properties);

}  // namespace cli::container
