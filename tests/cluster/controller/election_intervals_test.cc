// The controller's periodic elections each have their own interval.
#include <gtest/gtest.h>

#include "tests/cluster/controller/harness.h"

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

}  // namespace
}  // namespace cluster::controller
