#include <gmock/gmock.h>

#include "cluster/metadata/offline_directory.h"
#include "tests/unit/cluster/replica/replica_set_fixture.h"
#include "tests/unit/storage/ignored_case.h"

namespace cluster::replica {
namespace {

class RefusedReplicas : public ReplicaSetTest {
 protected:
  static constexpr wire::Uuid kSecondId{7, 8};

  static metadata::MetadataRecord tiering(const char* topic, const char* value) {
    wire::ConfigRecord config;
    config.resource_type = static_cast<int8_t>(metadata::ConfigResourceType::kTopic);
    config.resource_name = topic;
    config.name = "remote.storage.enable";
    config.value = value;
    return {config, 0};
  }
  void publish_records(const std::vector<metadata::MetadataRecord>& records) {
    metadata::MetadataDelta delta(image_);
    for (const auto& record : records) ASSERT_TRUE(delta.replay(record, 2).ok());
    publish(std::move(delta), 2);
    timers_.advance(1);
  }
  void publish_second(const char* name, const char* is_tiered = "false") {
    wire::FeatureLevelRecord version;
    version.name = "metadata.version";
    version.feature_level = metadata::kLatestMetadataVersion;
    wire::TopicRecord topic;
    topic.name = name;
    topic.topic_id = kSecondId;
    wire::PartitionRecord partition;
    partition.topic_id = kSecondId;
    partition.partition_id = partition.leader_epoch = partition.partition_epoch = 0;
    partition.replicas = partition.isr = {kThisBroker};
    partition.directories = {directories_->all().front()->id()};
    partition.leader = kThisBroker;
    publish_records({{version, 0}, {topic, 0}, tiering(name, is_tiered), {partition, 1}});
  }
  void start_with_case_ignored() {
    storage::pretend_to_ignore_case(files_, "/data");
    start({"/data"});
  }
};

TEST_F(RefusedReplicas, ANewReplicaOfATieredTopicIsOfflineUntilTieringEnds) {
  publish_topic("orders");
  AssignmentRecorder controller;
  DirectoryAssignments assignments(ports_to(controller));
  replicas_->moves().use(&assignments);
  publish_second("ledger", "true");
  EXPECT_FALSE(files_.exists("/data/ledger-0"));
  EXPECT_THAT(controller.directories, ::testing::ElementsAre(kAnyOfflineDirectory));
  publish_records({tiering("ledger", "false")});
  EXPECT_NE(replicas_->find("ledger", 0), nullptr);
  replicas_.reset();
}

TEST_F(RefusedReplicas, AReplicaFromBeforeTheTieringGoesOn) {
  publish_topic("orders");
  publish_records({tiering("orders", "true")});
  EXPECT_TRUE(replicas_->find("orders", 0)->is_leader());
}

TEST_F(RefusedReplicas, ANameInAnotherCaseWaitsUntilTheFolderIsFree) {
  start_with_case_ignored();
  publish_topic("orders");
  publish_second("Orders");
  EXPECT_EQ(replicas_->find("Orders", 0), nullptr);
  EXPECT_TRUE(replicas_->find("orders", 0)->is_leader());
  wire::RemoveTopicRecord removal;
  removal.topic_id = kTopicId;
  publish_records({{removal, 0}});
  EXPECT_NE(replicas_->find("Orders", 0), nullptr);
}

TEST_F(RefusedReplicas, AStrayInAnotherCaseMakesWayAtTheStart) {
  publish_topic("orders");
  start_with_case_ignored();
  image_ = std::make_shared<const metadata::MetadataImage>();
  publish_second("Orders");
  EXPECT_NE(replicas_->find("Orders", 0), nullptr);
  EXPECT_FALSE(files_.exists("/data/orders-0"));
}

}  // namespace
}  // namespace cluster::replica
