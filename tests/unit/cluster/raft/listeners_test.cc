// Controllers with two listeners, as while a cluster moves from one to the other.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cluster/raft/control_records.h"
#include "tests/unit/cluster/raft/core_fixture.h"

namespace cluster::raft {
namespace {

using testing::ElementsAre;

Voter with_both(wire::NodeId id) {
  Voter both = voter(id, true);
  both.endpoints.push_back({"SECURE", "host" + std::to_string(id), 9094});
  return both;
}

class RaftListeners : public ::testing::Test {
 protected:
  template <typename Response, typename Request>
  Response ask_on(const std::string& listener, Request request) {
    node.step(Receive{++call, std::move(request), listener});
    return node.answered<Response>(call).value();
  }
  // "node@port" of what the transport was told in the last step.
  std::vector<std::string> learned() const {
    std::vector<std::string> all;
    for (const auto& known : node.out.endpoints)
      all.push_back(std::to_string(known.node) + "@" + std::to_string(known.port));
    return all;
  }
  void begin_epoch(const Voter& leader, wire::Epoch epoch) {
    wire::BeginQuorumEpochRequest begin;
    auto& topic = begin.topics.emplace_back();
    topic.topic_name = kTopicName;
    auto& partition = topic.partitions.emplace_back();
    partition.leader_id = leader.key.id;
    partition.leader_epoch = epoch;
    for (const Endpoint& endpoint : leader.endpoints)
      begin.leader_endpoints.push_back({endpoint.name, endpoint.host, endpoint.port});
    ask_on<wire::BeginQuorumEpochResponse>("", std::move(begin));
  }

  CoreFixture node;
  CallId call = 1'000;
};

TEST_F(RaftListeners, ResponsesNameTheLeaderOnTheListenerOfTheRequest) {
  node.config.endpoints = with_both(1).endpoints;
  node.start();
  node.become_leader();
  const wire::Epoch epoch = node.core().epoch();
  const wire::UpdateRaftVoterRequest update;
  wire::FetchSnapshotRequest snapshot;
  snapshot.topics.emplace_back().name = kTopicName;
  snapshot.topics[0].partitions.emplace_back().current_leader_epoch = epoch;
  for (const auto& [listener, port] : {std::pair("CONTROLLER", 9093), std::pair("SECURE", 9094)}) {
    const auto fetch = ask_on<wire::FetchResponse>(listener, fetch_request(4, epoch, 0, 0));
    EXPECT_EQ(fetch.node_endpoints.at(0).port, port);
    EXPECT_EQ(ask_on<wire::VoteResponse>(listener, vote_request({})).node_endpoints.at(0).port,
              port);
    EXPECT_EQ(ask_on<wire::FetchSnapshotResponse>(listener, snapshot).node_endpoints.at(0).port,
              port);
    EXPECT_EQ(ask_on<wire::UpdateRaftVoterResponse>(listener, update).current_leader.port, port);
  }
  EXPECT_TRUE(node.state().call_listeners.empty());
}

TEST_F(RaftListeners, APendingFetchKeepsItsListener) {
  node.config.endpoints = with_both(1).endpoints;
  node.start();
  node.become_leader();
  const wire::Epoch epoch = node.core().epoch();
  node.step(Receive{call, fetch_request(4, epoch, node.core().log().end(), epoch), "SECURE"});
  ASSERT_FALSE(node.answered<wire::FetchResponse>(call).has_value());
  node.advance(500);
  EXPECT_EQ(node.answered<wire::FetchResponse>(call).value().node_endpoints.at(0).port, 9094);
}

TEST_F(RaftListeners, AFollowerNamesNoEndpointOfAnotherListener) {
  node.start();
  begin_epoch(voter(2), 1);
  EXPECT_TRUE(ask_on<wire::VoteResponse>("SECURE", vote_request({})).node_endpoints.empty());
  begin_epoch(with_both(2), 1);
  EXPECT_EQ(ask_on<wire::VoteResponse>("SECURE", vote_request({})).node_endpoints.at(0).port, 9094);
}

TEST_F(RaftListeners, ANodeReachesTheOthersOnItsFirstListener) {
  node.config.listener = "SECURE";
  node.with_dynamic_voters({with_both(1), with_both(2), with_both(3)});
  node.start();
  EXPECT_THAT(learned(), ElementsAre("2@9094", "3@9094"));
  begin_epoch(with_both(3), 1);
  EXPECT_THAT(learned(), ElementsAre("3@9094"));
  begin_epoch(voter(2), 2);
  EXPECT_THAT(learned(), ElementsAre());
}

TEST_F(RaftListeners, AnOldVoterSetDoesNotMoveTheLeader) {
  node.with_dynamic_voters({voter(1, true), voter(2, true), voter(3, true)});
  node.start();
  Voter moved = voter(2, true);
  moved.endpoints[0].port = 9095;
  begin_epoch(moved, 1);
  auto response = node.fetch_answer(2);
  response.responses[0].partitions[0].records = build_voters_batch(
      {0, 1, 0}, std::nullopt, VoterSet({voter(1, true), voter(2, true), voter(3, true)}));
  node.respond(node.take_sent<wire::FetchRequest>(2).value(), response);
  EXPECT_THAT(learned(), ElementsAre("3@9093"));
}

TEST_F(RaftListeners, AListenerOfAnotherNameIsTriedIfNoOtherIsKnown) {
  node.config.listener = "QUORUM";
  node.with_dynamic_voters({voter(1, true), voter(2, true)});
  node.start();
  EXPECT_THAT(learned(), ElementsAre("2@9093"));
}

}  // namespace
}  // namespace cluster::raft
