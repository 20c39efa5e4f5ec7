#include <gmock/gmock.h>

#include "tests/unit/cluster/controller/harness.h"

namespace cluster::controller {
namespace {

using testing::ElementsAre;

class GrowingTopics : public testing::Test {
 protected:
  GrowingTopics() {
    cluster_.start(1);
    cluster_.create_on("offsets", {1});
    cluster_.create_on("tweets", {1});
  }

  static ControllerOptions growing_options() {
    ControllerOptions options = Cluster::default_options();
    options.growing_topics = {{"offsets", {3, 2}}, {"full", {3, 2}}, {"missing", {3, 2}}};
    return options;
  }
  void start_broker(wire::NodeId id) {
    cluster_.register_broker(id);
    cluster_.heartbeat(id);
  }

  Cluster cluster_{growing_options()};
};

TEST_F(GrowingTopics, GetAReplicaOnEachBrokerThatJoinsUpToTheirFactor) {
  for (wire::NodeId id = 2; id <= 4; ++id) start_broker(id);
  cluster_.timers.advance(1'000);
  EXPECT_EQ(cluster_.partition("offsets").replicas.size(), 3U);
  EXPECT_EQ(cluster_.partition("offsets").adding_replicas.size(), 2U);
  EXPECT_EQ(cluster_.partition("offsets").leader, 1);
  EXPECT_THAT(cluster_.partition("tweets").replicas, ElementsAre(1));
}

TEST_F(GrowingTopics, WaitForFencedBrokersAndForTheMoveUnderWay) {
  cluster_.register_broker(2);
  const size_t batches = cluster_.log.batch_count();
  cluster_.timers.advance(1'000);
  EXPECT_EQ(cluster_.log.batch_count(), batches);
  cluster_.heartbeat(2);
  cluster_.timers.advance(1'000);
  start_broker(3);
  cluster_.timers.advance(1'000);
  EXPECT_THAT(cluster_.partition("offsets").replicas, ElementsAre(1, 2));
}

TEST_F(GrowingTopics, KeepAMoveOfTheOperator) {
  start_broker(2);
  cluster_.timers.advance(1'000);
  wire::AlterPartitionReassignmentsRequest cancel;
  cancel.topics.emplace_back().name = "offsets";
  cancel.topics.back().partitions.emplace_back().replicas.reset();
  cluster_.call(&Controller::alter_partition_reassignments, cancel);
  cluster_.timers.advance(2'000);
  EXPECT_THAT(cluster_.partition("offsets").replicas, ElementsAre(1));
}

TEST_F(GrowingTopics, GetTheirMinimumOfInSyncReplicasWhenTheyHaveGrown) {
  for (wire::NodeId id = 2; id <= 3; ++id) start_broker(id);
  cluster_.create_on("full", {1, 2, 3});
  cluster_.timers.advance(1'000);
  const auto configs_of = [this](const char* topic) {
    return cluster_.image().configs().topic(topic);
  };
  EXPECT_THAT(configs_of("full"), ElementsAre(testing::Pair("min.insync.replicas", "2")));
  EXPECT_THAT(configs_of("offsets"), testing::IsEmpty());
}

}  // namespace
}  // namespace cluster::controller
