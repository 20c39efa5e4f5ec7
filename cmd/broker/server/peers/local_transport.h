// Requests of a node to itself: they go to its own quorum replica, controller and handlers, on the
// next turn of the loop, as if they had come over a socket.  Any other node cannot be reached.
#pragma once

#include "cluster/timers.h"
#include "cluster/transport.h"

namespace api {
struct Services;
}
namespace cluster::controller {
class Controller;
}
namespace cluster::raft {
class Driver;
}

namespace server {

class LocalTransport final : public cluster::Transport {
 public:
  // REQUIRES: timers outlives this.
  LocalTransport(cluster::Timers& timers, wire::NodeId self) : timers_(timers), self_(self) {}

  // Who serves: until then nothing is reachable, and after null again neither.
  void serve(cluster::raft::Driver* raft, cluster::controller::Controller* controller) {
    raft_ = raft;
    controller_ = controller;
  }

  // What brokers ask of each other goes to the handlers that serve it on the wire.
  void serve_brokers(api::Services* services) { services_ = services; }

  // Pending requests get no response from now on, as on a connection that is closed: their senders may
  // be destroyed before the parts that hold them.
  void close() { is_closed_ = true; }

  void send(cluster::Peer peer, cluster::PeerRequest request,
            wire::Callback<void(wire::Result<cluster::PeerResponse>)> done) override;

 private:
  cluster::Timers& timers_;
  const wire::NodeId self_;
  cluster::raft::Driver* raft_ = nullptr;
  cluster::controller::Controller* controller_ = nullptr;
  api::Services* services_ = nullptr;
  bool is_closed_ = false;
};

}  // namespace server
