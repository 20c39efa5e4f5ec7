#include <gmock/gmock.h>

#include "tests/cluster/controller/harness.h"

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
    options.growing_topics = {{"offsets", 3}, {"missing", 3}};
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

}  // namespace
}  // namespace cluster::controller
