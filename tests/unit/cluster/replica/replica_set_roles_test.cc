// How the replicas of a broker change between leading and following.
#include <gmock/gmock.h>

#include "cluster/replica/follower/replica_fetchers.h"
#include "cluster/replica/leader/in_sync_changes.h"
#include "cluster/replica/leader/leader.h"
#include "tests/unit/cluster/metadata/test_records.h"
#include "tests/unit/cluster/replica/replica_set_fixture.h"
#include "tests/unit/wire/records/test_batch.h"

namespace cluster::replica {
namespace {

using wire::ErrorCode;

// Keeps the requests, and never answers.
class SilentTransport final : public Transport {
 public:
  void send(Peer peer, PeerRequest request,
            wire::Callback<void(wire::Result<PeerResponse>)> done) override {
    if (std::holds_alternative<wire::FetchRequest>(request)) fetched_from.push_back(peer.node);
    unanswered_.push_back(std::move(done));
  }
  std::vector<wire::NodeId> fetched_from;

 private:
  std::vector<wire::Callback<void(wire::Result<PeerResponse>)>> unanswered_;
};

// Broker 2 has replicas, too.
class LeaderChangeTest : public ReplicaSetTest {
 protected:
  static constexpr wire::NodeId kOtherBroker = 2;

  void SetUp() override {
    ReplicaSetTest::SetUp();
    replicas_->replicate(fetchers_, changes_, 30'000);
    publish_topic("tweets");
    metadata::MetadataDelta delta(image_);
    add_unfenced_broker(delta, kOtherBroker);
    publish(std::move(delta), 2);
  }
  void TearDown() override { replicas_.reset(); }

  void elect(wire::NodeId leader, std::vector<wire::NodeId> replicas, bool fences_other = false) {
    metadata::MetadataDelta delta(image_);
    if (fences_other) {
      wire::BrokerRegistrationChangeRecord fence;
      fence.broker_id = kOtherBroker;
      fence.broker_epoch = image_->broker(kOtherBroker)->epoch;
      fence.fenced = 1;
      ASSERT_TRUE(delta.replay({fence, 0}, 3).ok());
    }
    wire::PartitionChangeRecord change;
    change.topic_id = kTopicId;
    change.partition_id = 0;
    change.leader = leader;
    change.directories.emplace(replicas.size(), directories_->all().front()->id());
    change.replicas = change.isr = std::move(replicas);
    ASSERT_TRUE(delta.replay({change, 0}, 3).ok());
    publish(std::move(delta), 3);
  }

  // With acks=1, and another replica that lacks it.
  std::shared_ptr<Partition> append_uncommitted() {
    elect(kThisBroker, {kThisBroker, kOtherBroker});
    auto partition = replicas_->find("tweets", 0);
    partition->append(wire::test_batch(0), {.produce_version = 9, .required_acks = 1},
                      [](const auto&) {});
    return partition;
  }

  SilentTransport transport_;
  InSyncChanges changes_{{.timers = timers_,
                          .transport = transport_,
                          .node_id = kThisBroker,
                          .controller = [] { return wire::kNoNode; },
                          .broker_epoch = [] { return 1; }}};
  ReplicaFetchers fetchers_{{.clock = clock_,
                             .timers = timers_,
                             .transport = transport_,
                             .node_id = kThisBroker,
                             .broker_epoch = [] { return 1; }},
                            {}};
};

TEST_F(LeaderChangeTest, ALogThatHasLedStaysForAMomentWhenItsReplicaLeaves) {
  elect(kOtherBroker, {kOtherBroker});
  const auto partition = replicas_->find("tweets", 0);
  ASSERT_NE(partition, nullptr);
  EXPECT_EQ(partition->check_epoch(wire::kNoEpoch), ErrorCode::kNotLeaderOrFollower);
  timers_.advance(500);
  EXPECT_EQ(replicas_->find("tweets", 0), nullptr);
}

TEST_F(LeaderChangeTest, ItStaysWhileItsSuccessorAsksForRecords) {
  const auto partition = replicas_->find("tweets", 0);
  partition->append(wire::test_batch(0), {.produce_version = 9, .required_acks = 1},
                    [](const auto&) {});
  elect(kOtherBroker, {kOtherBroker});
  FetchPartition request;
  request.current_leader_epoch = partition->leader_epoch();
  request.max_bytes = 1 << 20;
  for (int round = 0; round < 5; ++round) {
    timers_.advance(400);
    ASSERT_NE(replicas_->find("tweets", 0), nullptr);
    ReadLimits limits{.max_bytes = 1 << 20, .at_least_one_batch = true, .replica_id = kOtherBroker};
    EXPECT_FALSE(partition->read(request, limits).records->empty());
  }
  timers_.advance(1'000);
  EXPECT_EQ(replicas_->find("tweets", 0), nullptr);
}

TEST_F(LeaderChangeTest, AFormerLeaderThatLeavesKeepsItsLastRecords) {
  const auto partition = append_uncommitted();
  elect(kOtherBroker, {kThisBroker, kOtherBroker});
  elect(kOtherBroker, {kOtherBroker});
  ASSERT_NE(partition->log(), nullptr);
  timers_.advance(1'000);
  EXPECT_EQ(replicas_->find("tweets", 0), nullptr);
}

TEST_F(LeaderChangeTest, AReplicaThatComesBackWaitsForItsSuccessor) {
  const auto partition = append_uncommitted();
  elect(kOtherBroker, {kOtherBroker});
  elect(kOtherBroker, {kOtherBroker, kThisBroker});
  ASSERT_NE(partition->log(), nullptr);
  timers_.advance(1'000);
  EXPECT_EQ(replicas_->find("tweets", 0)->state(), ReplicaState::kFollower);
}

TEST_F(LeaderChangeTest, AReplicaThatComesBackBeginsAnew) {
  elect(kOtherBroker, {kOtherBroker});
  elect(kOtherBroker, {kOtherBroker, kThisBroker});
  timers_.advance(1'000);
  ASSERT_NE(replicas_->find("tweets", 0), nullptr);
  EXPECT_EQ(replicas_->find("tweets", 0)->check_epoch(wire::kNoEpoch), ErrorCode::kNone);
}

TEST_F(LeaderChangeTest, ASuccessorAsksTheOldLeaderFirst) {
  elect(kOtherBroker, {kThisBroker, kOtherBroker});
  timers_.run_due();
  transport_.fetched_from.clear();
  elect(kThisBroker, {kThisBroker, kOtherBroker});
  timers_.run_due();
  EXPECT_THAT(transport_.fetched_from, ::testing::ElementsAre(kOtherBroker));
  EXPECT_FALSE(replicas_->find("tweets", 0)->is_leader());
  timers_.advance(200);
  EXPECT_TRUE(replicas_->find("tweets", 0)->is_leader());
}

TEST_F(LeaderChangeTest, ACopyOutsideTheAssignedDirectoryAsksTheOtherReplicasFirst) {
  replicas_->release_logs();
  ASSERT_TRUE(directories_->shut_down(1).ok());
  start({"/data"});
  replicas_->replicate(fetchers_, changes_, 30'000);
  publish_topic("tweets", wire::Uuid{9, 9}, {kThisBroker, kOtherBroker}, {kOtherBroker});
  timers_.run_due();
  EXPECT_THAT(transport_.fetched_from, ::testing::ElementsAre(kOtherBroker));
  EXPECT_FALSE(replicas_->find("tweets", 0)->is_leader());
  timers_.advance(5'000);
  EXPECT_TRUE(replicas_->find("tweets", 0)->is_leader());
}

TEST_F(LeaderChangeTest, SoDoesALogThatWasMovedByHand) {
  replicas_->release_logs();
  ASSERT_TRUE(directories_->shut_down(1).ok());
  start({"/data", "/former"});
  replicas_->replicate(fetchers_, changes_, 30'000);
  publish_topic("tweets", directories_->all().back()->id(), {kThisBroker, kOtherBroker},
                {kOtherBroker});
  timers_.run_due();
  EXPECT_THAT(transport_.fetched_from, ::testing::ElementsAre(kOtherBroker));
  EXPECT_FALSE(replicas_->find("tweets", 0)->is_leader());
}

TEST_F(LeaderChangeTest, AnOfflineReplicaNeitherFetchesNorLeads) {
  directories_->all().front()->fail({ErrorCode::kKafkaStorageError, "Input/output error"});
  timers_.run_due();
  const auto partition = replicas_->find("tweets", 0);
  for (const wire::NodeId leader : {kOtherBroker, kThisBroker}) {
    elect(leader, {kThisBroker, kOtherBroker});
    timers_.advance(1'000);
    EXPECT_EQ(partition->state(), ReplicaState::kOffline);
    EXPECT_EQ(partition->log(), nullptr);
  }
  EXPECT_THAT(transport_.fetched_from, ::testing::IsEmpty());
  EXPECT_EQ(replicas_->state_counts()[static_cast<size_t>(ReplicaState::kOffline)], 1U);
}

TEST_F(LeaderChangeTest, ImagesAfterTheShutdownChangeNothing) {
  const auto partition = replicas_->find("tweets", 0);
  replicas_->shut_down();
  elect(kOtherBroker, {kThisBroker, kOtherBroker});
  elect(kOtherBroker, {kOtherBroker});
  timers_.advance(1'000);
  EXPECT_EQ(partition->state(), ReplicaState::kRetired);
  EXPECT_THAT(transport_.fetched_from, ::testing::IsEmpty());
  replicas_->release_logs();
  EXPECT_EQ(partition->log(), nullptr);
  EXPECT_NE(directories_->find({"tweets", 0}), nullptr);
}

TEST_F(LeaderChangeTest, ASuccessorOfADeadLeaderLeadsAtOnce) {
  elect(kOtherBroker, {kThisBroker, kOtherBroker});
  elect(kThisBroker, {kThisBroker, kOtherBroker}, true);
  EXPECT_TRUE(replicas_->find("tweets", 0)->is_leader());
}

}  // namespace
}  // namespace cluster::replica
