// The share coordinator (KIP-932): keeps the state of share partitions in `__share_group_state`.
//
// A share partition belongs to one partition of that topic, whose leader coordinates it.  Others
// respond NOT_COORDINATOR.  Authorization is the handlers' business.
//
// To be registered with the image loader before the ReplicaSet: a new coordinator deletes the state
// of topics that its image lacks.  Lives on the shard of the topic's partitions.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string_view>

#include "cluster/coordinator/outbox.h"
#include "cluster/coordinator/partition_runtime.h"
#include "cluster/coordinator/standby.h"
#include "cluster/metadata/image.h"
#include "cluster/replica/leadership_listener.h"
#include "cluster/share_state/persister.h"
#include "cluster/share_state/state_options.h"

namespace cluster::share_state {

class StateShard;

// Parses FindCoordinator's "group:topic id:partition".
std::optional<ShareKey> parse_coordinator_key(std::string_view text);
// The partition of `__share_group_state` for a key; -1 before the topic exists.
wire::PartitionIndex state_partition(const metadata::MetadataImage& image, const ShareKey& key);

class ShareCoordinator final : public replica::LeadershipListener, public metadata::ImageListener {
 public:
  // REQUIRES: the ports and the pruner outlive this.
  ShareCoordinator(StateOptions options, coordinator::PartitionRuntime::Ports ports,
                   coordinator::PartitionPruner& pruner);
  ~ShareCoordinator() override;
  ShareCoordinator(const ShareCoordinator&) = delete;
  ShareCoordinator& operator=(const ShareCoordinator&) = delete;

  // Calls `done` once, perhaps before it returns.
  void handle(Operation operation, const ShareKey& key, const ShareState& request,
              StateCallback done);
  const metadata::MetadataImage& image() const { return *image_; }
  // Before the logs are closed.
  void resign_all();

  void on_elected(wire::PartitionIndex partition, wire::Epoch leader_epoch) override;
  void on_resigned(wire::PartitionIndex partition) override;
  void on_high_watermark(wire::PartitionIndex partition, wire::Offset high_watermark) override;
  void on_replicated(wire::PartitionIndex partition) override;
  void on_truncated(wire::PartitionIndex partition, wire::Offset log_end_offset) override;
  void on_removed(wire::PartitionIndex partition) override;
  void on_image(const metadata::ImageChanges& changes, const metadata::ImagePtr& previous,
                const metadata::ImagePtr& image) override;

 private:
  StateShard* shard(wire::PartitionIndex partition);

  const StateOptions options_;
  const coordinator::PartitionRuntime::Ports ports_;
  coordinator::PartitionPruner& pruner_;
  metadata::ImagePtr image_;
  coordinator::Outbox outbox_;
  std::map<wire::PartitionIndex, std::unique_ptr<StateShard>> shards_;  // led here
  coordinator::Standby standby_;
};

}  // namespace cluster::share_state
