// A node's part in the metadata quorum: its replica of the metadata log, the images that are read from
// it, and the controller.
//
// A node without the role `controller` has a replica that never votes, and a controller that is never
// active and responds with NOT_CONTROLLER.  Lives on shard 0.
#pragma once

#include <memory>
#include <set>
#include <vector>

#include "cluster/config/broker_config.h"
#include "cluster/metadata/image_loader.h"
#include "cluster/options/config_validator.h"
#include "cluster/raft/driver.h"
#include "cmd/broker/api/services.h"
#include "cmd/broker/server/node/machine.h"
#include "cmd/broker/server/node/network.h"
#include "cmd/broker/server/node/node_storage.h"
#include "cmd/broker/server/node/readiness.h"

namespace cluster {
class ControllerRegistration;
}

namespace server {

class PeerWatch;

class NodeQuorum {
 public:
  // All of these outlive the quorum.
  struct Ports {
    const cluster::config::BrokerConfig& config;
    Machine& machine;
    api::Services& services;
    Network& network;
    LocalTransport& local_transport;
    PeerAddresses& addresses;
    NodeStorage& storage;
    wire::Uuid incarnation_id;
    // The process should end: the metadata log has failed, or the quorum has lost a part of it.
    wire::Callback<void(wire::Error)> on_failure;
    // The image has all that the quorum had committed when this node joined it.
    wire::Callback<void()> on_caught_up;
    // A record of the metadata log cannot be applied.
    wire::Callback<void(const wire::Error&)> on_metadata_fault;
  };

  explicit NodeQuorum(Ports ports);
  ~NodeQuorum();
  NodeQuorum(const NodeQuorum&) = delete;
  NodeQuorum& operator=(const NodeQuorum&) = delete;

  // Opens the metadata log.  Blocks.  The other functions require it.
  wire::Status open();
  // Publishes images from now on, to the listeners that the loader has.
  void read_metadata() { raft_->subscribe(*loader_); }
  // Takes part in the quorum.  A controller's listeners serve from here on: elections and the
  // registrations of brokers need them.
  wire::Status start();
  // If this node leads the quorum, it hands over first.  `done` may be called at once.
  void resign(wire::Callback<void()> done) { raft_->shut_down(std::move(done)); }

  void on_peer_lost(cluster::Peer peer, PeerLoss loss);
  // Calls `ended` whenever so many voters have ended from now on that no leader can be elected.
  void on_quorum_ended(wire::Callback<void()> ended) { on_quorum_ended_ = std::move(ended); }

  cluster::raft::Driver& raft() { return *raft_; }
  cluster::metadata::ImageLoader& loader() { return *loader_; }
  // kNoNode if none is known.
  wire::NodeId active_controller() const;
  QuorumContact contact() const;
  // What the metadata of a new cluster begins with.
  const std::vector<cluster::metadata::MetadataRecord>& bootstrap_records() const {
    return bootstrap_records_;
  }

 private:
  void name_voters(cluster::raft::Config& quorum);
  cluster::raft::DriverOptions driver_options();
  wire::Status read_bootstrap_records();
  void make_loader();
  void make_controller();
  void watch_brokers();
  void on_controller_ended(wire::NodeId controller);

  Ports ports_;
  const cluster::config::BrokerConfig& config_;
  cluster::Timers& timers_;
  cluster::Transport& transport_;
  const cluster::options::TableConfigValidator validator_;
  std::vector<cluster::metadata::MetadataRecord> bootstrap_records_;

  // In the order of the start; destroyed in reverse.
  std::unique_ptr<cluster::raft::Driver> raft_;
  std::unique_ptr<cluster::metadata::ImageLoader> loader_;
  std::unique_ptr<cluster::controller::Controller> controller_;
  std::unique_ptr<api::Forwarding> forwarding_;
  // Null without the role `controller`.
  std::unique_ptr<cluster::ControllerRegistration> registration_;
  std::unique_ptr<PeerWatch> peer_watch_;

  wire::Callback<void()> on_quorum_ended_;
  std::set<wire::NodeId> ended_controllers_;  // since on_quorum_ended()
};

}  // namespace server
