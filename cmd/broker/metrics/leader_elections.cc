#include "cmd/broker/metrics/leader_elections.h"

#include "cluster/metadata/formerly_eligible.h"

namespace metrics {

using cluster::metadata::ImageChanges;
using cluster::metadata::ImagePtr;
using cluster::metadata::PartitionImage;

void LeaderElections::on_image(const ImageChanges& changes, const ImagePtr& previous,
                               const ImagePtr& image) {
  if (previous == nullptr) return;
  for (const auto& [id, changed] : changes.topics) {
    const auto before = previous->topic(id);
    const auto after = image->topic(id);
    if (before == nullptr || after == nullptr) continue;
    for (const wire::PartitionIndex index : changed.partitions) {
      const PartitionImage* const old = before->partition(index);
      const PartitionImage* const now = after->partition(index);
      if (old == nullptr || now == nullptr || !now->has_leader() || now->leader == old->leader)
        continue;
      ++all_;
      if (may_lose_records(*previous, before->name, *old, now->leader, now->leader_recovery_state))
        ++unclean_;
    }
  }
}

}  // namespace metrics
