// Keeps a node's ACLs, credentials and listener security at the current metadata.
//
// Until the node has caught up with the quorum, they come from its own metadata log
// (cluster/metadata/local_image.h).  Lives on shard 0.
#pragma once

#include <vector>

#include "cluster/config/broker_config.h"
#include "cluster/metadata/record.h"
#include "cmd/broker/api/services.h"
#include "cmd/broker/server/node/network.h"
#include "wire/base/callback.h"
#include "wire/base/uuid.h"

namespace server {

class NodeAccess {
 public:
  // All of these outlive the access.
  struct Ports {
    const cluster::config::BrokerConfig& config;
    api::Services& services;
    Network& network;
    wire::Uuid incarnation_id;
  };

  explicit NodeAccess(Ports ports);

  // Call when the metadata log is open, before a listener serves or the node connects to another.
  wire::Status start(const std::vector<cluster::metadata::MetadataRecord>& bootstrap);
  // Call for each new Services::image, and when the metadata log has caught up.
  void update(bool acls_changed, bool configs_changed);
  void on_security_changed();

  // Calls `done`, perhaps at once, when the current configs are in force and the advertised listeners
  // can accept clients.
  void when_clients_can_connect(wire::Callback<void()> done);
  // That `done` is not called any more.
  void stop_waiting() { on_reachable_ = nullptr; }

 private:
  void close_early_sessions();
  void check_listeners();

  const Ports ports_;
  const cluster::config::BrokerConfig& config_;
  api::Services& services_;
  NetworkSecurity& security_;
  wire::Callback<void()> on_reachable_;
  bool waits_for_listener_ = false;
  bool started_with_stale_configs_ = false;  // until the current ones are in force
};

}  // namespace server
