// A change of min.insync.replicas ends the eligibility only of replicas that a leader can leave behind.
#include "tests/unit/cluster/controller/three_replicas.h"

namespace cluster::controller {
namespace {

class MinIsrChange : public ThreeReplicas {
 protected:
  void set_default(const std::string& value) {
    wire::IncrementalAlterConfigsRequest request;
    auto& resource = request.resources.emplace_back();
    resource.resource_type = static_cast<int8_t>(metadata::ConfigResourceType::kBroker);
    auto& config = resource.configs.emplace_back();
    config.name = "min.insync.replicas";
    config.value = value;
    const auto response = cluster_.call(&Controller::incremental_alter_configs, request);
    ASSERT_EQ(response.responses[0].error_code, wire::ErrorCode::kNone);
  }
};

TEST_F(MinIsrChange, APartitionWithoutALeaderKeepsItsCandidates) {
  for (const wire::NodeId id : {3, 2, 1}) fence(id);
  for (const char* value : {"2", "3", "1", "2"}) {
    set_min_insync(value);
    set_default(value);
    EXPECT_EQ(partition().elr, (std::vector{1, 2}));
    EXPECT_EQ(partition().last_known_elr, std::vector{1});
  }
  unfence(2);
  EXPECT_EQ(partition().leader, 2);
}

TEST_F(MinIsrChange, TheOnlyReplicaLeadsAgain) {
  cluster_.create_on("alone", {3});
  fence(3);
  set_default("2");
  unfence(3);
  EXPECT_EQ(cluster_.partition("alone").leader, 3);
}

TEST_F(MinIsrChange, AReplicaStaysEligibleUntilTheLeaderCanCommitWithoutIt) {
  for (const wire::NodeId id : {3, 2}) fence(id);
  set_min_insync("3");
  set_default("1");
  EXPECT_EQ(partition().elr, std::vector{2});
  set_min_insync("1");
  EXPECT_TRUE(partition().elr.empty());
  set_min_insync("2");
  EXPECT_TRUE(partition().formerly_eligible.empty());
}

TEST_F(MinIsrChange, BesideAnotherControllerOnlyTheLastLeaderStaysEligibleForAMinimumOfOne) {
  wire::ControllerRegistrationRequest apache;
  apache.controller_id = 9;
  cluster_.call(&Controller::register_controller, apache);
  for (const wire::NodeId id : {1, 3, 2}) fence(id);
  set_min_insync("1");
  EXPECT_EQ(partition().elr, std::vector{2});
}

TEST_F(MinIsrChange, ItMayConcernMorePartitionsThanABatchHasRecords) {
  set_default("2");
  for (const char* topic : {"wide", "wider"})
    cluster_.create(topic, static_cast<int32_t>(kMaxRecordsPerOperation / 2 + 1), 3);
  for (const wire::NodeId id : {3, 2}) fence(id);
  ASSERT_FALSE(cluster_.partition("wide").elr.empty());
  set_default("1");
  EXPECT_TRUE(cluster_.partition("wide").elr.empty());
}

}  // namespace
}  // namespace cluster::controller
