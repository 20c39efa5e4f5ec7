// A node keeps its metadata when other controllers have lost theirs, or never had it.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cluster/raft/static_voters.h"
#include "tests/unit/cluster/raft/core_fixture.h"
#include "tests/unit/cluster/raft/quorum_fixture.h"

namespace cluster::raft {
namespace {

using testing::HasSubstr;

VoterSet voters_up_to(wire::NodeId last) {
  std::vector<Voter> voters;
  for (wire::NodeId id = 1; id <= last; ++id) voters.push_back(voter(id));
  return VoterSet(std::move(voters));
}

class EditedQuorum final : public Quorum {
 public:
  using Quorum::Quorum;

  DriverOptions options_of(wire::NodeId id) override {
    DriverOptions options = Quorum::options_of(id);
    if (const auto edited = voters.find(id); edited != voters.end()) {
      options.quorum.static_voters = edited->second;
      options.quorum.can_be_voter = true;
    }
    options.on_diverged = [this](const wire::Error& error) { divergences.push_back(error.detail); };
    return options;
  }
  void append(wire::NodeId leader) {
    const std::vector records = {wire::Bytes::copy(std::string_view("topic"))};
    ASSERT_TRUE(driver(leader).append(driver(leader).core().epoch(), records).ok());
    advance(600);
  }
  void lose_disk(wire::NodeId id) {
    stop(id, /*power_cut=*/false);
    ASSERT_TRUE(node(id).files.rename("/data", "/lost").ok());
  }

  std::map<wire::NodeId, VoterSet> voters;
  std::vector<std::string> divergences;
};

TEST(StaticVoters, NewOnesMustNotBeAMajority) {
  EXPECT_FALSE(check_static_voters({1}, voters_up_to(3)).ok());
  EXPECT_FALSE(check_static_voters({1, 2}, voters_up_to(5)).ok());
  EXPECT_FALSE(check_static_voters({7}, voters_up_to(1)).ok());
  EXPECT_TRUE(check_static_voters({1}, voters_up_to(2)).ok());
  EXPECT_TRUE(check_static_voters({1, 2, 3}, voters_up_to(5)).ok());
  EXPECT_TRUE(check_static_voters({1, 2, 3}, voters_up_to(1)).ok());
  EXPECT_TRUE(check_static_voters({}, voters_up_to(3)).ok());
  EXPECT_TRUE(check_static_voters({1}, VoterSet()).ok());
}

TEST(StaticVoters, AnEditFromOneToThreeIsRefusedAndCanBeUndone) {
  EditedQuorum quorum(1);
  quorum.start(1);
  quorum.advance(100);
  quorum.append(1);
  quorum.stop(1, /*power_cut=*/false);
  quorum.voters[1] = voters_up_to(3);
  Quorum::Node& node = quorum.node(1);
  const auto opened =
      Driver::open(*node.services, *node.transport, quorum.timers(), quorum.options_of(1));
  ASSERT_FALSE(opened.ok());
  EXPECT_THAT(opened.error().detail, HasSubstr("adds the voters 2,3 to a quorum of 1"));
  quorum.voters.clear();
  quorum.start(1);
  quorum.advance(100);
  EXPECT_EQ(quorum.recorder(1).records.size(), 1U);
}

TEST(StaticVoters, ANodeWithTheMetadataCanReplaceTheOnlyVoter) {
  EditedQuorum quorum(1, /*observers=*/1);
  quorum.start_all();
  quorum.advance(100);
  quorum.append(1);
  quorum.stop(1, /*power_cut=*/false);
  quorum.stop(2, /*power_cut=*/false);
  // Two brokers with stale copies would be a majority.
  quorum.voters[2] = VoterSet(std::vector{voter(1), voter(2), voter(3)});
  Quorum::Node& node = quorum.node(2);
  {
    const auto opened =
        Driver::open(*node.services, *node.transport, quorum.timers(), quorum.options_of(2));
    ASSERT_FALSE(opened.ok());
    EXPECT_THAT(opened.error().detail, HasSubstr("adds the voters 2,3 to a quorum of 1"));
    EXPECT_THAT(opened.error().detail, HasSubstr("quorum-state"));
  }
  quorum.voters[2] = VoterSet(std::vector{voter(2)});
  quorum.start(2);
  quorum.advance(10'000);
  EXPECT_EQ(quorum.recorder(2).records.size(), 1U);
}

TEST(StaticVoters, TheOnlyVoterFollowsNoOtherLeader) {
  CoreFixture node;
  node.config.static_voters = voters_up_to(1);
  node.with_log({1, 1});
  node.start();
  ASSERT_TRUE(node.is<Leader>());
  wire::BeginQuorumEpochRequest begin;
  begin.topics.emplace_back().topic_name = kTopicName;
  auto& partition = begin.topics[0].partitions.emplace_back();
  partition.leader_id = 2;
  partition.leader_epoch = 9;
  partition.partition_index = 0;
  begin.leader_endpoints.push_back({.name = "CONTROLLER", .host = "host2", .port = 9093});
  EXPECT_EQ(node.ask<wire::BeginQuorumEpochResponse>(begin)->error_code,
            wire::ErrorCode::kInconsistentVoterSet);
  EXPECT_TRUE(node.is<Leader>());
}

TEST(LostMetadata, AnObserverThatIsToTruncateCommittedRecordsEndsWithOneError) {
  EditedQuorum quorum(1, /*observers=*/1);
  quorum.start_all();
  quorum.advance(100);
  quorum.append(1);
  ASSERT_EQ(quorum.recorder(2).records.size(), 1U);
  const wire::Offset end = quorum.driver(2).end_offset();
  quorum.lose_disk(1);
  quorum.start(1);
  quorum.advance(5'000);
  EXPECT_THAT(quorum.divergences, testing::ElementsAre(HasSubstr("asks to truncate")));
  EXPECT_EQ(quorum.driver(2).end_offset(), end);

  // Its supervisor starts it again.
  quorum.stop(2, /*power_cut=*/false);
  Quorum::Node& node = quorum.node(2);
  const auto opened =
      Driver::open(*node.services, *node.transport, quorum.timers(), quorum.options_of(2));
  ASSERT_FALSE(opened.ok());
  EXPECT_THAT(opened.error().detail, HasSubstr("may be the last copy"));
}

TEST(LostMetadata, AnObserverWhoseLeaderStaysInAnEarlierEpochEnds) {
  EditedQuorum quorum(1, /*observers=*/1);
  quorum.start(1);
  quorum.advance(100);
  quorum.stop(1, /*power_cut=*/false);
  quorum.start_all();
  quorum.advance(100);
  quorum.append(1);
  quorum.lose_disk(1);
  quorum.start(1);
  quorum.advance(14'000);
  EXPECT_THAT(quorum.divergences, testing::IsEmpty());
  quorum.advance(6'000);
  EXPECT_THAT(quorum.divergences, testing::ElementsAre(HasSubstr("has led epoch 1")));
}

// It was killed after it had stored the leader, and before it had the record that names the voters.
TEST(LostMetadata, AnObserverThatKnowsOnlyTheLeadersIdLearnsItsAddress) {
  constexpr wire::NodeId kBootstrapServer = -2;
  CoreFixture node;
  node.config.static_voters = {};
  node.config.can_be_voter = false;
  node.config.bootstrap_nodes = {kBootstrapServer};
  node.recovered.election.epoch = 1;
  node.recovered.election.leader = 2;
  node.start();
  wire::FetchResponse response = node.fetch_answer(2);
  auto& endpoint = response.node_endpoints.emplace_back();
  endpoint.node_id = 2;
  endpoint.host = "host2";
  endpoint.port = 9093;
  response.responses[0].partitions[0].records = data_batch(0, 1);
  node.respond(*node.take_sent<wire::FetchRequest>(kBootstrapServer), response);
  EXPECT_TRUE(node.is<Follower>());
  EXPECT_EQ(node.core().log().end(), 1);
}

TEST(LostMetadata, RecordsThatDoNotContinueTheLogAreNotFetchedAgainAtOnce) {
  CoreFixture node;
  node.start();
  node.follow(2, 1);
  wire::FetchResponse response = node.fetch_answer(2);
  response.responses[0].partitions[0].records = data_batch(5, 1);
  node.respond(*node.take_sent<wire::FetchRequest>(2), response);
  node.advance(400);
  EXPECT_FALSE(node.take_sent<wire::FetchRequest>(2).has_value());
}

}  // namespace
}  // namespace cluster::raft
