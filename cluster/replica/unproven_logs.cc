#include "cluster/replica/unproven_logs.h"

#include <algorithm>
#include <iterator>

namespace cluster::replica {

std::vector<wire::NodeId> living_replicas(const metadata::PartitionImage& partition,
                                          const metadata::MetadataImage& image, wire::NodeId self) {
  std::vector<wire::NodeId> living = partition.replicas;
  std::erase_if(living, [&](wire::NodeId replica) {
    const metadata::BrokerImage* const broker = image.broker(replica);
    return replica == self || broker == nullptr || broker->fenced;
  });
  return living;
}

void UnprovenLogs::note_following(const Partition& partition,
                                  const metadata::PartitionImage& wanted) {
  if (wanted.has_leader() && wanted.is_in_sync(self_)) return remove(partition);
  const auto found = logs_.find(key_of(partition));
  if (found == logs_.end()) return;
  // Its own election may make the metadata forget them.
  std::vector<wire::NodeId>& eligible = found->second.eligible;
  eligible = wanted.isr;
  eligible.insert(eligible.end(), wanted.elr.begin(), wanted.elr.end());
}

TailSources UnprovenLogs::witnesses(const Partition& partition,
                                    const metadata::PartitionImage& wanted,
                                    const metadata::MetadataImage& image) const {
  const auto found = logs_.find(key_of(partition));
  const storage::Log& log = *partition.log();
  // Records of the old formats have no epochs, by which two logs are compared.
  if (found == logs_.end() || (log.leader_epochs().empty() && !log.empty())) return {};
  std::vector<wire::NodeId> others = found->second.eligible;
  std::erase_if(others, [&](wire::NodeId id) { return id == self_ || !wanted.has_replica(id); });
  if (!others.empty()) return {.ids = others, .are_eligible = true};
  // They may be about to start.  A new replica would be the first to say that it has nothing more.
  if (found->second.is_suspect || wanted.is_reassigning()) {
    std::ranges::remove_copy_if(wanted.replicas, std::back_inserter(others), [&](wire::NodeId id) {
      return id == self_ || std::ranges::count(wanted.adding_replicas, id) > 0;
    });
    if (!others.empty()) return {.ids = others};
  }
  // An election before the last stop may have taken their eligibility, and left them their records.
  return {.ids = living_replicas(wanted, image, self_)};
}

}  // namespace cluster::replica
