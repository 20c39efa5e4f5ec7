// A client's request that this node's controller could not finish: the next active controller gets it.
#include <optional>

#include <gtest/gtest.h>

#include "cmd/broker/api/controller_call.h"
#include "tests/unit/cluster/controller/harness.h"
#include "tests/unit/cmd/broker/api/unused_slot.h"
#include "wire/api/create_topics.h"

namespace api {
namespace {

// Another node is the active controller, and creates every topic.
class NextController final : public cluster::Transport {
 public:
  void send(cluster::Peer, cluster::PeerRequest request,
            wire::Callback<void(wire::Result<cluster::PeerResponse>)> done) override {
    ASSERT_TRUE(std::holds_alternative<wire::EnvelopeRequest>(request));
    ++requests;
    wire::Writer writer;
    wire::ResponseHeader().encode(writer, 1);
    wire::CreateTopicsResponse response;
    response.topics.emplace_back().name = "tweets";
    response.encode(writer, wire::CreateTopicsRequest::kMaxVersion);
    wire::EnvelopeResponse envelope;
    envelope.response_data = writer.take_contiguous();
    done(cluster::PeerResponse(std::move(envelope)));
  }
  int requests = 0;
};

TEST(NextController, GetsWhatTheLastOneHasNotCommitted) {
  cluster::controller::Cluster cluster;
  cluster.start(1);
  NextController next;
  Forwarding forwarding({.clock = cluster.clock,
                         .timers = cluster.timers,
                         .transport = next,
                         .controller = [] { return 2; },
                         .is_alone = [] { return false; }});
  Services services;
  services.quorum.controller = &cluster.controller;
  services.quorum.forwarding = &forwarding;
  ConnectionInfo connection;
  connection.client_host = "127.0.0.1";
  UnusedSlot slot;
  RequestContext context{services,
                         connection,
                         slot,
                         wire::CreateTopicsRequest::kApiKey,
                         wire::CreateTopicsRequest::kMaxVersion,
                         1,
                         "client"};
  wire::CreateTopicsRequest request;
  auto& topic = request.topics.emplace_back();
  topic.name = "tweets";
  topic.num_partitions = 1;
  topic.replication_factor = 1;
  std::optional<wire::CreateTopicsResponse> response;
  cluster.log.loses_leadership = true;
  ask_controller(context, &cluster::controller::Controller::create_topics, request,
                 wire::Reply<wire::CreateTopicsResponse>(
                     [&response](auto&& given) { response = std::move(given); }));
  ASSERT_TRUE(response.has_value());
  EXPECT_EQ(response->topics.at(0).error_code, wire::ErrorCode::kNone);
  EXPECT_EQ(next.requests, 1);
}

}  // namespace
}  // namespace api
