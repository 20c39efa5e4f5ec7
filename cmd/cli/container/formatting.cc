#include "cmd/cli/container/formatting.h"

#include <algorithm>

#include <fmt/core.h>

#include "cluster/config/config_text.h"
#include "cmd/broker/server/connections/advertised_address.h"
#include "cmd/broker/server/node/initial_voters.h"
#include "cmd/platform/os/ip_address.h"
#include "wire/base/number.h"
#include "wire/base/text.h"

namespace cli::container {
namespace {

using cluster::config::BrokerConfig;
using cluster::config::invalid_config;
using Kind = Formatting::Kind;

// "kafka-0" and "kafka-0.kafka.svc" are the host "kafka-0".
bool names_host(const std::string& name, const std::string& host_name) {
  return wire::to_lower(name + ".").starts_with(wire::to_lower(host_name + "."));
}

// That of the volume wins, as in Bitnami's image.  Apache's and Confluent's stop at another CLUSTER_ID.
wire::Result<std::string> cluster_id_of(const Container& container, const BrokerConfig& config) {
  const std::string wished = config.find("odradek.cluster.id").value_or(kCommonClusterId);
  for (const std::string& directory : data_directories(config)) {
    const auto identity = container.identity_in(directory);
    if (!identity) continue;
    const bool is_demanded =
        wished == container.variable("CLUSTER_ID") && wished != kCommonClusterId;
    if (is_demanded && identity->cluster_id != wished) {
      return invalid_config(fmt::format(
          "Invalid cluster.id in: {}/meta.properties. Expected {} (CLUSTER_ID), but read "
          "{}: correct the variable, or mount this cluster's volume",
          directory, wished, identity->cluster_id));
    }
    return identity->cluster_id;
  }
  return wished;
}

// Of a controller with a dynamic quorum, and directories of which none is formatted.
wire::Result<Formatting> first_formatting(const Container& container, const BrokerConfig& config) {
  const auto voters = container.variable_or_file("KAFKA_INITIAL_CONTROLLERS");
  if (!voters.ok()) return voters.error();
  if (!voters->empty()) {
    return Formatting{.kind = Kind::kInitialControllers,
                      .reason = "KAFKA_INITIAL_CONTROLLERS names the first voters",
                      .initial_controllers = *voters};
  }
  const std::string doubt = why_not_alone(container, config);
  const bool joins = config.get_bool("controller.quorum.auto.join.enable");
  if (doubt.empty() && !joins) return Formatting{Kind::kNone, "this node is alone, and founds it"};
  if (doubt.empty()) {
    return invalid_config(
        "this controller has no data and is its own only bootstrap server, but "
        "controller.quorum.auto.join.enable shows that there are others: it may have lost its "
        "volume. To found a new cluster, set KAFKA_INITIAL_CONTROLLERS=ID@HOST:PORT:DIRECTORY_ID "
        "for its first start. To join, add the others to controller.quorum.bootstrap.servers");
  }
  if (joins)
    return Formatting{Kind::kJoin, "this node joins it by controller.quorum.auto.join.enable"};
  return invalid_config(fmt::format(
      "this controller has no data and is not told who votes: {}. For a new cluster, name all of "
      "its controllers in KAFKA_CONTROLLER_QUORUM_VOTERS (ID@HOST:PORT,...) or in "
      "KAFKA_INITIAL_CONTROLLERS (ID@HOST:PORT:DIRECTORY_ID,...). To join a running one, set "
      "KAFKA_CONTROLLER_QUORUM_AUTO_JOIN_ENABLE=true",
      doubt));
}

wire::Result<Formatting> choose_formatting(const Container& container, const BrokerConfig& config,
                                           const std::vector<std::string>& directories) {
  const auto formatted = std::count_if(directories.begin(), directories.end(),
                                       [&](const auto& path) { return container.has_data(path); });
  if (formatted == std::ssize(directories))
    return Formatting{Kind::kNone, "the data directory has it"};
  if (is_yes(container.variable("KAFKA_SKIP_KRAFT_STORAGE_INIT")))
    return Formatting{Kind::kNone, "KAFKA_SKIP_KRAFT_STORAGE_INIT leaves the format to you"};
  if (!config.is_controller()) return Formatting{Kind::kPlain, "this broker joins its controllers"};
  if (!config.quorum_voters().empty()) {
    if (config.is_broker() && config.quorum_voters().size() == 1)
      return Formatting{Kind::kNone, "this node is the only voter, and founds it"};
    return Formatting{Kind::kPlain, "controller.quorum.voters names the voters"};
  }
  if (formatted == 0) return first_formatting(container, config);
  if (!server::names_other_controllers(config))
    return Formatting{Kind::kNone, "another data directory has it"};
  // A controller that has lost its metadata must not vote under its old directory id.
  return Formatting{Kind::kJoin, "another data directory has it"};
}

}  // namespace

std::vector<std::string> data_directories(const BrokerConfig& config) {
  std::vector<std::string> directories = config.log_dirs();
  const std::string metadata = config.metadata_log_dir();
  if (std::find(directories.begin(), directories.end(), metadata) == directories.end())
    directories.push_back(metadata);
  return directories;
}

std::string sign_in_factors(const cluster::config::ConfigSources& config) {
  for (const char* name :
       {"offsets.topic.replication.factor", "transaction.state.log.replication.factor",
        "default.replication.factor", "min.insync.replicas"}) {
    const int value = wire::leading_number<int>(config.value(name)).value_or(0);
    if (value > 1) return fmt::format("{} is {}", name, value);
  }
  return {};
}

std::string why_not_alone(const Container& container, const BrokerConfig& config) {
  if (server::names_other_controllers(config))
    return "controller.quorum.bootstrap.servers names other controllers";
  const std::string address = config.get_list("controller.quorum.bootstrap.servers").front();
  const auto server = cluster::config::parse_host_and_port(address);
  if (!server || server->port == 0 || os::is_loopback_host(server->host) ||
      names_host(server->host, container.host_name)) {
    return {};
  }
  const Resolution found = container.resolve(server->host);
  if (found.has_own && found.has_foreign)
    return fmt::format("its bootstrap server {} has addresses of other hosts, too", address);
  const bool is_advertised = !server::doubtful_bootstrap_server(config).has_value();
  if (is_advertised) return {};
  if (!found.has_own)
    return fmt::format("its bootstrap server {} is not at an address of this host", address);
  // The name of a service has the addresses of those pods that have started so far.
  if (container.is_pod && !os::IpAddress::parse(server->host))
    return fmt::format("its bootstrap server {} may be a service of several pods", address);
  return {};
}

wire::Result<Formatting> plan_formatting(const Container& container, const BrokerConfig& config) {
  if (config.durability() == cluster::config::Durability::kMemory)
    return Formatting{Kind::kNone, "nothing is stored (odradek.durability)"};
  const std::string metadata = config.metadata_log_dir();
  std::vector<std::string> writable;
  for (const std::string& directory : data_directories(config)) {
    std::string why = container.why_unwritable(directory);
    // The broker takes a failed disk offline, and serves the others.
    const bool is_needed = directory == metadata || !container.has_data(metadata);
    if (!why.empty() && is_needed) return invalid_config(std::move(why));
    if (why.empty()) writable.push_back(directory);
  }
  auto formatting = choose_formatting(container, config, writable);
  if (!formatting.ok()) return formatting;
  formatting->directories = std::move(writable);
  // A node that is alone goes on with the id of its data, and warns.
  if (formatting->kind == Kind::kNone && !server::names_other_controllers(config))
    return formatting;
  auto cluster_id = cluster_id_of(container, config);
  if (!cluster_id.ok()) return cluster_id.error();
  formatting->cluster_id = *std::move(cluster_id);
  return formatting;
}

}  // namespace cli::container
