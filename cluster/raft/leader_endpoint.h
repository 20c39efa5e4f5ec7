// Responses tell where the leader listens: on the listener on which the request came in (KIP-853).
#pragma once

#include "cluster/raft/state.h"

namespace cluster::raft {

// For all responses in State::out.  Without such an endpoint a response names none, and the peer looks
// in its own voter set or asks another node.
void add_leader_endpoints(State& state);

}  // namespace cluster::raft
