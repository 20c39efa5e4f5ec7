// Notices that a leader waits too long for its disk.
//
// The limit is half of replica.lag.time.max.ms.  So with the default settings, another broker leads
// before the producers' request.timeout.ms is over.  While one wait is overdue, the others in its log
// directory have a short limit: see HangingDisks.  Owned by the Leader, on the partition's shard.
#pragma once

#include <memory>
#include <optional>

#include "cluster/replica/directories/hanging_disks.h"
#include "cluster/replica/partition_services.h"
#include "cluster/replica/replica_log.h"
#include "cluster/timers.h"
#include "wire/base/callback.h"
#include "wire/base/types.h"

namespace cluster::replica {

class SyncWatchdog final : private HangingDisks::Listener {
 public:
  enum class Awaited : uint8_t { kRecords, kLogStartOffset };

  // Calls `on_overdue` at the limit, and then with a backoff until finish().  REQUIRES: services and
  // log outlive this.
  SyncWatchdog(const PartitionServices& services, ReplicaLog& log, Awaited awaited,
               wire::Callback<void()> on_overdue);
  ~SyncWatchdog() override;
  SyncWatchdog(const SyncWatchdog&) = delete;
  SyncWatchdog& operator=(const SyncWatchdog&) = delete;

  bool is_started() const { return started_ms_.has_value(); }
  void start() {
    started_ms_ = services_.clock.monotonic_ms();
    if (timer_ == kNoTimer) check_after(limit_ms());
  }
  void finish() { started_ms_.reset(); }

 private:
  void on_hanging(const storage::LogDirectory& directory) override;
  wire::DurationMs limit_ms() const;
  void check_after(wire::DurationMs delay_ms);
  void check();
  void report_hang(wire::DurationMs waited_ms);

  const PartitionServices& services_;
  ReplicaLog& log_;
  const Awaited awaited_;
  wire::Callback<void()> on_overdue_;
  const std::shared_ptr<HangingDisks> disks_;
  const HangingDisks::Registration registration_;
  std::optional<wire::TimestampMs> started_ms_;  // monotonic
  TimerId timer_ = kNoTimer;                     // stays armed from one sync to the next
};

}  // namespace cluster::replica
