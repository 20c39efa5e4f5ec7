// The logs that have neither been in sync nor led since this broker's crash, or since they became the last resort.
//
// Damage to the last synced bytes of a log looks like a torn write, so a start cannot mark it.  Before such
// a log leads, it copies what other replicas have after its end: see TailFetcher.
#pragma once

#include <vector>

#include "cluster/replica/repair/protection.h"
#include "wire/base/hash_map.h"

namespace cluster::replica {

class UnprovenLogs {
 public:
  // REQUIRES: `services` outlives this.
  explicit UnprovenLogs(const PartitionServices& services) : services_(services) {}

  void add(const Partition& partition) { logs_.try_emplace(&partition); }
  void remove(const Partition& partition) { logs_.erase(&partition); }
  bool contains(const Partition& partition) const { return logs_.contains(&partition); }
  bool empty() const { return logs_.empty(); }

  // Another broker leads the partition, or none.
  void note_following(const Partition& partition, const metadata::PartitionImage& image);
  // `source` has given all that it can.
  void note_response(const Partition& partition, wire::NodeId source, bool is_whole);
  // The replicas to ask before the elected log leads.  A partition that is not protected waits only
  // if the log is known to have lost its end.
  std::vector<wire::NodeId> awaited(const Partition& partition,
                                    const metadata::PartitionImage& image) const;

 private:
  struct Unproven {
    std::vector<wire::NodeId> responded = {};  // since its election
    std::vector<wire::NodeId> eligible = {};   // of these: whole and eligible when they responded
    wire::DurationMs last_response_ms = 0;
    bool may_have_led_last = true;
  };

  const PartitionServices& services_;
  wire::HashMap<const Partition*, Unproven> logs_;
};

}  // namespace cluster::replica
