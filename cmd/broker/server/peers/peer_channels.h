// The channels of one shard to other nodes.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <utility>

#include "cmd/broker/server/net/receive_memory.h"
#include "cmd/broker/server/peers/peer_channel.h"

namespace server {

class PeerChannels {
 public:
  using OnLost = wire::Callback<void(cluster::Peer, PeerLoss)>;

  // REQUIRES: what is referenced outlives this.
  PeerChannels(Shard& shard, const PeerAddresses& addresses, wire::Random& random,
               const PeerChannelOptions& options, PeerSecurity security, OnLost on_lost)
      : security_(std::move(security)), on_lost_(std::move(on_lost)), ports_{shard,     buffers_,
                                                                             addresses, random,
                                                                             options,   security_,
                                                                             on_lost_} {}

  // REQUIRES: the address of `peer` is known.
  void send(cluster::Peer peer, cluster::PeerRequest request, wire::DurationMs timeout_ms,
            PeerChannel::Done done) {
    auto& channel = channels_[peer];
    if (channel == nullptr) channel = std::make_unique<PeerChannel>(ports_, peer);
    channel->send(std::move(request), timeout_ms, std::move(done));
  }
  // Null if nothing was sent to it.
  PeerChannel* find(cluster::Peer peer) {
    const auto found = channels_.find(peer);
    return found == channels_.end() ? nullptr : found->second.get();
  }
  // Whoever still waits is forgotten.
  void close() { channels_.clear(); }

 private:
  BufferPool buffers_;
  const PeerSecurity security_;
  OnLost on_lost_;
  const PeerChannel::Ports ports_;
  std::map<cluster::Peer, std::unique_ptr<PeerChannel>> channels_;
};

}  // namespace server
