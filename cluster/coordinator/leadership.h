// How a coordinator takes and gives up the partitions of its internal topic.  It has a shard for each
// partition that this broker leads, and the Standby follows the others.
//
// The base of the group, transaction and share coordinators, each of which is registered with the
// ReplicaSet for its topic.  Lives on the thread of the topic's partitions.
#pragma once

#include <map>
#include <memory>
#include <utility>

#include "cluster/coordinator/leadership_listener.h"
#include "cluster/coordinator/standby.h"
#include "wire/base/types.h"
#include "wire/error_code.h"

namespace cluster::coordinator {

// A Shard has load(), availability(), continue_in(epoch), on_high_watermark(offset) and close().
// A coordinator's header declares the instantiation as extern, so only its source needs the Shard.
template <typename Shard>
class Leadership : public LeadershipListener {
 public:
  Leadership(const Leadership&) = delete;
  Leadership& operator=(const Leadership&) = delete;

  // The partition loads in the background, unless this broker leads it already.
  void on_elected(wire::PartitionIndex partition, wire::Epoch leader_epoch) final;
  // Pending requests fail with NOT_COORDINATOR.
  void on_resigned(wire::PartitionIndex partition) final;
  void on_high_watermark(wire::PartitionIndex partition, wire::Offset high_watermark) final;
  void on_replicated(wire::PartitionIndex partition) final { standby_.on_replicated(partition); }
  void on_truncated(wire::PartitionIndex partition, wire::Offset /*log_end_offset*/) final {
    standby_.on_truncated(partition);
  }
  void on_removed(wire::PartitionIndex partition) final;

  // This broker has opened all of its replicas.
  void on_replicas_known() { standby_.remove_orphans_later(); }
  // Gives up all partitions, before the logs are closed.
  void resign_all();

 protected:
  using Shards = std::map<wire::PartitionIndex, std::unique_ptr<Shard>>;

  // REQUIRES: the ports outlive this.
  Leadership(Standby::Ports ports, CoordinatorKind kind, LogReplay::Inspect inspect,
             Fold fold = nullptr);
  // REQUIRES: the coordinator's destructor has called resign_all(), because shards use its members.
  ~Leadership() override;

  const Shards& shards() const { return shards_; }
  // Null if this broker does not lead the partition.
  Shard* find_shard(wire::PartitionIndex partition) const;

 private:
  virtual std::unique_ptr<Shard> make_shard(wire::PartitionIndex partition,
                                            wire::Epoch leader_epoch) = 0;

  Shards shards_;
  Standby standby_;
};

template <typename Shard>
Leadership<Shard>::Leadership(Standby::Ports ports, CoordinatorKind kind,
                              LogReplay::Inspect inspect, Fold fold)
    : standby_(ports, kind, inspect, fold) {}

template <typename Shard>
Leadership<Shard>::~Leadership() = default;

template <typename Shard>
Shard* Leadership<Shard>::find_shard(wire::PartitionIndex partition) const {
  const auto found = shards_.find(partition);
  return found == shards_.end() ? nullptr : found->second.get();
}

template <typename Shard>
void Leadership<Shard>::on_elected(wire::PartitionIndex partition, wire::Epoch leader_epoch) {
  // A leader that stays may get a new epoch (a change of the ISR): its clients notice nothing.
  Shard* const led = find_shard(partition);
  if (led != nullptr && led->availability() != wire::ErrorCode::kNotCoordinator) {
    return led->continue_in(leader_epoch);
  }
  on_resigned(partition);
  std::unique_ptr<Shard> shard = make_shard(partition, leader_epoch);
  Shard& started = *shard;
  shards_[partition] = std::move(shard);
  started.load();
}

// The responses of a closing shard may bring requests: they must find no shard, not a dying one.
template <typename Shard>
void Leadership<Shard>::on_resigned(wire::PartitionIndex partition) {
  standby_.release(partition);
  const auto node = shards_.extract(partition);
  if (!node.empty()) node.mapped()->close();
}

template <typename Shard>
void Leadership<Shard>::resign_all() {
  standby_.close();
  const Shards closing = std::exchange(shards_, {});
  for (const auto& [partition, shard] : closing) shard->close();
}

template <typename Shard>
void Leadership<Shard>::on_high_watermark(wire::PartitionIndex partition,
                                          wire::Offset high_watermark) {
  if (Shard* const led = find_shard(partition)) led->on_high_watermark(high_watermark);
}

template <typename Shard>
void Leadership<Shard>::on_removed(wire::PartitionIndex partition) {
  on_resigned(partition);
  standby_.on_removed(partition);
}

}  // namespace cluster::coordinator
