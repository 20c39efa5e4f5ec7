#include "cmd/broker/api/leader_hint.h"

namespace api {

LeaderHint leader_of(const cluster::metadata::MetadataImage& image, std::string_view topic,
                     wire::PartitionIndex partition) {
  const auto found = image.topic(topic);
  if (!found) return {};
  const auto* state = found->partition(partition);
  if (state == nullptr || !state->has_leader()) return {};
  return {state->leader, state->leader_epoch};
}

std::optional<NodeAddress> address_of(const cluster::metadata::BrokerImage& broker,
                                      const AdvertisedView& view) {
  const auto* endpoint = broker.endpoint(view.listener);
  if (endpoint == nullptr) return std::nullopt;
  if (view.own && view.own->node_id == broker.id) {
    return NodeAddress{broker.id, view.own->host, view.own->port, broker.rack};
  }
  // That broker spells its localhost in numbers, too.  librdkafka reconnects whenever two brokers differ.
  if (view.own && endpoint->host == "localhost" &&
      (view.own->host == "127.0.0.1" || view.own->host == "::1")) {
    return NodeAddress{broker.id, view.own->host, endpoint->port, broker.rack};
  }
  return NodeAddress{broker.id, endpoint->host, endpoint->port, broker.rack};
}

std::optional<NodeAddress> address_of(const cluster::metadata::MetadataImage& image,
                                      wire::NodeId node, const AdvertisedView& view) {
  const auto* broker = image.broker(node);
  if (broker == nullptr || broker->fenced) return std::nullopt;
  return address_of(*broker, view);
}

}  // namespace api
