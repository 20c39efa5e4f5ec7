// Bugs that the simulation of the quorum must find. The core has no switch for them: the simulated
// driver and network do what a core with the bug would do.
#pragma once

#include <cstdint>

#include "cluster/raft/state.h"

namespace sim {

enum class PlantedBug : uint8_t {
  kNone,
  kVoteNotPersisted,
  kVoteGrantedTwice,
  kCommitOnMinority,
  kTruncationSkipped,
  kCommitEarlierEpoch,  // Raft, figure 8
  kLeaderCountsUnflushed,
};

// Makes a leader commit more than its core has allowed. `applied`: what it has committed so far.
void commit_early(PlantedBug bug, const cluster::raft::State& state, wire::Offset applied,
                  cluster::raft::Actions& actions);

// Changes a response of the node with this state. `is_vote`: to a Vote request that is no pre-vote.
void falsify(PlantedBug bug, const cluster::raft::State& state, bool is_vote,
             cluster::raft::Response& response);

}  // namespace sim
