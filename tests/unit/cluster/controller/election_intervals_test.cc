// The controller's periodic elections each have their own interval.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cluster/controller/unclean_elections.h"
#include "tests/unit/cluster/controller/harness.h"

namespace cluster::controller {
namespace {

ControllerOptions with_intervals(wire::DurationMs unclean_ms, wire::DurationMs rebalance_ms) {
  ControllerOptions options = Cluster::default_options();
  options.broker_session_timeout_ms = 3'600'000;
  options.unclean_election_interval_ms = unclean_ms;
  options.leader_imbalance_check_interval_ms = rebalance_ms;
  return options;
}

// Broker 2 lives and is not in sync; broker 1 has all records and is fenced.
void lose_leader_and_allow_unclean_elections(Cluster& cluster) {
  cluster.start(2);
  cluster.create_on("clicks", {1, 2});
  cluster.heartbeat(2, false, /*want_fence=*/true);
  cluster.heartbeat(1, false, /*want_fence=*/true);
  cluster.heartbeat(2);
  wire::IncrementalAlterConfigsRequest request;
  auto& resource = request.resources.emplace_back();
  resource.resource_type = 2;
  resource.resource_name = "clicks";
  auto& config = resource.configs.emplace_back();
  config.name = "unclean.leader.election.enable";
  config.value = "true";
  cluster.call(&Controller::incremental_alter_configs, request);
}

TEST(ElectionIntervals, UncleanElectionsDoNotWaitForTheImbalanceCheck) {
  Cluster cluster(with_intervals(1'000, 300'000));
  lose_leader_and_allow_unclean_elections(cluster);
  cluster.timers.advance(999);
  EXPECT_EQ(cluster.partition("clicks").leader, wire::kNoNode);
  cluster.timers.advance(1);
  EXPECT_EQ(cluster.partition("clicks").leader, 2);
}

TEST(ElectionIntervals, TheImbalanceCheckElectsNoUncleanLeader) {
  Cluster cluster(with_intervals(900'000, 1'000));
  lose_leader_and_allow_unclean_elections(cluster);
  cluster.timers.advance(600'000);
  EXPECT_EQ(cluster.partition("clicks").leader, wire::kNoNode);
}

TEST(ElectionIntervals, PreferredElectionsGoOnUntilAllAreDone) {
  constexpr int kPartitions = 5'000;
  Cluster cluster(with_intervals(900'000, 300'000));
  cluster.start(2);
  cluster.create("clicks", kPartitions, 2);
  cluster.heartbeat(2, false, /*want_fence=*/true);
  cluster.heartbeat(2);
  wire::AlterPartitionRequest request;
  request.broker_id = 1;
  request.broker_epoch = cluster.image().broker(1)->epoch;
  auto& topic = request.topics.emplace_back();
  topic.topic_id = cluster.image().topic("clicks")->id;
  for (int index = 0; index < kPartitions; ++index) {
    auto& partition = topic.partitions.emplace_back();
    partition.partition_index = index;
    partition.leader_epoch = cluster.partition("clicks", index).leader_epoch;
    partition.partition_epoch = cluster.partition("clicks", index).partition_epoch;
    partition.new_isr = {1, 2};
  }
  cluster.call(&Controller::alter_partition, request, {.version = 2});
  const auto led_by_second = [&] {
    int count = 0;
    for (int index = 0; index < kPartitions; ++index)
      count += cluster.partition("clicks", index).leader == 2 ? 1 : 0;
    return count;
  };
  ASSERT_EQ(led_by_second(), 0);
  cluster.timers.advance(300'100);
  EXPECT_EQ(led_by_second(), kPartitions / 2);
}

TEST(UncleanElections, AreDescribedAndCleanOnesAreNot) {
  Cluster cluster(with_intervals(1'000, 300'000));
  lose_leader_and_allow_unclean_elections(cluster);
  const metadata::ImagePtr leaderless = cluster.loader.image();
  size_t batches = cluster.log.batch_count();
  cluster.timers.advance(1'000);
  EXPECT_THAT(describe_unclean_elections(*leaderless, cluster.log.records(batches)),
              testing::ElementsAre(testing::EndsWith("clicks-0 (broker 2)")));

  cluster.heartbeat(2, false, /*want_fence=*/true);
  const metadata::ImagePtr fenced = cluster.loader.image();
  batches = cluster.log.batch_count();
  cluster.heartbeat(2);
  ASSERT_EQ(cluster.partition("clicks").leader, 2);
  EXPECT_THAT(describe_unclean_elections(*fenced, cluster.log.records(batches)),
              testing::IsEmpty());
}

}  // namespace
}  // namespace cluster::controller
