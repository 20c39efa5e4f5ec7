#include "cmd/shims/lone_brokers.h"

#include <algorithm>
#include <filesystem>
#include <optional>
#include <tuple>

#include "cluster/config/broker_config.h"
#include "cluster/config/sources/config_sources.h"
#include "cmd/cli/container/image_security.h"
#include "cmd/cli/container/this_container.h"
#include "cmd/cli/container/zookeeper.h"
#include "cmd/platform/os/ip_address.h"
#include "cmd/platform/os/text_file.h"
#include "cmd/shims/server_processes.h"

namespace cli::shims {
namespace {

cluster::config::ConfigSources sources_of_process(const ServerProcess& server) {
  cluster::config::ConfigSources sources;
  for (const auto& [name, value] : properties_of(server)) sources.set(name, value, "");
  const auto has_word = [&](const char* word) {
    return std::find(server.words.begin(), server.words.end(), word) != server.words.end();
  };
  const auto reading =
      cli::container::read_all_variables(os::environment_of(server.pid), os::read_value);
  if (!reading.ok()) return sources;
  if (has_word("serve") && !has_word("--no-environment")) {
    sources.add_environment(*reading);
  } else if (container::is_in_image() && sources.value("zookeeper.connect").empty()) {
    // The file that the image writes from its variables lacks this one.
    cluster::config::ConfigSources variables;
    variables.add_environment(*reading);
    sources.set("zookeeper.connect", variables.value("zookeeper.connect"), "");
  }
  return sources;
}

// Other listeners than that between brokers may advertise a port that only the container's host has.
std::string address_for_tools(const cluster::config::BrokerConfig& config) {
  const auto rank = [&](const cluster::config::Endpoint& endpoint) {
    return std::tuple(!config.is_controller_listener(endpoint.listener),
                      endpoint.protocol == cluster::config::SecurityProtocol::kPlaintext,
                      endpoint.listener == config.inter_broker_listener());
  };
  const auto& all = config.listeners();
  const auto best = std::max_element(
      all.begin(), all.end(), [&](const auto& a, const auto& b) { return rank(a) < rank(b); });
  const bool is_any = best->host.empty() || best->host == "0.0.0.0";
  return os::host_and_port(is_any ? "localhost" : best->host, best->port);
}

}  // namespace

std::vector<LoneBroker> lone_brokers_of(const zookeeper::ConnectString& where) {
  std::vector<LoneBroker> brokers;
  for (const ServerProcess& server : running_servers(ServerKind::kBroker)) {
    if (!os::shares_network(server.pid)) continue;
    cluster::config::ConfigSources sources = sources_of_process(server);
    const auto named = zookeeper::parse_connect_string(sources.value("zookeeper.connect"));
    if (!named.ok() || !named->names_same_cluster(where)) continue;
    sources.bring_up_to_date();
    std::vector<std::string> warnings;
    const auto config = cluster::config::BrokerConfig::load(sources.properties(), warnings);
    if (!config.ok() || !config->is_broker() || !config->is_controller()) continue;
    const std::string directory =
        std::filesystem::path(server.directory) / config->log_dirs().front();
    const container::Container machine = container::this_container();
    // In this order, because a broker that joins writes the file before it formats.
    const auto identity = machine.identity_in(directory);
    if (machine.exists(directory + container::kJoinedFile)) continue;
    brokers.push_back(
        {server.pid, identity ? identity->cluster_id : "", address_for_tools(*config)});
  }
  return brokers;
}

}  // namespace cli::shims
