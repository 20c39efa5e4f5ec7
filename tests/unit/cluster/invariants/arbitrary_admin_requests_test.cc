// No sequence of admin requests aborts the controller or breaks its invariants, which the harness checks.

#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "tests/unit/cluster/controller/harness.h"
#include "tests/unit/cluster/invariants/choices.h"

namespace cluster::controller {
namespace {

class ArbitraryAdminRequests : public ::testing::TestWithParam<int> {
 protected:
  static constexpr int kBrokers = 4;

  ArbitraryAdminRequests() {
    cluster_.start(kBrokers);
    cluster_.create_on("tweets", {1, 2, 3});
  }

  // May be empty, and may name a broker twice or one that does not exist.
  std::vector<wire::NodeId> some_brokers() {
    std::vector<wire::NodeId> brokers;
    for (int left = choose_.below(4); left > 0; --left)
      brokers.push_back(1 + choose_.below(kBrokers + 1));
    return brokers;
  }

  void reassign() {
    wire::AlterPartitionReassignmentsRequest request;
    auto& topic = request.topics.emplace_back();
    topic.name = "tweets";
    do {
      auto& partition = topic.partitions.emplace_back();
      partition.replicas = choose_.one_in(4) ? std::nullopt : std::optional(some_brokers());
    } while (choose_.one_in(2));
    cluster_.call(&Controller::alter_partition_reassignments, request);
  }

  void elect() {
    wire::ElectLeadersRequest request;
    request.election_type = static_cast<int8_t>(choose_.below(2));
    auto& topic = request.topic_partitions.emplace().emplace_back();
    topic.topic = "tweets";
    topic.partitions = {0, choose_.of({-1, 0, 1})};
    cluster_.begin(&Controller::elect_leaders, request);
  }

  void configure() {
    wire::IncrementalAlterConfigsRequest request;
    auto& resource = request.resources.emplace_back();
    resource.resource_type = static_cast<int8_t>(metadata::ConfigResourceType::kTopic);
    resource.resource_name = "tweets";
    auto& config = resource.configs.emplace_back();
    const bool is_min_isr = choose_.one_in(2);
    config.name = is_min_isr ? "min.insync.replicas" : "unclean.leader.election.enable";
    config.value = is_min_isr ? choose_.of({"1", "2", "3"}) : choose_.of({"true", "false"});
    cluster_.call(&Controller::incremental_alter_configs, request);
  }

  void unregister(wire::NodeId broker) {
    wire::UnregisterBrokerRequest request;
    request.broker_id = broker;
    cluster_.call(&Controller::unregister_broker, request);
  }

  // The leader finds that the replica has caught up, or lags.
  void change_isr(wire::NodeId replica) {
    const metadata::PartitionImage& partition = cluster_.partition("tweets");
    if (!partition.has_leader()) return;
    wire::AlterPartitionRequest request;
    request.broker_id = partition.leader;
    request.broker_epoch = cluster_.image().broker(partition.leader)->epoch;
    auto& topic = request.topics.emplace_back();
    topic.topic_id = cluster_.image().topic("tweets")->id;
    auto& change = topic.partitions.emplace_back();
    change.leader_epoch = partition.leader_epoch;
    change.partition_epoch = partition.partition_epoch;
    change.new_isr = partition.isr;
    if (std::erase(change.new_isr, replica) == 0) change.new_isr.push_back(replica);
    cluster_.call(&Controller::alter_partition, request, {.version = 2});
  }

  // No broker goes back on its shutdown.
  void heartbeat(wire::NodeId broker) {
    const metadata::BrokerImage* const known = cluster_.image().broker(broker);
    const bool is_stopping = known != nullptr && known->in_controlled_shutdown;
    cluster_.heartbeat(broker, /*want_shut_down=*/is_stopping || choose_.one_in(8));
  }

  void step() {
    const wire::NodeId broker = 1 + choose_.below(kBrokers);
    const int kind = choose_.below(40);
    if (kind < 10) return reassign();
    if (kind < 13) return elect();
    if (kind < 15) return configure();
    if (kind < 16) return unregister(broker);
    if (kind < 24) return change_isr(broker);
    if (kind < 26) return cluster_.timers.advance(3'000);
    if (kind < 29) {
      cluster_.register_broker(broker, ++incarnation_);
    } else {
      heartbeat(broker);
    }
  }

  Choices choose_{GetParam()};
  Cluster cluster_;
  uint64_t incarnation_ = 1;
};

TEST_P(ArbitraryAdminRequests, KeepTheInvariants) {
  for (int left = 500; left > 0 && !HasFailure(); --left) step();
}

INSTANTIATE_TEST_SUITE_P(Seeds, ArbitraryAdminRequests, ::testing::Range(0, 8));

}  // namespace
}  // namespace cluster::controller
