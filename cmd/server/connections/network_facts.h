// What this process can see of the network around it: its addresses, its gateways, and whether it
// is in a container.
#pragma once

#include <string_view>
#include <vector>

#include "cmd/server/connections/advertised_address.h"

namespace server {

// Read from the system: getifaddrs, /proc/net, the marks that container engines leave, the host
// name.  Costs a fraction of a millisecond; asks no name server.
NetworkFacts read_network_facts();

// Gateways of default routes, from the texts of /proc/net/route and /proc/net/ipv6_route.
std::vector<IpAddress> parse_gateways_v4(std::string_view routes);
std::vector<IpAddress> parse_gateways_v6(std::string_view routes);

// Whether the root is a disk of its own, by the text of /proc/self/mountinfo: no container has that.
bool has_own_disk(std::string_view mounts);

// The host name, which is often short (net/canonical_name.h has the full one); "localhost" if there is none.
std::string machine_name();

}  // namespace server
