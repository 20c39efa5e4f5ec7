#include "cmd/broker/server/peers/local_transport.h"

#include <utility>

#include <fmt/core.h>

#include "cluster/controller/controller.h"
#include "cluster/raft/driver.h"
#include "cmd/broker/api/cluster/handlers.h"
#include "cmd/broker/api/records/handlers.h"
#include "cmd/broker/api/request_context.h"
#include "cmd/broker/api/transactions/handlers.h"

namespace server {
namespace {

using Done = wire::Callback<void(wire::Result<cluster::PeerResponse>)>;

wire::Error unreachable(wire::NodeId node) {
  return {wire::ErrorCode::kNetworkException, fmt::format("node {} cannot be reached", node)};
}

// Where no connection waits: the response goes to the caller, and the handler has nothing to fill.
class NoSlot final : public api::ResponseSlot {
 public:
  void fill() override {}
  void fail(std::string_view) override {}
};

// One overload a request: to the quorum replica, to the controller, or to this broker's handlers.
struct Delivery {
  cluster::raft::Driver& raft;
  cluster::controller::Controller& controller;
  api::Services* services;
  Done done;
  wire::NodeId self;
  cluster::PeerRole role;
  const bool& is_closed;

  template <typename Response>
  wire::Reply<Response> reply() {
    return wire::Reply<Response>([respond = std::move(done), node = self,
                                  &closed = is_closed](std::optional<Response> response) mutable {
      if (closed) return;
      if (!response) return respond(unreachable(node));
      respond(cluster::PeerResponse(std::move(*response)));
    });
  }
  template <typename Request, typename Response>
  void to_raft(Request& request) {
    raft.handle(std::move(request), reply<Response>());
  }
  template <typename Request>
  cluster::controller::OperationContext context() const {
    cluster::controller::OperationContext made;
    made.version = Request::kMaxVersion;
    return made;
  }

  template <typename Request, typename Response>
  void to_handler(void (*handle)(api::RequestContext&, Request, wire::Reply<Response>),
                  Request& request) {
    if (services == nullptr) return done(unreachable(self));
    NoSlot slot;
    api::ConnectionInfo connection;
    api::RequestContext made{*services, connection,  slot, Request::kApiKey, Request::kMaxVersion,
                             0,         std::nullopt};
    handle(made, std::move(request), reply<Response>());
  }

  void operator()(wire::VoteRequest& request) {
    to_raft<wire::VoteRequest, wire::VoteResponse>(request);
  }
  void operator()(wire::BeginQuorumEpochRequest& request) {
    to_raft<wire::BeginQuorumEpochRequest, wire::BeginQuorumEpochResponse>(request);
  }
  void operator()(wire::EndQuorumEpochRequest& request) {
    to_raft<wire::EndQuorumEpochRequest, wire::EndQuorumEpochResponse>(request);
  }
  void operator()(wire::FetchRequest& request) {
    if (role != cluster::PeerRole::kController) return done(unreachable(self));
    to_raft<wire::FetchRequest, wire::FetchResponse>(request);
  }
  void operator()(wire::FetchSnapshotRequest& request) {
    to_raft<wire::FetchSnapshotRequest, wire::FetchSnapshotResponse>(request);
  }
  void operator()(wire::BrokerRegistrationRequest& request) {
    controller.register_broker(context<wire::BrokerRegistrationRequest>(), std::move(request),
                               reply<wire::BrokerRegistrationResponse>());
  }
  void operator()(wire::BrokerHeartbeatRequest& request) {
    controller.heartbeat(context<wire::BrokerHeartbeatRequest>(), std::move(request),
                         reply<wire::BrokerHeartbeatResponse>());
  }
  void operator()(wire::AllocateProducerIdsRequest& request) {
    controller.allocate_producer_ids(context<wire::AllocateProducerIdsRequest>(),
                                     std::move(request),
                                     reply<wire::AllocateProducerIdsResponse>());
  }
  void operator()(wire::AlterPartitionRequest& request) {
    controller.alter_partition(context<wire::AlterPartitionRequest>(), std::move(request),
                               reply<wire::AlterPartitionResponse>());
  }
  void operator()(wire::AssignReplicasToDirsRequest& request) {
    controller.assign_replicas_to_dirs(context<wire::AssignReplicasToDirsRequest>(),
                                       std::move(request),
                                       reply<wire::AssignReplicasToDirsResponse>());
  }
  void operator()(wire::ControllerRegistrationRequest& request) {
    controller.register_controller(context<wire::ControllerRegistrationRequest>(),
                                   std::move(request),
                                   reply<wire::ControllerRegistrationResponse>());
  }
  void operator()(wire::CreateTopicsRequest& request) {
    controller.create_topics(context<wire::CreateTopicsRequest>(), std::move(request),
                             reply<wire::CreateTopicsResponse>());
  }
  void operator()(wire::AddPartitionsToTxnRequest& request) {
    to_handler(api::handle_add_partitions_to_txn, request);
  }
  void operator()(wire::WriteTxnMarkersRequest& request) {
    to_handler(api::handle_write_txn_markers, request);
  }
  void operator()(wire::ListOffsetsRequest& request) {
    to_handler(api::handle_list_offsets, request);
  }
  void operator()(wire::EnvelopeRequest& request) { to_handler(api::handle_envelope, request); }
  // What a node asks of others alone: a change of the quorum (KIP-853), the data of partitions.
  template <typename Other>
  void operator()(Other&) {
    done(unreachable(self));
  }
};

}  // namespace

void LocalTransport::send(cluster::Peer peer, cluster::PeerRequest request, Done done) {
  timers_.schedule(0, [this, peer, request = std::move(request), done = std::move(done)]() mutable {
    if (peer.node != self_ || raft_ == nullptr || controller_ == nullptr)
      return done(unreachable(peer.node));
    std::visit(
        Delivery{*raft_, *controller_, services_, std::move(done), self_, peer.role, is_closed_},
        request);
  });
}

}  // namespace server
