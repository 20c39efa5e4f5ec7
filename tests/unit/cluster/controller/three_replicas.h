// One topic of one partition on brokers 1, 2 and 3, led by the first.
#pragma once

#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "tests/unit/cluster/controller/harness.h"

namespace cluster::controller {

class ThreeReplicas : public testing::Test {
 protected:
  ThreeReplicas() {
    cluster_.start(3);
    cluster_.create_on("tweets", {1, 2, 3});
    set_min_insync("2");
  }

  const metadata::PartitionImage& partition() const { return cluster_.partition("tweets"); }

  wire::AlterPartitionRequest change_isr(const std::vector<wire::NodeId>& isr) const {
    wire::AlterPartitionRequest request;
    request.broker_id = partition().leader;
    request.broker_epoch = cluster_.image().broker(request.broker_id)->epoch;
    auto& topic = request.topics.emplace_back();
    topic.topic_id = cluster_.image().topic("tweets")->id;
    auto& change = topic.partitions.emplace_back();
    change.leader_epoch = partition().leader_epoch;
    change.partition_epoch = partition().partition_epoch;
    for (const wire::NodeId id : isr) {
      auto& member = change.new_isr_with_epochs.emplace_back();
      member.broker_id = id;
      const auto* broker = cluster_.image().broker(id);
      member.broker_epoch = broker == nullptr ? -1 : broker->epoch;
    }
    return request;
  }
  wire::AlterPartitionResponse::PartitionData alter(wire::AlterPartitionRequest request) {
    const auto response = cluster_.call(&Controller::alter_partition, std::move(request));
    CHECK(response.error_code == wire::ErrorCode::kNone);
    return response.topics[0].partitions[0];
  }
  void set_min_insync(const std::string& value) {
    wire::IncrementalAlterConfigsRequest request;
    auto& resource = request.resources.emplace_back();
    resource.resource_type = 2;
    resource.resource_name = "tweets";
    auto& config = resource.configs.emplace_back();
    config.name = "min.insync.replicas";
    config.value = value;
    const auto response = cluster_.call(&Controller::incremental_alter_configs, request);
    EXPECT_EQ(response.responses[0].error_code, wire::ErrorCode::kNone);
  }
  void fence(wire::NodeId id) { cluster_.heartbeat(id, false, /*want_fence=*/true); }
  void unfence(wire::NodeId id) { cluster_.heartbeat(id); }
  // After this it may register again.
  void end_session(wire::NodeId ended) {
    fence(ended);
    for (int i = 0; i < 2; ++i) {
      cluster_.timers.advance(5'000);
      for (const wire::NodeId id : {1, 2, 3}) {
        if (id != ended) cluster_.heartbeat(id);
      }
    }
  }

  // Registers the broker with another log directory than before.
  void replace_disk(wire::NodeId broker) {
    auto replaced = cluster_.registration(broker, /*incarnation=*/9);
    replaced.log_dirs = {new_disk(broker)};
    ASSERT_EQ(cluster_.call(&Controller::register_broker, replaced).error_code,
              wire::ErrorCode::kNone);
  }
  void assign_new_disk(wire::NodeId broker, const std::string& topic, wire::PartitionIndex index) {
    assign_to(new_disk(broker), broker, topic, index);
  }
  void assign_to(const wire::Uuid& id, wire::NodeId broker, const std::string& topic,
                 wire::PartitionIndex index) {
    wire::AssignReplicasToDirsRequest assign;
    assign.broker_id = broker;
    assign.broker_epoch = cluster_.image().broker(broker)->epoch;
    auto& directory = assign.directories.emplace_back();
    directory.id = id;
    directory.topics.push_back({cluster_.image().topic(topic)->id, {{index}}});
    ASSERT_EQ(cluster_.call(&Controller::assign_replicas_to_dirs, assign).error_code,
              wire::ErrorCode::kNone);
  }
  static wire::Uuid new_disk(wire::NodeId broker) { return {static_cast<uint64_t>(broker), 8888}; }

  Cluster cluster_;
};

}  // namespace cluster::controller
