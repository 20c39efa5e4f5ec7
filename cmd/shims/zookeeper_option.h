// --zookeeper of Kafka's earlier tools.  A tool acts on the cluster of that ZooKeeper and chroot, or fails.
// It takes no default address, because the broker there may be of any cluster.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "cmd/shims/tool.h"

namespace cli::shims {

// Whether the command line names its cluster by --zookeeper alone.
bool uses_zookeeper(const ToolOptions& options);

struct ZookeeperTarget {
  std::string connect;
  // kControllers, for what was stored in ZooKeeper, needs no login and no running broker.  The client is
  // one of brokers all the same if the cluster has no controller in ZooKeeper's place.
  client::Endpoints endpoints = client::Endpoints::kBrokers;
  PropertyFile configs = {};  // for brokers
  std::string_view client_id = "adminclient-1";
  wire::DurationMs timeout_ms = 60'000;
};

// REQUEST_TIMED_OUT if there is no such cluster yet.
wire::Result<std::unique_ptr<client::Client>> connect_by_zookeeper(const ZookeeperTarget& target);
// For kControllers, with --command-config.
wire::Result<std::unique_ptr<client::Client>> connect_for_metadata(const ToolOptions& options,
                                                                   const std::string& connect);

// The addresses of the cluster's live brokers.  Scripts call a tool right after they start a broker.
wire::Result<std::string> wait_for_any_broker(client::Client& client, wire::DurationMs limit_ms);

}  // namespace cli::shims
