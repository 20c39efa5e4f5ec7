#include "cluster/replica/leader/in_sync_replicas.h"

#include <algorithm>
#include <utility>

#include "cluster/metadata/image.h"
#include "cluster/replica/leader/in_sync_changes.h"
#include "cluster/replica/partition.h"
#include "wire/base/log.h"
#include "wire/base/text.h"

namespace cluster::replica {

using wire::ErrorCode;
using wire::NodeId;
using wire::Offset;

namespace {

std::vector<NodeId> followers_of(const metadata::PartitionImage& image, NodeId leader) {
  std::vector<NodeId> followers = image.replicas;
  std::erase(followers, leader);
  return followers;
}

std::vector<NodeId> electable_replicas_of(const metadata::PartitionImage& image) {
  std::vector<NodeId> replicas = image.isr;
  replicas.insert(replicas.end(), image.elr.begin(), image.elr.end());
  return replicas;
}

// False after a new disk, until the follower has told the controller where its replica is.
bool has_online_directory(const metadata::MetadataImage& image, const Partition& partition,
                          NodeId follower) {
  const metadata::TopicPtr topic = image.topic(partition.topic_id());
  const auto* const known =
      topic == nullptr ? nullptr : topic->partition(partition.name().partition);
  return known == nullptr || image.broker(follower)->has_online_dir(known->directory(follower));
}

}  // namespace

InSyncReplicas::InSyncReplicas(const Partition& partition, const PartitionServices& services,
                               const metadata::PartitionImage& image, Listener listener)
    : partition_(partition),
      services_(services),
      leader_epoch_(image.leader_epoch),
      listener_(std::move(listener)),
      replica_count_(image.replicas.size()),
      adding_count_(image.adding_replicas.size()),
      electable_(electable_replicas_of(image)) {
  set_.reset(image.isr, image.partition_epoch);
  followers_.reset(followers_of(image, services.node_id), image.isr, services.clock.monotonic_ms());
}

void InSyncReplicas::update(const metadata::PartitionImage& image) {
  replica_count_ = image.replicas.size();
  adding_count_ = image.adding_replicas.size();
  electable_ = electable_replicas_of(image);
  followers_.assign(followers_of(image, services_.node_id));
  commit(image.isr, image.partition_epoch);
}

void InSyncReplicas::commit(const std::vector<NodeId>& committed, int32_t partition_epoch) {
  const std::vector<NodeId> before = members();
  set_.update(committed, partition_epoch);
  if (services_.in_sync_changes == nullptr) return;
  InSyncLog& log = services_.in_sync_changes->log();
  for (const NodeId member : before) {
    // A replica that a reassignment has removed is no follower any more.
    if (!contains(member) && followers_.contains(member))
      log.add(partition_.name(), describe_removal(member));
  }
  for (const NodeId member : members()) {
    if (std::ranges::find(before, member) == before.end())
      log.add(partition_.name(), {.follower = member, .cause = InSyncEvent::Cause::kCaughtUp});
  }
  if (!set_.is_changing()) lagging_.clear();
}

InSyncEvent InSyncReplicas::describe_lag(NodeId follower, Offset leader_end) const {
  InSyncEvent event{.follower = follower,
                    .cause = InSyncEvent::Cause::kNotFetching,
                    .lag_time_max_ms = services_.replica_lag_time_max_ms};
  const FollowerState* const state = followers_.find(follower);
  // A follower that stops while it is behind has fetched at the beginning of the lag time.
  if (state != nullptr && state->log_end_offset != wire::kNoOffset &&
      services_.clock.monotonic_ms() - state->last_fetch_ms <= event.lag_time_max_ms / 2) {
    event.cause = InSyncEvent::Cause::kBehind;
    event.missing_records = leader_end - state->log_end_offset;
  }
  return event;
}

InSyncEvent InSyncReplicas::describe_removal(NodeId follower) const {
  const auto lagging = std::ranges::find(lagging_, follower, &InSyncEvent::follower);
  if (lagging != lagging_.end()) return *lagging;
  InSyncEvent event{.follower = follower};
  const auto* const broker =
      services_.image == nullptr ? nullptr : services_.image->broker(follower);
  if (broker == nullptr) return event;
  if (broker->in_controlled_shutdown) {
    event.cause = InSyncEvent::Cause::kStopping;
  } else if (broker->fenced) {
    event.cause = InSyncEvent::Cause::kFenced;
  } else if (!has_online_directory(*services_.image, partition_, follower)) {
    event.cause = InSyncEvent::Cause::kDirectoryOffline;
  }
  return event;
}

namespace {

bool is_of_coordinator(const Partition& partition) {
  return partition.name().topic == "__consumer_offsets" ||
         partition.name().topic == "__transaction_state";
}

}  // namespace

bool InSyncReplicas::has_strict_minimum() const {
  // The controller elects an eligible leader replica because the high watermark has stood still.
  return partition_.options().has_strict_min_isr ||
         (services_.image != nullptr && services_.image->features().elr_enabled());
}

size_t InSyncReplicas::minimum() const {
  const auto configured =
      static_cast<size_t>(std::max(partition_.options().min_insync_replicas, 0));
  if (configured <= replica_count_) return configured;
  // For other topics the produce handler has the earlier rule, because it holds only for applications.
  return !has_strict_minimum() && is_of_coordinator(partition_) ? configured : replica_count_;
}

bool InSyncReplicas::holds_high_watermark() const {
  // A coordinator takes the high watermark as the acknowledgement of its records.
  return is_under_minimum() && (has_strict_minimum() || is_of_coordinator(partition_));
}

bool InSyncReplicas::is_leader_alone() const {
  const std::vector<NodeId>& possible = set_.possible_members();
  return possible.size() == 1 && possible.front() == services_.node_id;
}

// A process that has ended must not join through the requests that it left behind (KIP-841, KIP-903).
bool InSyncReplicas::is_eligible(NodeId follower, int64_t broker_epoch) const {
  if (services_.image == nullptr) return true;
  const metadata::BrokerImage* const broker = services_.image->broker(follower);
  return broker != nullptr && broker->active() &&
         (broker_epoch < 0 || broker_epoch == broker->epoch);
}

bool InSyncReplicas::may_be_elected(NodeId follower) const {
  return std::ranges::count(set_.possible_members(), follower) > 0 ||
         std::ranges::count(electable_, follower) > 0;
}

bool InSyncReplicas::may_join(NodeId follower, int64_t broker_epoch) const {
  return is_eligible(follower, broker_epoch) &&
         (services_.image == nullptr ||
          has_online_directory(*services_.image, partition_, follower));
}

Offset InSyncReplicas::end_of_followers(Offset leader_end) const {
  return followers_.high_watermark(
      leader_end, set_.possible_members(), services_.clock.monotonic_ms(),
      services_.replica_lag_time_max_ms, [this](NodeId follower, int64_t broker_epoch) {
        // A follower whose directory has failed was caught up a moment ago, but will not return.
        return may_join(follower, broker_epoch);
      });
}

Offset InSyncReplicas::followers_log_start() const {
  const std::vector<NodeId>& possible = set_.possible_members();
  return followers_.min_log_start_offset([&](NodeId follower) {
    if (services_.image == nullptr) return true;
    const metadata::BrokerImage* const broker = services_.image->broker(follower);
    return (broker != nullptr && !broker->fenced) ||
           std::find(possible.begin(), possible.end(), follower) != possible.end();
  });
}

void InSyncReplicas::expand(NodeId follower, Offset required_start, Offset required_end) {
  if (!may_propose() || set_.contains(follower)) return;
  if (services_.clock.monotonic_ms() < refused_until_ms_) return;
  const FollowerState& state = *followers_.find(follower);
  // It was away when records were deleted, and would serve them again as the leader.
  if (state.log_start_offset != wire::kNoOffset && state.log_start_offset < required_start) return;
  if (state.log_end_offset < required_end || !is_eligible(follower, state.broker_epoch)) return;
  // The controller would refuse, and each fetch would propose it again.
  if (services_.image != nullptr && !has_online_directory(*services_.image, partition_, follower))
    return;
  std::vector<NodeId> expanded = members();
  expanded.push_back(follower);
  propose(expanded);
}

bool InSyncReplicas::lags(NodeId member, Offset leader_end) const {
  return member != services_.node_id &&
         !followers_.is_caught_up(member, leader_end, services_.clock.monotonic_ms(),
                                  services_.replica_lag_time_max_ms);
}

bool InSyncReplicas::has_stopped_member(Offset leader_end) const {
  return std::ranges::any_of(members(), [&](NodeId member) {
    const FollowerState* const state = lags(member, leader_end) ? followers_.find(member) : nullptr;
    return state != nullptr && services_.clock.monotonic_ms() - state->last_fetch_ms >
                                   services_.replica_lag_time_max_ms;
  });
}

void InSyncReplicas::shrink(Offset leader_end) {
  if (!may_propose()) return;
  std::vector<NodeId> kept;
  for (const NodeId member : members()) {
    if (lags(member, leader_end)) {
      lagging_.push_back(describe_lag(member, leader_end));
    } else {
      kept.push_back(member);
    }
  }
  if (kept.size() < members().size()) propose(kept);
}

void InSyncReplicas::hand_over(absl::FunctionRef<bool(const FollowerState&)> is_ahead) {
  if (!may_propose() || controller_refuses_hand_over_) return;
  // A follower that is ahead has shown that its disk works.  If all disks hang, the leader stays.
  std::vector<NodeId> successors = members();
  std::erase_if(successors, [&](NodeId member) {
    const FollowerState* const state = followers_.find(member);
    return state == nullptr || !is_ahead(*state) || !is_eligible(member, state->broker_epoch);
  });
  if (successors.empty()) return;
  wire::log::info("{}: this broker asks to leave the in-sync replicas, so that one of [{}] leads",
                  partition_.name().to_string(), wire::join(successors));
  propose(successors);
}

void InSyncReplicas::propose(const std::vector<NodeId>& members) {
  wire::log::debug("{}: in-sync replicas [{}] to become [{}]", partition_.name().to_string(),
                   wire::join(set_.members(), ","), wire::join(members, ","));
  InSyncChange change{.topic = partition_.topic_id(),
                      .partition = partition_.name().partition,
                      .leader_epoch = leader_epoch_,
                      .partition_epoch = set_.partition_epoch(),
                      .members = {},
                      .grows = members.size() > set_.members().size()};
  for (const NodeId member : members) {
    const FollowerState* const state = followers_.find(member);
    change.members.push_back({member, state == nullptr ? -1 : state->broker_epoch});
  }
  set_.propose(members);
  const bool is_hand_over =
      std::find(members.begin(), members.end(), services_.node_id) == members.end();
  services_.in_sync_changes->submit(
      std::move(change), lifetime_.guard([this, is_hand_over, based_on = set_.partition_epoch()](
                                             const wire::Result<InSyncState>& decision) {
        // A refusal that the metadata has overtaken says nothing about the next proposal.
        if (!decision.ok() && set_.partition_epoch() != based_on) return;
        is_hand_over ? on_hand_over_decided(decision) : on_decided(decision);
      }));
}

void InSyncReplicas::on_decided(const wire::Result<InSyncState>& decision) {
  if (decision.ok()) {
    commit(decision->members, decision->partition_epoch);
    return listener_.on_change();
  }
  const ErrorCode code = decision.error().code;
  wire::log::info("{}: the in-sync replicas stay, {}", partition_.name().to_string(),
                  wire::error_name(code));
  // Any other error means that the metadata has moved on.  The proposal may be committed until the
  // next image says otherwise.
  if (code != ErrorCode::kIneligibleReplica && code != ErrorCode::kOperationNotAttempted) return;
  // The image here is behind the controller's, and each fetch would propose the follower again.
  constexpr wire::DurationMs kRefusedMs = 50;
  if (services_.image != nullptr) refused_until_ms_ = services_.clock.monotonic_ms() + kRefusedMs;
  set_.withdraw();
  lagging_.clear();
  listener_.on_change();
}

void InSyncReplicas::on_hand_over_decided(const wire::Result<InSyncState>& decision) {
  const ErrorCode code = decision.ok() ? ErrorCode::kNone : decision.error().code;
  // The metadata log may be on the same disk, so the image with the new leader may never arrive.  A
  // request that was repeated finds the epoch over.
  if (code == ErrorCode::kNewLeaderElected || code == ErrorCode::kFencedLeaderEpoch) {
    wire::log::debug("{}: this broker no longer leads, because of its disk",
                     partition_.name().to_string());
    return std::exchange(listener_.on_handed_over, nullptr)();
  }
  if (code != ErrorCode::kInvalidRequest) return on_decided(decision);
  wire::log::warn(
      "{}: the controller does not let a leader leave the in-sync replicas. Upgrade the "
      "controllers, or stop this broker so that another one leads",
      partition_.name().to_string());
  controller_refuses_hand_over_ = true;
  set_.withdraw();
}

}  // namespace cluster::replica
