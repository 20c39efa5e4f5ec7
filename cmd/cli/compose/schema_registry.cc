#include "cmd/cli/compose/schema_registry.h"

#include <algorithm>

#include <fmt/core.h>
#include <re2/re2.h>

#include "cmd/cli/compose/node_edits.h"

namespace cli::compose {
namespace {

// Empty if it can be replaced.
std::string why_irreplaceable(const Service& registry) {
  static const re2::RE2 kHarmless(
      "SCHEMA_REGISTRY_(HOST_NAME|LISTENERS|DEBUG|LOG4J_.*|JMX_.*|HEAP_OPTS|KAFKASTORE_(BOOTSTRAP_"
      "SERVERS|CONNECTION_URL|TOPIC_REPLICATION_FACTOR|(INIT_)?TIMEOUT(_MS)?))");
  for (const auto& [name, value] : registry.environment) {
    const bool is_default = (name == "SCHEMA_REGISTRY_KAFKASTORE_TOPIC" && value == "_schemas") ||
                            (name.ends_with("_SECURITY_PROTOCOL") && value == "PLAINTEXT");
    if (name.starts_with("SCHEMA_REGISTRY_") && !is_default &&
        !re2::RE2::FullMatch(name, kHarmless))
      return "it has " + name;
  }
  for (const char* key : {"command", "entrypoint", "network_mode", "profiles"}) {
    if (is_set(registry.node, key)) return fmt::format("it has `{}`", key);
  }
  return {};
}

// Empty if it has TLS, or several listeners.
std::string registry_port(const Service& registry) {
  const auto listeners = registry.environment.find("SCHEMA_REGISTRY_LISTENERS");
  std::string port = "8081";
  if (listeners == registry.environment.end()) return port;
  return re2::RE2::FullMatch(listeners->second, R"(\s*http://[^,]*:(\d+)/?\s*)", &port) ? port : "";
}

// The one that the registry names, or the only one.
const Services::value_type* broker_of(const Service& registry, const Services& services) {
  const auto store = registry.environment.find("SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS");
  std::vector<const Services::value_type*> brokers;
  for (const auto& entry : services) {
    if (entry.second.role != Role::kBroker || is_set(entry.second.node, "network_mode")) continue;
    brokers.push_back(&entry);
    for (const std::string& address : addresses_of(entry.first, entry.second.node)) {
      if (store != registry.environment.end() && names_host(store->second, address)) return &entry;
    }
  }
  return brokers.size() == 1 && store == registry.environment.end() ? brokers.front() : nullptr;
}

std::vector<std::string> networks_of(const YAML::Node& service) {
  if (!is_set(service, "networks")) return {"default"};
  std::vector<std::string> names;
  for (const auto& each : service["networks"])
    names.push_back(service["networks"].IsMap() ? each.first.Scalar() : each.Scalar());
  return names;
}

// Other containers find the broker under the names of the registry.
void take_names(YAML::Node broker, const std::string& name, const YAML::Node& registry) {
  // A copy: other services may share the old node by an anchor.
  YAML::Node networks(YAML::NodeType::Map);
  const YAML::Node old = std::as_const(broker)["networks"];
  for (const std::string& network : networks_of(broker))
    networks[network] = old.IsDefined() && old.IsMap() ? YAML::Clone(old[network]) : YAML::Node();
  for (const std::string& network : networks_of(registry)) {
    for (const std::string& address : addresses_of(name, registry))
      networks[network]["aliases"].push_back(address);
  }
  broker.remove("networks");
  broker["networks"] = networks;
}

void take_ports(YAML::Node broker, const YAML::Node& registry) {
  if (!is_set(registry, "ports")) return;
  YAML::Node ports(YAML::NodeType::Sequence);
  for (const YAML::Node& service : {YAML::Node(broker), registry}) {
    if (!is_set(service, "ports")) continue;
    for (const auto& port : service["ports"]) ports.push_back(port);
  }
  broker.remove("ports");
  broker["ports"] = ports;
}

void wait_for_broker(YAML::Node service, const std::string& registry, const std::string& broker) {
  const YAML::Node old = std::as_const(service)["depends_on"];
  const bool needs_health =
      old.IsMap() && YAML::Dump(old[registry]).find("service_healthy") != std::string::npos;
  if (!depends_on(service, broker)) add_dependency(service, broker);
  if (needs_health) service["depends_on"][broker]["condition"] = "service_healthy";
}

}  // namespace

std::set<std::string> replace_schema_registries(const Services& services, Converted& converted) {
  std::set<std::string> replaced;
  std::set<std::string> busy_brokers;
  for (const auto& [name, registry] : services) {
    if (registry.image.find("cp-schema-registry") == std::string::npos) continue;
    const std::string port = registry_port(registry);
    const auto* const broker = broker_of(registry, services);
    std::string why_not = why_irreplaceable(registry);
    if (port.empty()) why_not = "it has TLS or several listeners";
    if (broker == nullptr) why_not = "its broker is not in this file";
    if (why_not.empty() && !busy_brokers.insert(broker->first).second)
      why_not = broker->first + " replaces another one";
    if (!why_not.empty()) {
      converted.warnings.push_back(fmt::format("{}: it stays, because {}", name, why_not));
      continue;
    }
    set_variable(broker->second.node, "KAFKA_ODRADEK_SCHEMA_REGISTRY_LISTENER", "0.0.0.0:" + port);
    take_names(broker->second.node, name, registry.node);
    take_ports(broker->second.node, registry.node);
    for (const auto& [other, service] : services) {
      if (other != name && other != broker->first && depends_on(service.node, name))
        wait_for_broker(service.node, name, broker->first);
    }
    replaced.insert(name);
    converted.changes.push_back(
        fmt::format("{}: gone, {} has its name and is the schema registry", name, broker->first));
  }
  return replaced;
}

}  // namespace cli::compose
