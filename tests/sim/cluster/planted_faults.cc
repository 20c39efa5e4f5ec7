#include "sim/cluster/planted_faults.h"

#include <utility>

#include "cluster/replica/follower/follower.h"
#include "cluster/replica/replica_set.h"
#include "sim/cluster/sim_node.h"

namespace sim {

cluster::config::Properties planted_properties(PlantedFault fault, wire::NodeId node) {
  if (fault == PlantedFault::kUncleanElections) return {{"unclean.leader.election.enable", "true"}};
  const bool is_hasty = fault == PlantedFault::kUnsyncedFollowers && node % 2 == 0;
  if (fault == PlantedFault::kUnsyncedLogs || is_hasty) return {{"odradek.durability", "relaxed"}};
  return {};
}

void tamper(PlantedFault fault, cluster::PeerRequest& request) {
  if (fault != PlantedFault::kOldBrokerEpochs) return;
  if (auto* const fetch = std::get_if<wire::FetchRequest>(&request))
    fetch->replica_state.replica_epoch = -1;
  auto* const change = std::get_if<wire::AlterPartitionRequest>(&request);
  if (change == nullptr) return;
  for (auto& topic : change->topics) {
    for (auto& partition : topic.partitions) {
      for (auto& member : partition.new_isr_with_epochs) member.broker_epoch = -1;
    }
  }
}

std::optional<cluster::PeerResponse> pretended_response(SimWorld& world,
                                                        const cluster::PeerRequest& request) {
  if (world.settings.fault != PlantedFault::kForgetsMarkers) return std::nullopt;
  const auto* const markers = std::get_if<wire::WriteTxnMarkersRequest>(&request);
  if (markers == nullptr || !world.streams.of("planted fault").chance(20)) return std::nullopt;
  wire::WriteTxnMarkersResponse response;
  for (const auto& marker : markers->markers) {
    auto& told = response.markers.emplace_back();
    told.producer_id = marker.producer_id;
    for (const auto& topic : marker.topics) {
      auto& partitions = told.topics.emplace_back();
      partitions.name = topic.name;
      for (const wire::PartitionIndex index : topic.partition_indexes)
        partitions.partitions.push_back({index, wire::ErrorCode::kNone});
    }
  }
  return response;
}

void ReplicaMeddler::on_image(const cluster::metadata::ImageChanges&,
                              const cluster::metadata::ImagePtr&,
                              const cluster::metadata::ImagePtr&) {
  if (fault_ == PlantedFault::kTruncatesToWatermark) truncate_to_high_watermarks();
  if (fault_ == PlantedFault::kIgnoresMinInsync) ignore_min_insync_replicas();
}

// What followers did before KIP-101, whenever they heard of a new leader.
void ReplicaMeddler::truncate_to_high_watermarks() {
  for (const auto& partition : services_.records.replicas->all()) {
    wire::Epoch& known = epochs_[{partition->topic_id(), partition->name().partition}];
    if (std::exchange(known, partition->leader_epoch()) == partition->leader_epoch()) continue;
    if (auto* const follower = partition->as_follower())
      (void)follower->reset(0, partition->high_watermark());
  }
}

void ReplicaMeddler::ignore_min_insync_replicas() {
  for (const auto& partition : services_.records.replicas->all()) {
    cluster::replica::PartitionOptions options = partition->options();
    if (std::exchange(options.min_insync_replicas, 1) > 1)
      partition->set_options(std::move(options));
  }
}

}  // namespace sim
