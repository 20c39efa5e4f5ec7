// Whether nodes with the same settings would admit each other.  In memory, without a network.
#pragma once

#include "cmd/platform/security/listener_security.h"
#include "wire/base/result.h"

namespace server {

// Both ends of the connections over one listener.
struct PeerSides {
  const security::ListenerSecurity& server;
  const security::ClientSecurity& client;
};

// INVALID_CONFIG says why the server would refuse the client, or the client the server.
wire::Status check_peers_connect(const PeerSides& sides);

// Nodes change one after the other, so the old settings and the new ones must accept each other.  What
// did not work before is not held against the change.
wire::Status check_rolling_change(const PeerSides& before, const PeerSides& after);

}  // namespace server
