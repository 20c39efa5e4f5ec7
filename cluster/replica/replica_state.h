// The state of one replica on this broker.
//
//             opened
//               |
//   +-----------v------------------------------------------------------+
//   |  kLeaderless <----> kFollower ----> kTakingOver ----> kLeader    |  The metadata moves a
//   |                         ^                                |       |  replica between the upper
//   |                         +-------- kHandedOver <----------+       |  four in any direction.
//   |                         next leader epoch      its disk hangs    |
//   |                                                                  |
//   |  any state ---------> kSuspect ---------> any of the upper four  |  The mark is a file, so it
//   |      the log is marked        it has copied from a whole leader, |  outlasts a restart.
//   |                               or its loss is accepted            |
//   +-----------+--------------------------------------+---------------+
//               | the replica is reassigned,           | its log directory fails
//               v or the broker stops                  v
//            kRetired                               kOffline
//               |                                      |
//               +--------------> kClosed <-------------+    and from any state with its topic
//
// Nothing leads back into the box.  A replica that returns is a new Partition.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

namespace cluster::replica {

enum class ReplicaState : uint8_t {
  kLeaderless,  // has no leader that it may fetch from; consumers may read what is committed
  kFollower,    // fetches from the leader
  kTakingOver,  // elected; first fetches the last records of other replicas
  kLeader,
  kHandedOver,  // the controller has elected another leader; the metadata here does not say so yet
  kSuspect,     // serves no client and is not in sync; fetches a new copy if there is a leader
  kRetired,     // serves only the next leader's fetch of its last records
  kOffline,     // has no log; requests fail with KAFKA_STORAGE_ERROR
  kClosed,      // has no log
};

inline constexpr std::array kReplicaStates{
    ReplicaState::kLeaderless, ReplicaState::kFollower,   ReplicaState::kTakingOver,
    ReplicaState::kLeader,     ReplicaState::kHandedOver, ReplicaState::kSuspect,
    ReplicaState::kRetired,    ReplicaState::kOffline,    ReplicaState::kClosed};

// How often replicas have entered each state, indexed by the state.
using ReplicaStateCounts = std::array<uint64_t, kReplicaStates.size()>;

// Whether the metadata still decides the replica's role: the box of the diagram.
constexpr bool is_in_service(ReplicaState state) {
  return state < ReplicaState::kRetired;
}

constexpr std::string_view to_string(ReplicaState state) {
  constexpr std::array<std::string_view, kReplicaStates.size()> kNames{
      "leaderless", "follower", "taking over", "leader", "handed over",
      "suspect",    "retired",  "offline",     "closed"};
  return kNames[static_cast<size_t>(state)];
}

}  // namespace cluster::replica
