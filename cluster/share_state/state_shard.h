// One partition of `__share_group_state` on its leader: decides the operations on its share
// partitions, and keeps its log short.
//
// The log is not compacted.  It is deleted up to the oldest snapshot that is some share partition's
// newest, so an idle share partition gets new snapshots, too.
#pragma once

#include <string>
#include <vector>

#include "cluster/coordinator/keyed_timers.h"
#include "cluster/coordinator/outbox.h"
#include "cluster/coordinator/partition_runtime.h"
#include "cluster/metadata/image.h"
#include "cluster/share_state/persister.h"
#include "cluster/share_state/state_options.h"
#include "cluster/share_state/state_records.h"

namespace cluster::share_state {

class StateShard {
 public:
  struct Ports {
    coordinator::PartitionRuntime::Ports runtime;
    coordinator::PartitionPruner& pruner;
    coordinator::Outbox& outbox;
    const metadata::ImagePtr& image;  // the newest; never null
  };
  // REQUIRES: options and ports outlive this.
  StateShard(const StateOptions& options, Ports ports, wire::PartitionIndex partition,
             wire::Epoch leader_epoch);

  void load();
  void close();
  void continue_in(wire::Epoch leader_epoch) { runtime_.continue_in(leader_epoch); }
  wire::ErrorCode availability() { return runtime_.availability(); }
  void on_high_watermark(wire::Offset high_watermark);

  // Posts `done` to the outbox when all that its result depends on is committed.
  // REQUIRES: within a turn of the outbox.
  void handle(Operation operation, const ShareKey& key, const ShareState& request,
              StateCallback done);
  void on_topics_deleted();

 private:
  // A pass over all rows, a slice in each turn.
  struct Sweep {
    enum class Job { kDropDeleted, kFindWarm, kSnapshotCold, kPrune };
    Job job;
    std::string from = {};
    wire::Offset needed_offset = 0;  // kPrune
    bool has_warm = false;           // kFindWarm
  };

  bool exists(const ShareKey& key) const;
  wire::Error check(Operation operation, const ShareKey& key, const ShareState& request,
                    const StateRow* row) const;
  // Adds the record of a valid operation, if it has one, and returns its result.
  ShareState decide(Operation operation, const ShareKey& key, const ShareState& request,
                    const StateRow* row, std::vector<coordinator::Record>& records) const;
  coordinator::Record write_record(const ShareKey& key, StateRow row,
                                   const ShareState& write) const;

  void sweep_later(wire::DurationMs delay_ms, Sweep sweep);
  void sweep_slice(Sweep sweep);
  void visit(Sweep& sweep, const ShareKey& key, StateRow row,
             std::vector<coordinator::Record>& records) const;
  void finish(const Sweep& sweep);

  const StateOptions& options_;
  Ports ports_;
  coordinator::PartitionRuntime runtime_;
  coordinator::KeyedTimers timers_;
};

}  // namespace cluster::share_state
