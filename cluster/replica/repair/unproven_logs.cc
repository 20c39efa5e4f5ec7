#include "cluster/replica/repair/unproven_logs.h"

#include <algorithm>

namespace cluster::replica {
namespace {

// If such a log led at once, the whole replicas would truncate the records that it needs from them.
bool needs_its_end_back(const Partition& partition) {
  const auto& mark = partition.log()->suspect_mark();
  return mark && !partition.options().unclean_leader_election &&
         (mark->cause == storage::SuspectMark::Cause::kLostEnd ||
          mark->end_offset > partition.log()->log_end_offset());
}

}  // namespace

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
  Unproven& log = found->second;
  log.responded.push_back(source);
  log.last_response_ms = services_.clock.monotonic_ms();
  if (is_whole && image->is_eligible(source) && std::ranges::count(log.eligible, source) == 0)
    log.eligible.push_back(source);
}

std::vector<wire::NodeId> UnprovenLogs::awaited(const Partition& partition,
                                                const metadata::PartitionImage& image) const {
  const auto found = logs_.find(&partition);
  if (found == logs_.end()) return {};
  const bool protects = is_protected(partition, services_, image);
  if (!protects && !needs_its_end_back(partition)) return {};
  const Unproven& log = found->second;
  // Fewer than min.insync.replicas replicas may be damaged, so one of that many logs is complete.
  const int32_t needed = protects ? partition.options().min_insync_replicas - 1 : 1;
  if (std::ssize(log.eligible) >= needed) return {};
  std::vector<wire::NodeId> others = other_whole_replicas(services_, image);
  const auto has_responded = [&](wire::NodeId id) {
    return std::ranges::count(log.responded, id) > 0;
  };
  // A torn journal ends the eligibility of a broker, too.  Such a replica has all committed records, or
  // else it is the damaged one.  Without KIP-966 the controller keeps no list, so any whole one has to do.
  const bool may_trust_stale = protects && !services_.image->features().elr_enabled();
  const auto vouches = [&](wire::NodeId id) {
    return has_responded(id) &&
           (!protects || may_trust_stale || std::ranges::count(image.formerly_eligible, id) > 0 ||
            std::ranges::count(log.eligible, id) > 0);
  };
  const bool has_enough = std::ranges::count_if(others, vouches) >= needed;
  // The rest matter only if all these logs are damaged or stale.  One whose disk hangs is not fenced, and
  // never responds.
  const wire::DurationMs silence_ms = services_.clock.monotonic_ms() - log.last_response_ms;
  if (has_enough && !may_trust_stale && silence_ms > services_.replica_lag_time_max_ms) return {};
  std::erase_if(others, has_responded);
  const bool is_unclean = image.leader_recovery_state == metadata::LeaderRecoveryState::kRecovering;
  // By itself, the controller elects no other replica uncleanly than the last leader.
  const bool is_chosen_by_operator = is_unclean && !log.may_have_led_last;
  if (has_enough || is_chosen_by_operator) others = without_fenced(others, *services_.image);
  // Such a partition does not wait for a certain replica while another one runs.
  if (is_unclean && !protects) return others;
  // The last records of the rest may be uncommitted, and would be in the way.
  std::vector<wire::NodeId> first = others;
  std::erase_if(first, [&](wire::NodeId id) {
    return !image.is_eligible(id) && std::ranges::count(image.formerly_eligible, id) == 0;
  });
  return first.empty() ? others : first;
}

}  // namespace cluster::replica
