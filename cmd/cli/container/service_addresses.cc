#include "cmd/cli/container/service_addresses.h"

#include <algorithm>
#include <utility>

#include "cluster/config/config_def.h"
#include "cluster/config/config_text.h"
#include "cmd/platform/os/ip_address.h"
#include "wire/base/text.h"

namespace cli::container {

std::vector<cluster::config::HostAndPort> addresses_in(
    const cluster::config::Properties& properties, const std::string& name) {
  std::vector<cluster::config::HostAndPort> addresses;
  const auto found = properties.find(name);
  if (found == properties.end()) return addresses;
  for (const std::string& entry : cluster::config::split_list(found->second)) {
    if (auto address = cluster::config::parse_host_and_port(wire::split(entry, "://").back()))
      addresses.push_back(*std::move(address));
  }
  return addresses;
}

std::string default_service_host(const cluster::config::Properties& properties) {
  const auto listeners = addresses_in(properties, "listeners");
  const bool is_local = !listeners.empty() && std::ranges::all_of(listeners, [](const auto& each) {
    return !each.host.empty() && os::is_loopback_host(each.host);
  });
  return is_local ? "127.0.0.1" : "0.0.0.0";
}

}  // namespace cli::container
