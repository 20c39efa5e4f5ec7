// ReplicaFetcher: how partitions wait for their disk.
#include <algorithm>
#include <utility>
#include <vector>

#include <fmt/core.h>

#include "cluster/replica/follower/follower.h"
#include "cluster/replica/follower/replica_fetcher.h"

namespace cluster::replica {
namespace {

// A sync blocks the requests for other partitions for one to two times this long.
constexpr wire::DurationMs kBlockingSyncMs = 500;
constexpr wire::DurationMs kSyncWarningMs = 10'000;
constexpr wire::DurationMs kDiskCheckMs = 100;
// After an overdue sync has ended, the disk gets twice its time to end another one, but at most this.
constexpr wire::DurationMs kSlowMsMax = 10'000;

const storage::LogDirectory* disk_of(const Partition& partition) {
  return partition.log() != nullptr ? &partition.log()->directory() : nullptr;
}

bool contains(const std::vector<const storage::LogDirectory*>& disks,
              const storage::LogDirectory* disk) {
  return std::ranges::find(disks, disk) != disks.end();
}

}  // namespace

void ReplicaFetcher::resume(const Key& key, Followed& followed, Blocking blocking) {
  Follower& follower = *followed.partition->as_follower();
  if (follower.needs_checkpoint() && !followed.awaits_checkpoint) checkpoint(key, followed);
  if (followed.sync != 0) return;
  if (!follower.needs_sync()) {
    if (session_.sent(key) != follower.position()) followed.request = requests_ + 1;
    return session_.put(follower.request(options_.partition_max_bytes));
  }
  followed.sync = ++syncs_;
  if (blocking == Blocking::kYes) {
    followed.is_blocking = true;
    followed.sync_began_ms = ports_.clock.monotonic_ms();
    ++blocking_syncs_;
    if (sync_timer_ == kNoTimer) watch_blocking_syncs();
  } else {
    leave_out_until_synced(key, followed);
  }
  follower.sync(
      [this, key, sync = syncs_, alive = std::weak_ptr(alive_)](const wire::Status& status) {
        if (!alive.expired()) on_synced(key, sync, status);
      });
}

void ReplicaFetcher::checkpoint(const Key& key, Followed& followed) {
  followed.awaits_checkpoint = true;
  ++checkpoints_;
  followed.partition->as_follower()->checkpoint(
      [this, key, alive = std::weak_ptr(alive_)](const wire::Status& status) {
        if (alive.expired()) return;
        --checkpoints_;
        // After an error the directory takes the partition offline.
        Followed* const waiting = status.ok() ? find(key) : nullptr;
        if (waiting == nullptr) return;
        waiting->awaits_checkpoint = false;
        if (session_.asks_for(key)) resume(key, *waiting);
      });
}

void ReplicaFetcher::on_synced(const Key& key, uint64_t sync, const wire::Status& status) {
  const auto found = followers_.find(key);
  if (found == followers_.end() || found->second.sync != sync) return;
  Followed& followed = found->second;
  followed.sync = 0;
  if (std::exchange(followed.is_overdue, false)) note_slow_disk(followed);
  // Over a slower network the other syncs would end long before the response, and be reported late.  A
  // fetcher without a session must come to rest, so that another one can absorb it.
  if (followed.is_blocking && session_.kind() == FetchSessionHandler::Kind::kSession &&
      ports_.clock.monotonic_ms() - followed.sync_began_ms > round_trip_ms_) {
    may_overtake_syncs_ = true;
  }
  stop_blocking(followed);
  if (followed.timer != kNoTimer) ports_.timers.cancel(std::exchange(followed.timer, kNoTimer));
  if (find(key) == nullptr) return;
  // The directory has logged its failure, and takes the partition offline.
  if (!status.ok()) return on_failed(key, followed, status.error(), true);
  resume(key, followed);
  fetch_soon(0);
}

void ReplicaFetcher::note_slow_disk(const Followed& followed) {
  const storage::LogDirectory* const disk = disk_of(*followed.partition);
  // Before the next request, whose syncs would keep the other partitions waiting again.
  if (!is_slow(disk)) check_disks_after(0);
  const wire::TimestampMs now_ms = ports_.clock.monotonic_ms();
  wire::TimestampMs& until_ms = slow_until_ms_[disk];
  until_ms =
      std::max(until_ms, now_ms + std::min(2 * (now_ms - followed.sync_began_ms), kSlowMsMax));
}

bool ReplicaFetcher::is_slow(const storage::LogDirectory* disk) const {
  const auto found = slow_until_ms_.find(disk);
  return found != slow_until_ms_.end() && ports_.clock.monotonic_ms() < found->second;
}

void ReplicaFetcher::stop_blocking(Followed& followed) {
  if (std::exchange(followed.is_blocking, false) && --blocking_syncs_ == 0) fetch_soon(0);
}

void ReplicaFetcher::leave_out_blocking() {
  for (const auto& [key, followed] : followers_) {
    if (followed.is_blocking) session_.forget(key);
  }
}

// One timer for many requests: nearly all syncs are done long before it fires.
void ReplicaFetcher::watch_blocking_syncs() {
  sync_timer_ = ports_.timers.schedule(kBlockingSyncMs, [this, requests = requests_] {
    sync_timer_ = kNoTimer;
    if (blocking_syncs_ == 0) return;
    if (requests != requests_) return watch_blocking_syncs();
    for (auto& [key, followed] : followers_) {
      if (!followed.is_blocking) continue;
      followed.is_overdue = true;
      leave_out_until_synced(key, followed);
    }
    check_disks();
  });
}

std::vector<const storage::LogDirectory*> ReplicaFetcher::hanging_disks() const {
  std::vector<const storage::LogDirectory*> overdue;
  std::vector<const storage::LogDirectory*> hanging;  // one sync alone may be the fault of its file
  for (const auto& [key, followed] : followers_) {
    const Follower* const follower = followed.partition->as_follower();
    if (!followed.is_overdue || follower == nullptr || follower->is_sync_held()) continue;
    const storage::LogDirectory* const disk = disk_of(*followed.partition);
    if (contains(hanging, disk) || is_slow(disk)) continue;
    (contains(overdue, disk) ? hanging : overdue).push_back(disk);
  }
  return hanging;
}

void ReplicaFetcher::check_disks_after(wire::DurationMs delay_ms) {
  ports_.timers.cancel(disks_timer_);
  disks_timer_ = ports_.timers.schedule(delay_ms, [this] {
    disks_timer_ = kNoTimer;
    check_disks();
  });
}

// The leader takes a fetch of an idle partition as a sign of life.  It would find out that the disk hangs
// one partition after the other, and each time wait for replica.lag.time.max.ms.
void ReplicaFetcher::check_disks() {
  ports_.timers.cancel(std::exchange(disks_timer_, kNoTimer));
  const auto hanging = hanging_disks();
  if (std::ranges::any_of(followers_, [](const auto& each) { return each.second.is_overdue; }))
    check_disks_after(kDiskCheckMs);
  // On a disk that is only slow, a partition that was left out before its fetch would never get one.
  const uint64_t responses = in_flight_ ? requests_ - 1 : requests_;
  std::vector<Key> resumed;
  for (auto& [key, followed] : followers_) {
    if (!contains(hanging, disk_of(*followed.partition))) {
      if (std::exchange(followed.awaits_disk, false)) resumed.push_back(key);
    } else if (session_.asks_for(key) && followed.request <= responses) {
      followed.awaits_disk = true;
      session_.forget(key);
    }
  }
  for (const Key& key : resumed) {
    if (Followed* const followed = find(key)) resume(key, *followed, Blocking::kNo);
  }
  if (!resumed.empty()) fetch_soon(0);
}

void ReplicaFetcher::leave_out_until_synced(const Key& key, Followed& followed) {
  session_.forget(key);
  stop_blocking(followed);
  ports_.timers.cancel(followed.timer);
  followed.timer = ports_.timers.schedule(kSyncWarningMs, [this, key] {
    Followed* const waiting = find(key);
    if (waiting == nullptr) return;
    waiting->timer = kNoTimer;
    log_failure(*waiting, {wire::ErrorCode::kRequestTimedOut,
                           fmt::format("a sync of {} has not finished within {} ms",
                                       waiting->partition->log()->path(), kSyncWarningMs)});
  });
}

}  // namespace cluster::replica
