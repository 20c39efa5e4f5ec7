#include "cluster/groups/cluster_metadata.h"

#include "tests/unit/cluster/groups/group_fixture.h"

namespace cluster::groups {
namespace {

class MetadataOfGroups : public GroupFixture {
 protected:
  const ClusterMetadata& known() const { return coordinator_->metadata(); }
};

// The numbers are those of Apache Kafka 4.3's hash4j.
TEST_F(MetadataOfGroups, HashesAreApachesAndFollowTopicsAndRacks) {
  EXPECT_EQ(known().metadata_hash({"a"}), 0);
  set_topic("a", {1, 2}, 1);
  set_topic("b", {3, 4}, 1);
  const int64_t first = known().metadata_hash({"a", "b"});
  const uint64_t version = known().topics_version();
  const uint64_t created_version = known().created_topics_version();
  set_topic("b", {3, 4}, 2);
  EXPECT_GT(known().topics_version(), version);
  EXPECT_EQ(known().created_topics_version(), created_version);
  EXPECT_NE(known().metadata_hash({"a", "b"}), first);
  EXPECT_EQ(known().metadata_hash({"b", "none", "a", "b"}), 2992405812838254175);
  wire::RegisterBrokerRecord broker;
  broker.broker_id = 1;
  broker.rack = "east";
  change_metadata({{broker, 0}});
  EXPECT_EQ(known().metadata_hash({"a", "b"}), 5830022681742308267);
  delete_topic("b");
  EXPECT_EQ(known().metadata_hash({"a", "b"}), known().metadata_hash({"a"}));
}

TEST_F(MetadataOfGroups, AGroupsConfigsStayWithinTheBrokersBounds) {
  set_group_config("group", "consumer.session.timeout.ms", "50000");
  EXPECT_EQ(known().config_of("group").consumer.session_timeout_ms, 50'000);
  EXPECT_EQ(known().config_of("other").consumer.session_timeout_ms, 45'000);
  set_group_config("group", "consumer.session.timeout.ms", "70000");
  EXPECT_EQ(known().config_of("group").consumer.session_timeout_ms, 60'000);
  set_group_config("group", "consumer.session.timeout.ms", "soon");
  EXPECT_EQ(known().config_of("group").consumer.session_timeout_ms, 45'000);
}

TEST_F(MetadataOfGroups, AnOffsetResetByDurationIsInJavasFormat) {
  const auto duration_ms = [&](const std::string& text) -> wire::DurationMs {
    set_group_config("group", "share.auto.offset.reset", "by_duration:" + text);
    const GroupConfig& config = known().config_of("group");
    return config.share_auto_offset_reset == OffsetReset::kByDuration
               ? config.share_auto_offset_reset_duration_ms
               : -1;
  };
  EXPECT_EQ(duration_ms("P1DT2H3M4.5S"), 93'784'500);
  EXPECT_EQ(duration_ms("pt1h-1m"), 3'540'000);
  EXPECT_EQ(duration_ms("-PT-0,25S"), 250);
  EXPECT_EQ(duration_ms("P0D"), 0);
  for (const char* invalid : {"", "P", "P1DT", "P1H", "-PT1S", "PT1S1M", "P999999999999999D"}) {
    EXPECT_EQ(duration_ms(invalid), -1) << invalid;
  }
}

TEST_F(MetadataOfGroups, AProtocolNeedsItsFeatureAndItsPlaceInTheList) {
  EXPECT_TRUE(known().admits(GroupType::kConsumer));
  set_feature(metadata::kGroupVersionFeature, 0);
  EXPECT_FALSE(known().admits(GroupType::kConsumer));
  EXPECT_TRUE(known().admits(GroupType::kStreams));
  options_.streams.is_listed = options_.share.is_listed = false;
  restart();
  EXPECT_FALSE(known().admits(GroupType::kStreams));
  EXPECT_TRUE(known().admits(GroupType::kShare));
}

}  // namespace
}  // namespace cluster::groups
