#include "cluster/replica/repair/unproven_logs.h"

#include <algorithm>

namespace cluster::replica {

void UnprovenLogs::note_following(const Partition& partition,
                                  const metadata::PartitionImage& image) {
  const auto found = logs_.find(&partition);
  if (found == logs_.end()) return;
  if (image.has_leader() && image.is_in_sync(services_.node_id)) return remove(partition);
  found->second = {.may_have_led_last = image.is_eligible(services_.node_id) ||
                                        image.last_known_elr == std::vector{services_.node_id}};
}

void UnprovenLogs::note_response(const Partition& partition, wire::NodeId source, bool is_whole) {
  const auto found = logs_.find(&partition);
  const metadata::PartitionImage* const image = image_of(partition, services_);
  if (found == logs_.end() || image == nullptr) return;
  found->second.responded.push_back(source);
  found->second.has_heard_eligible |= is_whole && image->is_eligible(source);
}

std::vector<wire::NodeId> UnprovenLogs::awaited(const Partition& partition,
                                                const metadata::PartitionImage& image) const {
  const auto found = logs_.find(&partition);
  if (found == logs_.end() || !is_protected(partition, services_, image)) return {};
  const Unproven& log = found->second;
  if (log.has_heard_eligible) return {};
  std::vector<wire::NodeId> others = other_whole_replicas(services_, image);
  std::erase_if(others, [&](wire::NodeId id) { return std::ranges::count(log.responded, id) > 0; });
  // One eligible replica has all committed records.  The last records of the others may be uncommitted,
  // and would be in the way.
  std::vector<wire::NodeId> eligible = others;
  std::erase_if(eligible, [&](wire::NodeId id) { return !image.is_eligible(id); });
  if (!eligible.empty()) return eligible;
  // By itself, the controller elects no other replica uncleanly than the last leader.
  const bool is_chosen_by_operator =
      image.leader_recovery_state == metadata::LeaderRecoveryState::kRecovering &&
      !log.may_have_led_last;
  // Without KIP-966 no replica is known to be eligible, so any second one has to do.
  const bool has_second = !services_.image->features().elr_enabled() && !log.responded.empty();
  return is_chosen_by_operator || has_second ? without_fenced(others, *services_.image) : others;
}

}  // namespace cluster::replica
