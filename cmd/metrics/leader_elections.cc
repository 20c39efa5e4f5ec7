#include "cmd/metrics/leader_elections.h"

#include <algorithm>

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
      if (old != nullptr && now != nullptr) compare(*old, *now);
    }
  }
}

void LeaderElections::compare(const PartitionImage& before, const PartitionImage& after) {
  if (!after.has_leader() || after.leader == before.leader) return;
  ++all_;
  const bool is_eligible =
      std::find(before.elr.begin(), before.elr.end(), after.leader) != before.elr.end();
  // A reassignment may elect a replica in the change that adds it to the ISR.
  const bool has_just_joined =
      before.is_reassigning() &&
      after.leader_recovery_state == cluster::metadata::LeaderRecoveryState::kRecovered;
  if (!before.is_in_sync(after.leader) && !is_eligible && !has_just_joined) ++unclean_;
}

}  // namespace metrics
