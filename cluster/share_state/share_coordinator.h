// The share coordinator (KIP-932): keeps the state of share partitions in `__share_group_state`.
//
// A share partition belongs to one partition of that topic, whose leader coordinates it.  Others
// respond NOT_COORDINATOR.  Authorization is the handlers' business.
//
// To be registered with the image loader before the ReplicaSet: a new coordinator deletes the state
// of topics that its image lacks.  Lives on the shard of the topic's partitions.
#pragma once

#include <memory>
#include <optional>
#include <string_view>

#include "cluster/coordinator/leadership.h"
#include "cluster/coordinator/outbox.h"
#include "cluster/coordinator/partition_runtime.h"
#include "cluster/metadata/image.h"
#include "cluster/share_state/persister.h"
#include "cluster/share_state/state_options.h"

namespace cluster::share_state {
class StateShard;
}
extern template class cluster::coordinator::Leadership<cluster::share_state::StateShard>;

namespace cluster::share_state {

// Parses FindCoordinator's "group:topic id:partition".
std::optional<ShareKey> parse_coordinator_key(std::string_view text);
// The partition of `__share_group_state` for a key; -1 before the topic exists.
wire::PartitionIndex state_partition(const metadata::MetadataImage& image, const ShareKey& key);

class ShareCoordinator final : public coordinator::Leadership<StateShard>,
                               public metadata::ImageListener {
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

  void on_image(const metadata::ImageChanges& changes, const metadata::ImagePtr& previous,
                const metadata::ImagePtr& image) override;

 private:
  std::unique_ptr<StateShard> make_shard(wire::PartitionIndex partition,
                                         wire::Epoch leader_epoch) override;

  const StateOptions options_;
  const coordinator::PartitionRuntime::Ports ports_;
  coordinator::PartitionPruner& pruner_;
  metadata::ImagePtr image_;
  coordinator::Outbox outbox_;
};

}  // namespace cluster::share_state
