// Whether a controller founds a quorum or joins one, where neither its metadata log nor
// controller.quorum.voters says who votes.
//
// A controller that founds a second quorum by mistake acknowledges records that the cluster never gets.
#pragma once

#include <optional>
#include <string>

#include "cluster/config/broker_config.h"
#include "storage/fs/file_system.h"

namespace server {

// Whether the configuration shows a controller that is not this node.  Names are not resolved: the only
// bootstrap server counts as this node unless its port or its host rules that out.
bool names_other_controllers(const cluster::config::BrokerConfig& config);

// The only bootstrap server, if it counts as this node though its host may be another's.
// REQUIRES: !names_other_controllers(config).
std::optional<std::string> doubtful_bootstrap_server(const cluster::config::BrokerConfig& config);

// Where `storage format` writes the voters of a dynamic quorum. Apache Kafka 4.4 writes this snapshot
// for every controller, with the records of bootstrap.checkpoint in it (KIP-1170).
std::string bootstrap_snapshot_path(const cluster::config::BrokerConfig& config);

// Formatted with --no-initial-controllers, and it has not got any metadata since.
bool is_formatted_to_join(storage::FileSystem& files, const cluster::config::BrokerConfig& config);

// Whether this node is the only voter until its log names others.
// REQUIRES: controller.quorum.voters is empty.
bool votes_alone(storage::FileSystem& files, const cluster::config::BrokerConfig& config);

}  // namespace server
