#include "cluster/replica/leader/follower_states.h"

#include <algorithm>
#include <utility>

namespace cluster::replica {

void FollowerStates::reset(const std::vector<wire::NodeId>& followers,
                           const std::vector<wire::NodeId>& in_sync, wire::TimestampMs now_ms) {
  followers_.clear();
  assign(followers);
  for (const wire::NodeId member : in_sync) {
    const auto found = followers_.find(member);
    if (found != followers_.end()) found->second.last_caught_up_ms = now_ms;
  }
}

void FollowerStates::assign(const std::vector<wire::NodeId>& followers) {
  std::erase_if(followers_, [&](const auto& known) {
    return std::find(followers.begin(), followers.end(), known.first) == followers.end();
  });
  for (const wire::NodeId follower : followers) followers_.try_emplace(follower);
}

const FollowerState* FollowerStates::find(wire::NodeId follower) const {
  const auto found = followers_.find(follower);
  return found == followers_.end() ? nullptr : &found->second;
}

void FollowerStates::on_fetch(wire::NodeId follower, wire::Offset fetch_offset,
                              wire::Offset log_start_offset, wire::Offset leader_end_offset,
                              int64_t broker_epoch, wire::TimestampMs now_ms) {
  const auto found = followers_.find(follower);
  if (found == followers_.end()) return;
  FollowerState& state = found->second;
  if (fetch_offset >= leader_end_offset) {
    state.last_caught_up_ms = std::max(state.last_caught_up_ms, now_ms);
  } else if (fetch_offset >= state.leader_end_at_last_fetch) {
    // It has what the leader had at its previous fetch: it was caught up then.
    state.last_caught_up_ms = std::max(state.last_caught_up_ms, state.last_fetch_ms);
  }
  state.log_end_offset = fetch_offset;
  state.log_start_offset = log_start_offset;
  state.leader_end_at_last_fetch = leader_end_offset;
  state.last_fetch_ms = now_ms;
  state.broker_epoch = broker_epoch;
}

void FollowerStates::was_caught_up(wire::NodeId follower, wire::TimestampMs fetched_at_ms) {
  const auto found = followers_.find(follower);
  if (found == followers_.end()) return;
  FollowerState& state = found->second;
  state.last_caught_up_ms = std::max(state.last_caught_up_ms, fetched_at_ms);
  state.last_fetch_ms = std::max(state.last_fetch_ms, fetched_at_ms);
}

bool FollowerStates::tell_high_watermark(wire::NodeId follower, wire::Offset mark) {
  const auto found = followers_.find(follower);
  return found != followers_.end() &&
         std::exchange(found->second.told_high_watermark, mark) != mark;
}

bool FollowerStates::tell_log_start_offset(wire::NodeId follower, wire::Offset offset) {
  const auto found = followers_.find(follower);
  return found != followers_.end() &&
         std::exchange(found->second.told_log_start_offset, offset) != offset;
}

wire::Offset FollowerStates::min_log_start_offset(Suits counts) const {
  wire::Offset offset = INT64_MAX;
  for (const auto& [id, state] : followers_) {
    if (counts(id)) offset = std::min(offset, state.log_start_offset);
  }
  return offset;
}

wire::NodeId FollowerStates::most_advanced(wire::Offset offset, Suits suits) const {
  wire::NodeId chosen = wire::kNoNode;
  std::pair<wire::Offset, wire::TimestampMs> furthest;
  for (const auto& [id, state] : followers_) {
    const bool has_offset = state.log_start_offset <= offset && offset <= state.log_end_offset;
    const std::pair progress{state.log_end_offset, state.last_caught_up_ms};
    if (!has_offset || !suits(id) || (chosen != wire::kNoNode && progress < furthest)) continue;
    chosen = id;
    furthest = progress;
  }
  return chosen;
}

bool FollowerStates::is_caught_up(wire::NodeId follower, wire::Offset leader_end_offset,
                                  wire::TimestampMs now_ms, wire::DurationMs lag_max_ms) const {
  const FollowerState* const state = find(follower);
  if (state == nullptr) return false;
  return state->log_end_offset == leader_end_offset ||
         (state->last_caught_up_ms > 0 && now_ms - state->last_caught_up_ms <= lag_max_ms);
}

wire::Offset FollowerStates::high_watermark(wire::Offset leader_durable_end,
                                            const std::vector<wire::NodeId>& in_sync,
                                            wire::TimestampMs now_ms, wire::DurationMs lag_max_ms,
                                            MayJoin may_join) const {
  wire::Offset mark = leader_durable_end;
  for (const auto& [id, state] : followers_) {
    const bool counts =
        std::find(in_sync.begin(), in_sync.end(), id) != in_sync.end() ||
        (state.last_caught_up_ms > 0 && now_ms - state.last_caught_up_ms <= lag_max_ms &&
         may_join(id, state.broker_epoch));
    if (counts) mark = std::min(mark, std::max<wire::Offset>(state.log_end_offset, 0));
  }
  return mark;
}

}  // namespace cluster::replica
