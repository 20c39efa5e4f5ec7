#include "sim/raft_planted_bugs.h"

#include <algorithm>
#include <functional>
#include <variant>
#include <vector>

namespace sim {
namespace {

// The high watermark of a leader with the bug; -1 if it has none.
wire::Offset careless_high_watermark(PlantedBug bug, const cluster::raft::State& state,
                                     const cluster::raft::Leader& leader) {
  const wire::Offset own =
      bug == PlantedBug::kLeaderCountsUnflushed ? state.log.end() : state.log.flushed();
  std::vector<wire::Offset> offsets;
  for (const auto& [id, progress] : leader.voters) {
    const bool is_own = id == state.config.node_id && state.is_voter();
    offsets.push_back(is_own ? own : progress.end_offset.value_or(-1));
  }
  if (offsets.empty()) return -1;
  std::ranges::sort(offsets, std::greater<>());
  const wire::Offset reached =
      offsets[bug == PlantedBug::kCommitOnMinority ? 0 : offsets.size() / 2];
  return reached > leader.epoch_start || bug == PlantedBug::kCommitEarlierEpoch ? reached : -1;
}

}  // namespace

void commit_early(PlantedBug bug, const cluster::raft::State& state, wire::Offset applied,
                  cluster::raft::Actions& actions) {
  if (bug != PlantedBug::kCommitOnMinority && bug != PlantedBug::kCommitEarlierEpoch &&
      bug != PlantedBug::kLeaderCountsUnflushed)
    return;
  const auto* const leader = state.as<cluster::raft::Leader>();
  if (leader == nullptr || !actions.append.empty()) return;
  const wire::Offset reached = careless_high_watermark(bug, state, *leader);
  if (reached > std::max({applied, state.log.start(), actions.commit_to.value_or(0)}))
    actions.commit_to = reached;
}

void falsify(PlantedBug bug, const cluster::raft::State& state, bool is_vote,
             cluster::raft::Response& response) {
  auto* const vote = std::get_if<wire::VoteResponse>(&response);
  if (bug == PlantedBug::kVoteGrantedTwice && vote != nullptr && is_vote && state.voted &&
      !state.leader && !vote->topics.empty()) {
    auto& partition = vote->topics[0].partitions.at(0);
    if (partition.error_code == wire::ErrorCode::kNone) partition.vote_granted = true;
  }
  auto* const fetch = std::get_if<wire::FetchResponse>(&response);
  if (bug == PlantedBug::kTruncationSkipped && fetch != nullptr && !fetch->responses.empty())
    fetch->responses[0].partitions.at(0).diverging_epoch = {};
}

}  // namespace sim
