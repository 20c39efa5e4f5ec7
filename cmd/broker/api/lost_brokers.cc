#include "cmd/broker/api/lost_brokers.h"

namespace api {

void LostBrokers::on_image(const cluster::metadata::ImagePtr& previous,
                           const cluster::metadata::ImagePtr& image) {
  // Those that have come back, or were taken out of the cluster.
  std::erase_if(lost_, [&](const auto& lost) {
    const auto* const broker = image->broker(lost.first);
    return broker == nullptr || !broker->fenced;
  });
  if (previous == nullptr) return;
  for (const auto& [id, before] : previous->cluster().brokers) {
    const auto* const now = image->broker(id);
    // Who shuts down says so first.
    if (before->active() && now != nullptr && now->fenced) lost_[id] = clock_.monotonic_ms();
  }
}

bool LostBrokers::contains(wire::NodeId broker) const {
  const auto found = lost_.find(broker);
  return found != lost_.end() && clock_.monotonic_ms() - found->second < listed_ms_;
}

}  // namespace api
