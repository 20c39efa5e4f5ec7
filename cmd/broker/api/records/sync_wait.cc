#include "cmd/broker/api/records/sync_wait.h"

#include <utility>

#include "cluster/replica/fetch/parked_fetch.h"
#include "cluster/replica/leader/leader.h"
#include "cluster/replica/partition.h"
#include "cmd/broker/api/services.h"

namespace api {

namespace {

using cluster::replica::Partition;

constexpr wire::DurationMs kSyncWaitMsMax = 1'000;

class SyncWait : public std::enable_shared_from_this<SyncWait> {
 public:
  SyncWait(Services& services, wire::Callback<void()> then)
      : services_(services),
        then_(std::move(then)),
        deadline_ms_(services.clock->monotonic_ms() + kSyncWaitMsMax) {}

  void add(const std::shared_ptr<Partition>& partition) {
    unsynced_.push_back({partition, partition->log()->log_end_offset()});
  }
  void go_on() {
    std::erase_if(unsynced_, [](const Unsynced& one) {
      return !awaits_sync(*one.partition) || one.partition->high_watermark() >= one.end;
    });
    const wire::DurationMs left_ms = deadline_ms_ - services_.clock->monotonic_ms();
    if (unsynced_.empty() || left_ms <= 0) return then_();
    std::vector<cluster::replica::WatchedPartition> watched;
    for (const Unsynced& one : unsynced_) watched.push_back({one.partition});
    std::make_shared<cluster::replica::ParkedFetch>(1, *services_.timers,
                                                    [self = shared_from_this()] { self->go_on(); })
        ->park(std::move(watched), left_ms);
  }

 private:
  struct Unsynced {
    std::shared_ptr<Partition> partition;
    wire::Offset end;
  };

  Services& services_;
  wire::Callback<void()> then_;
  const wire::DurationMs deadline_ms_;
  std::vector<Unsynced> unsynced_;
};

}  // namespace

// Below min.insync.replicas nothing new becomes visible (KIP-966), however long anybody waits.
bool awaits_sync(const Partition& partition) {
  const cluster::replica::Leader* const leader = partition.as_leader();
  return leader != nullptr && leader->in_sync().members().size() == 1 &&
         !leader->in_sync().holds_high_watermark() &&
         partition.high_watermark() < partition.log()->log_end_offset();
}

void wait_for_sync(Services& services, const std::vector<std::shared_ptr<Partition>>& partitions,
                   wire::Callback<void()> then) {
  std::shared_ptr<SyncWait> wait;
  for (const auto& partition : partitions) {
    if (partition == nullptr || !awaits_sync(*partition)) continue;
    if (wait == nullptr) wait = std::make_shared<SyncWait>(services, std::move(then));
    wait->add(partition);
  }
  wait == nullptr ? then() : wait->go_on();
}

}  // namespace api
