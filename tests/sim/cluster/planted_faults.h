// How the planted faults (world.h) get into a node: as properties, as changed requests, or as an image
// listener that meddles with its replicas.
#pragma once

#include <map>
#include <optional>

#include "cluster/config/sources/properties.h"
#include "cluster/metadata/image.h"
#include "cluster/transport.h"
#include "cmd/broker/server/node/node.h"
#include "sim/cluster/world.h"

namespace sim {

cluster::config::Properties planted_properties(PlantedFault fault, wire::NodeId node);

// Changes a request that a node sends.
void tamper(PlantedFault fault, cluster::PeerRequest& request);
// The response of a node that only pretends to have served the request; mostly nothing.
std::optional<cluster::PeerResponse> pretended_response(SimWorld& world,
                                                        const cluster::PeerRequest& request);

// Add it behind the ReplicaSet.
class ReplicaMeddler final : public cluster::metadata::ImageListener {
 public:
  // REQUIRES: services outlives this.
  ReplicaMeddler(PlantedFault fault, const api::Services& services)
      : fault_(fault), services_(services) {}

  void on_image(const cluster::metadata::ImageChanges& changes,
                const cluster::metadata::ImagePtr& previous,
                const cluster::metadata::ImagePtr& image) override;

 private:
  void truncate_to_high_watermarks();
  void ignore_min_insync_replicas();

  const PlantedFault fault_;
  const api::Services& services_;
  std::map<PartitionKey, wire::Epoch> epochs_;
};

}  // namespace sim
