// What all partitions of a broker share, and how they report to their owner.
#pragma once

#include <memory>

#include "cluster/replica/hand_overs.h"
#include "cluster/replica/read_error_log.h"
#include "cluster/replica/repair/replica_report.h"
#include "cluster/replica/replica_state.h"
#include "cluster/replica/traffic.h"
#include "cluster/timers.h"
#include "wire/base/clock.h"
#include "wire/base/types.h"

namespace storage {
class DiskExecutor;
class SyncQueue;
}  // namespace storage

namespace cluster::metadata {
class MetadataImage;
}

namespace cluster::replica {

class GatheredAppends;
class InSyncChanges;
class Partition;
class ReplicationQuota;

// Observes the events of partitions that the metadata does not cause.
class PartitionObserver {
 public:
  virtual ~PartitionObserver() = default;
  virtual void on_high_watermark(Partition& partition) = 0;
  // The log has lost its records from `offset` on, or starts again there.
  virtual void on_truncated(Partition& /*partition*/, wire::Offset /*offset*/) {}
  // The partition has entered kHandedOver or kOffline.
  virtual void on_unavailable(Partition& /*partition*/) {}
  // A read has found the log damaged from `offset` on.  Called in the middle of that read.
  virtual void on_damage(Partition& /*partition*/, wire::Offset /*offset*/) {}
  // The log has got a storage::SuspectMark.  The partition's state follows in the next turn.
  virtual void on_suspect(Partition& /*partition*/) {}
};

// Owned by the ReplicaSet.  A partition that has a log must not outlive it.
struct PartitionServices {
  wire::NodeId node_id = wire::kNoNode;
  const wire::Clock& clock;
  Timers& timers;
  // If null, an append is durable without a sync (durability modes relaxed and memory).
  storage::SyncQueue* sync_queue = nullptr;
  // Without sync_queue, syncs for flush.messages and flush.ms.  If null, they have no effect.
  storage::SyncQueue* flush_queue = nullptr;
  PartitionObserver* observer = nullptr;
  GatheredAppends* gathered = nullptr;  // if null, each append is written at once
  // Validates batches that take long to decompress.  If null, the disk pool does.
  storage::DiskExecutor* validation = nullptr;
  wire::DurationMs replica_lag_time_max_ms = 30'000;
  InSyncChanges* in_sync_changes = nullptr;  // if null, leaders propose no ISR changes
  // The newest image.  If null, all brokers count as alive and eligible for the ISR.
  std::shared_ptr<const metadata::MetadataImage> image = {};
  // Consumers read from followers, so followers learn of each new high watermark at once.
  bool tells_high_watermark = false;
  ReplicationQuota* quota_as_leader = nullptr;  // if null, no follower is throttled
  HandOvers hand_overs = {};
  Traffic traffic = {};  // includes partitions that have left
  ReplicaStateCounts state_counts = {};
  ReadErrorLog read_errors = {};
  RepairCounts repair_counts = {};
};

}  // namespace cluster::replica
