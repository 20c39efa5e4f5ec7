#include "cmd/cli/compose/lost_ports.h"

#include <map>
#include <set>

#include <fmt/core.h>
#include <re2/re2.h>

#include "wire/base/text.h"

namespace cli::compose {
namespace {

constexpr const char* kPublicMetrics =
    "names Redpanda's /public_metrics, which the broker lacks. KAFKA_ODRADEK_HTTP_LISTENER opens a "
    "port with /metrics";

// The container's side of "8080:80", "127.0.0.1:8080:80/tcp" or {target: 80}.  Of a range, the first.
std::set<int> published_ports(const YAML::Node& service, const Variables& variables) {
  std::set<int> ports;
  if (!is_set(service, "ports") || !service["ports"].IsSequence()) return ports;
  for (const YAML::Node& entry : service["ports"]) {
    const std::string text =
        interpolate(words_of(entry.IsMap() ? entry["target"] : entry), variables);
    int port = 0;
    if (re2::RE2::FullMatch(text, R"((?:.*:)?(\d{1,5})(?:-\d+)?(?:/\w+)?)", &port))
      ports.insert(port);
  }
  return ports;
}

// By what a message calls them.
std::map<std::string, std::string> settings_of(const Service& service, const Surroundings& around) {
  std::map<std::string, std::string> settings(service.environment.begin(),
                                              service.environment.end());
  settings["its command"] = interpolate(command_of(service.node), around.variables);
  for (const Mount& mount : mounts_of(service.node)) {
    if (!re2::RE2::FullMatch(mount.source, R"([./].*\.(ya?ml|properties|json|conf|toml))"))
      continue;
    if (const auto text = around.read(mount.source); text.ok()) settings[mount.source] = *text;
  }
  return settings;
}

std::string why_lost(int port, const ServedPorts& served) {
  if (port == served.jmx)
    return "there is no JMX. KAFKA_ODRADEK_HTTP_LISTENER opens a port with /metrics";
  return served.is_certain ? "the broker serves nothing there"
                           : "the broker serves nothing there, unless its command or a file of its "
                             "container opens it";
}

}  // namespace

std::vector<std::string> find_lost_ports(const std::string& broker, const ServedPorts& served,
                                         const Services& services, const Surroundings& around) {
  std::vector<std::string> lines;
  for (const auto& [name, service] : services) {
    // It shares the broker's ports, and serves some.
    if (words_of(service.node["network_mode"]) == "service:" + broker) return lines;
  }
  const YAML::Node& node = services.at(broker).node;
  for (const int port : published_ports(node, around.variables)) {
    if (!served.ports.contains(port))
      lines.push_back(
          fmt::format("{}: it publishes port {}, but {}", broker, port, why_lost(port, served)));
  }
  if (is_set(node, "healthcheck") &&
      YAML::Dump(node["healthcheck"]).find("/public_metrics") != std::string::npos)
    lines.push_back(fmt::format("{}: its health check {}", broker, kPublicMetrics));
  std::vector<std::string> hosts;
  for (const std::string& host : addresses_of(broker, node))
    hosts.push_back(re2::RE2::QuoteMeta(host));
  const re2::RE2 address(R"((?:^|[^\w.-])(?:)" + wire::join(hosts, "|") + R"():(\d{2,5})\b)");
  for (const auto& [name, service] : services) {
    if (service.role == Role::kBroker || service.role == Role::kZookeeper) continue;
    for (const auto& [setting, text] : settings_of(service, around)) {
      if (text.find("/public_metrics") != std::string::npos &&
          re2::RE2::PartialMatch(text, address))
        lines.push_back(fmt::format("{}: {} {}", name, setting, kPublicMetrics));
      std::set<int> lost;
      re2::StringPiece rest(text);
      for (int port = 0; re2::RE2::FindAndConsume(&rest, address, &port);) {
        if (served.ports.contains(port) || !lost.insert(port).second) continue;
        lines.push_back(fmt::format("{}: {} names {}:{}, but {}", name, setting, broker, port,
                                    why_lost(port, served)));
      }
    }
  }
  return lines;
}

std::vector<std::string> find_jmx_settings(const Services& services) {
  std::vector<std::string> lines;
  for (const auto& [name, service] : services) {
    for (const auto& [variable, value] : service.environment) {
      std::string cluster;
      if (!re2::RE2::FullMatch(variable, R"((KAFKA_CLUSTERS_\d+)_(?:METRICS_PORT|JMX_?PORT))",
                               &cluster))
        continue;
      const auto type = service.environment.find(cluster + "_METRICS_TYPE");
      if (type != service.environment.end() && wire::equals_ignore_case(type->second, "PROMETHEUS"))
        continue;
      lines.push_back(fmt::format(
          "{0}: {1} is a port of JMX, which the broker lacks, so it shows no metrics. Set "
          "{2}_METRICS_TYPE=PROMETHEUS, {2}_METRICS_PORT=9404, and for the broker "
          "KAFKA_ODRADEK_HTTP_LISTENER=0.0.0.0:9404",
          name, variable, cluster));
    }
  }
  return lines;
}

}  // namespace cli::compose
