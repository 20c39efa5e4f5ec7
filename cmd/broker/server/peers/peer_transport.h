// The Transport of the program: requests to this node go to its own parts, others over sockets
// (peer_channel.h).
//
// A response that does not come in time, or a node that cannot be reached, is NETWORK_EXCEPTION; a node
// that has no version of the API in common with this one, UNSUPPORTED_VERSION.  Lives on shard 0.
// Connections to brokers may have shards of their own (peer_shard.h).  Those to controllers stay here, where
// no records are in their way.
//
// A node that is cut off from the others answers nothing, and closes nothing.  What it was asked as a
// broker or as the controller fails when another has its place, and not after the request's timeout.
#pragma once

#include <map>
#include <memory>
#include <vector>

#include "cluster/config/broker_config.h"
#include "cluster/metadata/image.h"
#include "cluster/transport.h"
#include "cmd/broker/server/peers/local_transport.h"
#include "cmd/broker/server/peers/peer_addresses.h"
#include "cmd/broker/server/peers/peer_channels.h"
#include "cmd/broker/server/runtime/shard.h"
#include "wire/base/callback.h"
#include "wire/base/random.h"

namespace server {

class PeerShard;

// How long a response may take, without the time for which a Fetch waits by its own wish.
struct PeerTimeouts {
  wire::DurationMs quorum_ms = 2'000;       // controller.quorum.request.timeout.ms
  wire::DurationMs heartbeat_ms = 4'500;    // half of broker.session.timeout.ms
  wire::DurationMs controller_ms = 30'000;  // controller.socket.timeout.ms
  wire::DurationMs replica_ms = 30'000;     // replica.socket.timeout.ms
  wire::DurationMs request_ms = 30'000;     // request.timeout.ms
};
wire::DurationMs timeout_of(const cluster::PeerRequest& request, cluster::PeerRole role,
                            const PeerTimeouts& timeouts);

PeerTimeouts peer_timeouts(const cluster::config::BrokerConfig& config);
PeerChannelOptions peer_channel_options(const cluster::config::BrokerConfig& config);

class PeerTransport final : public cluster::Transport, public cluster::metadata::ImageListener {
 public:
  struct Options {
    wire::NodeId self = wire::kNoNode;
    PeerTimeouts timeouts;
    PeerChannelOptions channel;
    PeerSecurity security = [](cluster::PeerRole) { return nullptr; };
    size_t shards = 0;  // for connections to brokers; each starts when it is needed
  };

  // REQUIRES: what is referenced outlives this.
  PeerTransport(Shard& shard, LocalTransport& local, const PeerAddresses& addresses,
                wire::Random& random, Options options);
  ~PeerTransport() override;

  // Told when another node has closed a connection, or could not be connected to.  A process that has
  // ended is known so before its session is over; one that only closes what is idle takes the next
  // connection.
  void on_lost(wire::Callback<void(cluster::Peer, PeerLoss)> listener) {
    on_lost_ = std::move(listener);
  }
  // Closes the connections; whoever still waits is forgotten.
  void close();

  void send(cluster::Peer peer, cluster::PeerRequest request,
            wire::Callback<void(wire::Result<cluster::PeerResponse>)> done) override;

  void on_image(const cluster::metadata::ImageChanges& changes,
                const cluster::metadata::ImagePtr& previous,
                const cluster::metadata::ImagePtr& image) override;
  void on_leader_change(cluster::metadata::LeaderAndEpoch leader) override;

 private:
  void on_peer_lost(cluster::Peer peer, PeerLoss loss);
  // Null: this shard has the connections to it.
  PeerShard* shard_of(cluster::Peer peer);
  void with_channel(cluster::Peer peer, wire::Callback<void(PeerChannel&)> action);
  void give_up(cluster::Peer peer, const char* why);

  Shard& shard_;
  LocalTransport& local_;
  const PeerAddresses& addresses_;
  const Options options_;
  wire::Callback<void(cluster::Peer, PeerLoss)> on_lost_;
  PeerChannels channels_;
  std::vector<std::unique_ptr<PeerShard>> shards_;
  std::map<wire::NodeId, PeerShard*> shard_by_broker_;
  wire::NodeId controller_ = wire::kNoNode;  // the last that was active
};

}  // namespace server
