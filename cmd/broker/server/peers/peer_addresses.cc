#include "cmd/broker/server/peers/peer_addresses.h"

namespace server {

std::optional<cluster::config::HostAndPort> PeerAddresses::find(cluster::Peer peer) const {
  if (const auto found = learnt_.find(peer); found != learnt_.end()) return found->second;
  if (peer.role == cluster::PeerRole::kController) return std::nullopt;
  const auto* broker = image_ == nullptr ? nullptr : image_->broker(peer.node);
  const auto* endpoint = broker == nullptr ? nullptr : broker->endpoint(inter_broker_listener_);
  if (endpoint == nullptr) return std::nullopt;
  return cluster::config::HostAndPort{endpoint->host, endpoint->port};
}

void PeerAddresses::on_image(const cluster::metadata::ImageChanges&,
                             const cluster::metadata::ImagePtr&,
                             const cluster::metadata::ImagePtr& image) {
  image_ = image;
}

}  // namespace server
