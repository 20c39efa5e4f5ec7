// What a whole node adds to streams groups: ACLs, and the creation of internal topics.

#include <string>

#include "cluster/security/authorizer.h"
#include "gtest/gtest.h"
#include "storage/fs/memory_file_system.h"
#include "tests/sim/node/single_node.h"
#include "wire/api/create_acls.h"
#include "wire/api/find_coordinator.h"
#include "wire/api/streams_group_describe.h"
#include "wire/api/streams_group_heartbeat.h"
#include "wire/api/streams_group_topology_description_update.h"

namespace api {
namespace {

using cluster::security::Operation;
using cluster::security::ResourceType;
using wire::ErrorCode;

class StreamsHandlers : public ::testing::Test {
 protected:
  StreamsHandlers() {
    node_.start();
    node_.create("input", 3);
    wire::FindCoordinatorRequest find;
    find.coordinator_keys = {"app"};
    node_.call<wire::FindCoordinatorResponse>(find);

    join_.group_id = "app";
    join_.member_id = "member";
    join_.rebalance_timeout_ms = 10'000;
    join_.active_tasks = join_.standby_tasks = join_.warmup_tasks.emplace();
    join_.topology = wire::StreamsGroupHeartbeatRequest::Topology();
    auto& subtopology = join_.topology->subtopologies.emplace_back();
    subtopology.source_topics = {"input"};
    subtopology.state_changelog_topics = {{"store", 0, 0, {{"cleanup.policy", "compact"}}}};
  }

  // A resource without ACLs is open to all.
  void add_acl(ResourceType type, const std::string& name, Operation operation, bool allows) {
    wire::CreateAclsRequest request;
    auto& acl = request.creations.emplace_back();
    acl.resource_type = static_cast<int8_t>(type);
    acl.resource_name = name;
    acl.resource_pattern_type = 3;  // literal
    acl.principal = "User:*";
    acl.host = "*";
    acl.operation = static_cast<int8_t>(operation);
    acl.permission_type = allows ? 3 : 2;
    EXPECT_EQ(node_.call<wire::CreateAclsResponse>(request)->results.at(0).error_code,
              ErrorCode::kNone);
  }
  wire::StreamsGroupHeartbeatResponse heartbeat() {
    return node_.call<wire::StreamsGroupHeartbeatResponse>(join_).value();
  }
  std::string last_status() { return heartbeat().status->back().status_detail; }
  wire::StreamsGroupDescribeResponse::DescribedGroup describe() {
    const wire::StreamsGroupDescribeRequest request{{"app"}, true, true};
    return node_.call<wire::StreamsGroupDescribeResponse>(request)->groups.at(0);
  }

  wire::ManualClock clock_;
  storage::MemoryFileSystem files_{clock_};
  server::SingleNode node_{
      files_,
      clock_,
      1,
      {{{"authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer"},
        {"allow.everyone.if.no.acl.found", "true"},
        {"group.streams.num.standby.replicas", "1"},
        {"group.streams.max.standby.replicas", "1"},
        {"group.streams.acceptable.recovery.lag", "7"},
        {"group.streams.task.offset.interval.ms", "20000"},
        {"group.streams.initial.rebalance.delay.ms", "0"},
        {"group.streams.assignment.interval.ms", "0"}}}};
  wire::StreamsGroupHeartbeatRequest join_;
};

TEST_F(StreamsHandlers, CreatesInternalTopicsOnlyForAClientThatMay) {
  add_acl(ResourceType::kCluster, "kafka-cluster", Operation::kAlter, true);
  add_acl(ResourceType::kTopic, "store", Operation::kDescribe, true);
  EXPECT_EQ(last_status(),
            "Internal topics are missing: store; Unauthorized to CREATE on topics store.");
  EXPECT_FALSE(node_.image().topic("store"));

  add_acl(ResourceType::kTopic, "store", Operation::kCreate, true);
  EXPECT_EQ(last_status(), "Internal topics are missing: store");
  ASSERT_TRUE(node_.image().topic("store"));
  EXPECT_EQ(node_.image().topic("store")->partitions.size(), 3U);
  EXPECT_EQ(heartbeat().active_tasks->at(0).partitions.size(), 3U);
}

TEST_F(StreamsHandlers, ReportsAFailedCreationForTwoHeartbeatIntervals) {
  join_.topology->subtopologies[0].state_changelog_topics[0].replication_factor = 3;
  EXPECT_EQ(last_status(), "Internal topics are missing: store");
  EXPECT_TRUE(last_status().starts_with("Internal topics are missing: store; Creation failed: "));
  node_.advance(10'000);
  EXPECT_EQ(last_status(), "Internal topics are missing: store");
}

TEST_F(StreamsHandlers, NeedsRightsToTheGroupAndToEachTopic) {
  EXPECT_EQ(heartbeat().error_code, ErrorCode::kNone);
  add_acl(ResourceType::kGroup, "app", Operation::kRead, true);
  EXPECT_EQ(describe().authorized_operations, 1 << 3 | 1 << 8);  // READ and DESCRIBE

  add_acl(ResourceType::kTopic, "store", Operation::kDescribe, false);
  EXPECT_EQ(heartbeat().error_code, ErrorCode::kTopicAuthorizationFailed);
  EXPECT_EQ(describe().error_code, ErrorCode::kTopicAuthorizationFailed);
  EXPECT_FALSE(describe().topology);
  EXPECT_TRUE(describe().members.empty());

  add_acl(ResourceType::kGroup, "app", Operation::kAll, false);
  EXPECT_EQ(heartbeat().error_code, ErrorCode::kGroupAuthorizationFailed);
  EXPECT_EQ(describe().error_code, ErrorCode::kGroupAuthorizationFailed);
}

TEST_F(StreamsHandlers, FollowsTheBrokersConfigs) {
  node_.create("store", 3);
  EXPECT_EQ(heartbeat().acceptable_recovery_lag, 7);
  join_.member_id = "second";
  join_.process_id = "another";
  EXPECT_EQ(heartbeat().task_offset_interval_ms, 20'000);
  EXPECT_EQ(describe().members.at(1).target_assignment.standby_tasks.at(0).partitions.size(), 2U);
}

TEST_F(StreamsHandlers, StoresNoTopologyDescription) {
  EXPECT_EQ(describe().topology_description_status, 0);
  EXPECT_FALSE(heartbeat().topology_description_required);
  EXPECT_EQ(describe().topology_description_status, 1);  // NOT_STORED
  EXPECT_EQ(describe().assignor_name, "sticky");

  wire::StreamsGroupTopologyDescriptionUpdateRequest request;
  request.group_id = "app";
  const auto update = [&] {
    return node_.call<wire::StreamsGroupTopologyDescriptionUpdateResponse>(request).value();
  };
  EXPECT_EQ(update().error_code, ErrorCode::kUnsupportedVersion);
  EXPECT_EQ(update().error_message,
            "The broker has no streams group topology description plugin configured.");
  add_acl(ResourceType::kGroup, "app", Operation::kDescribe, true);
  EXPECT_EQ(update().error_code, ErrorCode::kGroupAuthorizationFailed);
}

TEST_F(StreamsHandlers, RefusesInvalidAndInternalTopicNames) {
  auto& sources = join_.topology->subtopologies[0].source_topics;
  sources = {"a b", "input", "a b", ""};
  EXPECT_EQ(heartbeat().error_message, "Topic names a b, are not valid topic names.");
  sources = {"__consumer_offsets"};
  EXPECT_EQ(heartbeat().error_code, ErrorCode::kStreamsInvalidTopology);
}

}  // namespace
}  // namespace api
