// Where the other nodes of the cluster listen.
//
// Two address books, since a node with both roles has an address for each: controllers are known from
// the configuration (controller.quorum.voters, controller.quorum.bootstrap.servers) and from what the
// quorum replica learns, brokers from their registrations in the newest metadata image.  Each shard
// with connections to other nodes has its own.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "cluster/config/listeners.h"
#include "cluster/metadata/image.h"
#include "cluster/transport.h"

namespace server {

class PeerAddresses final : public cluster::metadata::ImageListener {
 public:
  // Brokers are reached at this listener of theirs (inter.broker.listener.name).
  explicit PeerAddresses(std::string inter_broker_listener)
      : inter_broker_listener_(std::move(inter_broker_listener)) {}

  // The last word on a controller counts.  Bootstrap servers, whose ids are not known, have negative
  // ones, as in Apache Kafka: -2, -3, and so on.
  void learn_controller(wire::NodeId node, cluster::config::HostAndPort address) {
    learn(cluster::controller_peer(node), std::move(address));
  }
  void learn(cluster::Peer peer, cluster::config::HostAndPort address) {
    learnt_.insert_or_assign(peer, std::move(address));
  }
  // Nothing if the node is not known.
  std::optional<cluster::config::HostAndPort> find(cluster::Peer peer) const;

  void on_image(const cluster::metadata::ImageChanges& changes,
                const cluster::metadata::ImagePtr& previous,
                const cluster::metadata::ImagePtr& image) override;

 private:
  const std::string inter_broker_listener_;
  std::map<cluster::Peer, cluster::config::HostAndPort> learnt_;
  cluster::metadata::ImagePtr image_;
};

}  // namespace server
