#include "cmd/cli/redpanda/redpanda_services.h"

#include <algorithm>
#include <set>

#include <fmt/core.h>

#include "cluster/config/config_def.h"
#include "cluster/config/config_text.h"
#include "cmd/platform/os/ip_address.h"
#include "wire/base/text.h"

namespace cli {
namespace {

using cluster::config::HostAndPort;
using cluster::config::Properties;

// Of a list such as "A://host:1,B://:2" or "host:1".
std::vector<HostAndPort> addresses_in(const Properties& properties, const std::string& name) {
  std::vector<HostAndPort> addresses;
  const auto found = properties.find(name);
  if (found == properties.end()) return addresses;
  for (const std::string& entry : cluster::config::split_list(found->second)) {
    if (auto address = cluster::config::parse_host_and_port(wire::split(entry, "://").back()))
      addresses.push_back(*std::move(address));
  }
  return addresses;
}

// A proxy on all addresses would open a broker that listens on loopback alone.
std::string default_service_host(const Properties& properties) {
  const std::vector<HostAndPort> listeners = addresses_in(properties, "listeners");
  const bool is_local = !listeners.empty() && std::ranges::all_of(listeners, [](const auto& each) {
    return !each.host.empty() && os::is_loopback_host(each.host);
  });
  return is_local ? "127.0.0.1" : "0.0.0.0";
}

}  // namespace

ServicePlan add_redpanda_services(const RedpandaServices& services,
                                  const std::function<bool(const HostAndPort&)>& is_free,
                                  Properties& properties) {
  const auto all = {&services.registry, &services.proxy, &services.admin};
  std::set<uint16_t> taken;
  for (const char* name : {"listeners", "odradek.http.listener"}) {
    for (const HostAndPort& address : addresses_in(properties, name)) taken.insert(address.port);
  }
  for (const RedpandaService* service : all) {
    const bool is_named = service->is_on && !service->addresses.empty();
    for (const HostAndPort& address :
         is_named ? service->addresses : addresses_in(properties, service->property))
      taken.insert(address.port);
  }
  ServicePlan plan;
  for (const RedpandaService* service : all) {
    const bool is_default = service->addresses.empty();
    const bool is_guarded =
        service->has_own_guard || (service->wants_login && !services.has_logins);
    if (!service->is_on || ((is_default || is_guarded) && properties.contains(service->property)))
      continue;
    if (is_default && taken.contains(service->usual_port)) continue;
    const std::vector<HostAndPort> usual = {
        {default_service_host(properties), service->usual_port}};
    const std::string why_off = fmt::format(
        "the {} stays off: it has TLS and logins only with those of a Kafka listener. See {}",
        service->name, service->property);
    if (is_guarded) plan.warnings.push_back(why_off);
    std::vector<std::string> served;
    for (const HostAndPort& address : is_default ? usual : service->addresses) {
      const bool is_required = service == &services.registry && !is_default;
      if (is_guarded) {
        plan.idle_ports[address.port] = why_off;
      } else if (is_required || is_free(address)) {
        served.push_back(os::host_and_port(address.host, address.port));
      } else {
        plan.warnings.push_back(fmt::format("there is no {} on {}: this broker cannot listen there",
                                            service->name,
                                            os::host_and_port(address.host, address.port)));
      }
    }
    if (!served.empty()) properties.insert_or_assign(service->property, wire::join(served, ","));
  }
  return plan;
}

}  // namespace cli
