#include "cmd/broker/server/node/initial_voters.h"

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "cluster/metadata/bootstrap_checkpoint.h"
#include "cluster/raft/quorum_state_file.h"
#include "cluster/raft/snapshot_store.h"
#include "cmd/broker/server/connections/advertised_address.h"
#include "cmd/platform/os/ip_address.h"
#include "storage/directory/partition_directory.h"
#include "wire/base/text.h"

namespace server {
namespace {

using cluster::config::BrokerConfig;
using cluster::config::Endpoint;
using cluster::config::HostAndPort;

std::vector<std::string> bootstrap_servers(const BrokerConfig& config) {
  return config.get_list("controller.quorum.bootstrap.servers");
}

// Port 0 stands for no server: a node without process.roles has it, and `odradek dev`.
bool has_no_server(const BrokerConfig& config) {
  const std::vector<std::string> servers = bootstrap_servers(config);
  return std::all_of(servers.begin(), servers.end(), [](const std::string& text) {
    const auto server = cluster::config::parse_host_and_port(text);
    return server && server->port == 0;
  });
}

// "KAFKA-1" of "kafka-1.kafka.svc".
std::string first_label(const std::string& host) {
  return wire::to_upper(host.substr(0, host.find('.')));
}

bool may_be_same_host(const std::string& own, const std::string& server) {
  if (own.empty() || own == "0.0.0.0" || own == "::") return true;
  const auto own_ip = os::IpAddress::parse(own);
  const auto server_ip = os::IpAddress::parse(server);
  if (own_ip && server_ip && own_ip->is_loopback() == server_ip->is_loopback())
    return *own_ip == *server_ip;
  return os::is_loopback_host(own) || os::is_loopback_host(server) ||
         first_label(own) == first_label(server);
}

bool may_be_this_node(const BrokerConfig& config, const HostAndPort& server) {
  const auto is_advertised = [&](const Endpoint& own) {
    // No other node can have been told a port that the system chooses.
    return own.port == 0 || (own.port == server.port && may_be_same_host(own.host, server.host));
  };
  const auto is_bound = [&](const Endpoint& own) {
    return config.is_controller_listener(own.listener) && own.port == server.port &&
           (own.host == server.host || first_label(server.host) == "LOCALHOST" ||
            (own.host.empty() && os::is_loopback_host(server.host)));
  };
  const auto& advertised = config.advertised_controller_listeners();
  return std::any_of(advertised.begin(), advertised.end(), is_advertised) ||
         std::any_of(config.listeners().begin(), config.listeners().end(), is_bound);
}

std::string metadata_log_path(const BrokerConfig& config) {
  return storage::join_path(config.metadata_log_dir(), storage::kMetadataLogDirectory);
}

// Whether the metadata log has a file with this ending that is not empty.
bool has_file(storage::FileSystem& files, const BrokerConfig& config, std::string_view ending) {
  const std::string directory = metadata_log_path(config);
  if (!files.exists(directory)) return false;
  // Opening the log reports a directory that cannot be read.
  const auto entries = files.list(directory);
  return entries.ok() && std::any_of(entries->begin(), entries->end(), [&](const auto& entry) {
           if (!entry.name.ends_with(ending)) return false;
           const auto info = files.info(storage::join_path(directory, entry.name));
           return info.ok() && info->size > 0;
         });
}

// By `storage format`.  A node that formats its directories itself writes neither file.
bool was_formatted_without_voters(storage::FileSystem& files, const BrokerConfig& config) {
  if (!has_file(files, config, ".checkpoint")) {
    return files.exists(
        storage::join_path(config.metadata_log_dir(), cluster::metadata::kBootstrapCheckpointFile));
  }
  // Opening the log reports a snapshot that cannot be read.
  const auto file = storage::read_file(files, bootstrap_snapshot_path(config));
  if (!file.ok()) return false;
  const auto snapshot = cluster::raft::parse_snapshot(*file);
  return snapshot.ok() && !snapshot->control.voters;
}

}  // namespace

std::string bootstrap_snapshot_path(const BrokerConfig& config) {
  return storage::join_path(metadata_log_path(config),
                            cluster::raft::snapshot_file_name(cluster::raft::kBootstrapSnapshot));
}

bool names_other_controllers(const BrokerConfig& config) {
  if (!config.is_controller()) return true;
  if (!config.quorum_voters().empty()) return config.quorum_voters().size() > 1;
  if (has_no_server(config)) return false;
  const std::vector<std::string> servers = bootstrap_servers(config);
  const auto server = cluster::config::parse_host_and_port(servers.front());
  return servers.size() > 1 || (server && !may_be_this_node(config, *server));
}

std::optional<std::string> doubtful_bootstrap_server(const BrokerConfig& config) {
  if (has_no_server(config)) return std::nullopt;
  std::string text = bootstrap_servers(config).front();
  const auto server = cluster::config::parse_host_and_port(text);
  if (!server || os::is_loopback_host(server->host)) return std::nullopt;
  for (const Endpoint& own : config.advertised_controller_listeners()) {
    if (own.host == server->host) return std::nullopt;
  }
  return text;
}

bool is_formatted_to_join(storage::FileSystem& files, const BrokerConfig& config) {
  return config.is_controller() && config.quorum_voters().empty() && !has_no_server(config) &&
         !has_file(files, config, ".log") && was_formatted_without_voters(files, config);
}

bool votes_alone(storage::FileSystem& files, const BrokerConfig& config) {
  if (!config.is_controller()) return false;
  if (has_file(files, config, cluster::raft::kQuorumStateFile)) {
    const auto text = storage::read_file(
        files, storage::join_path(metadata_log_path(config), cluster::raft::kQuorumStateFile));
    return text.ok() &&
           cluster::raft::parse_quorum_voters(text->view()) == std::vector{config.node_id()};
  }
  return !names_other_controllers(config) && !is_formatted_to_join(files, config);
}

}  // namespace server
