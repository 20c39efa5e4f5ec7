#include "cmd/broker/server/node/readiness.h"

#include <gmock/gmock.h>

namespace server {
namespace {

using cluster::metadata::PartitionImage;
using testing::HasSubstr;
using testing::StartsWith;

QuorumContact follower_at(std::optional<wire::DurationMs> last_fetch_ms) {
  return {.leader = 2,
          .is_leader = false,
          .has_caught_up = true,
          .last_fetch_ms = last_fetch_ms,
          .fetch_timeout_ms = 2'000};
}

QuorumContact quorum_leader() {
  QuorumContact quorum = follower_at(std::nullopt);
  quorum.is_leader = true;
  return quorum;
}

TEST(ControllerReadiness, NeedsToLeadOrToFollow) {
  EXPECT_EQ(why_not_in_quorum({}, 0), "no active controller");
  EXPECT_EQ(why_not_in_quorum(quorum_leader(), 60'000), "");
  EXPECT_EQ(why_not_in_quorum(follower_at(1'000), 3'000), "");
}

TEST(ControllerReadiness, DoesNotTrustTheIdOfALeaderThatItDoesNotReach) {
  EXPECT_THAT(why_not_in_quorum(follower_at(1'000), 3'001), StartsWith("cut off"));
  // After a restart, the id is from the file quorum-state.
  EXPECT_EQ(why_not_in_quorum(follower_at(std::nullopt), 0), "reading metadata");
}

TEST(ControllerReadiness, WaitsUntilItHasTheMetadata) {
  QuorumContact quorum = follower_at(1'000);
  quorum.has_caught_up = false;
  EXPECT_EQ(why_not_in_quorum(quorum, 1'000), "reading metadata");
}

class OwnSessionTest : public testing::Test {
 protected:
  OwnSession session_{{.session_timeout_ms = 9'000, .heartbeat_interval_ms = 2'000}};
};

TEST_F(OwnSessionTest, EndsWithoutHeartbeatsAndReturnsWithTheNext) {
  EXPECT_NE(session_.why_not_active(follower_at(0), 0), "");
  session_.on_heartbeat({.at_ms = 1'000});
  EXPECT_EQ(session_.why_not_active(follower_at(10'000), 10'000), "");
  EXPECT_THAT(session_.why_not_active(follower_at(10'001), 10'001),
              HasSubstr("no controller has accepted a heartbeat for 9001 ms"));
  session_.on_heartbeat({.at_ms = 11'000});
  EXPECT_EQ(session_.why_not_active(follower_at(11'000), 11'000), "");
}

TEST_F(OwnSessionTest, OutlastsAnElection) {
  session_.on_heartbeat({.at_ms = 1'000});
  QuorumContact quorum = follower_at(1'000);
  quorum.leader = wire::kNoNode;
  EXPECT_EQ(session_.why_not_active(quorum, 6'000), "");
}

TEST_F(OwnSessionTest, BelievesAResponseBeforeTheMetadataHasIt) {
  session_.on_heartbeat({.at_ms = 1'000, .is_fenced = true});
  EXPECT_EQ(session_.why_not_active(follower_at(1'000), 1'000), "fenced by the controller");
}

TEST_F(OwnSessionTest, NeedsCurrentMetadataToo) {
  session_.on_heartbeat({.at_ms = 20'000});
  EXPECT_THAT(session_.why_not_active(follower_at(10'000), 20'000), HasSubstr("no metadata"));
}

TEST_F(OwnSessionTest, OfAnIsolatedLeaderEndsWhenTheOthersFenceIt) {
  // It is cut off at 10 s, and resigns at 13 s.
  session_.on_heartbeat({.at_ms = 13'000, .is_local = true});
  EXPECT_EQ(session_.why_not_active(quorum_leader(), 13'000), "");
  EXPECT_EQ(session_.why_not_active(follower_at(std::nullopt), 19'000), "");
  EXPECT_THAT(session_.why_not_active(follower_at(std::nullopt), 19'001), StartsWith("cut off"));
  EXPECT_THAT(session_.why_not_active(follower_at(500), 19'001), StartsWith("cut off"));
}

TEST(OwnSession, DoesNotEndBetweenTwoSlowHeartbeats) {
  OwnSession session({.session_timeout_ms = 9'000, .heartbeat_interval_ms = 10'000});
  session.on_heartbeat({.at_ms = 0});
  EXPECT_EQ(session.why_not_active(follower_at(10'500), 10'500), "");
}

PartitionImage led_by_one(std::vector<wire::NodeId> replicas, std::vector<wire::NodeId> isr) {
  PartitionImage partition;
  partition.replicas = std::move(replicas);
  partition.isr = std::move(isr);
  partition.leader = 1;
  return partition;
}

std::string in_sync_probe_of_three(const std::vector<PartitionImage>& partitions) {
  auto topic = std::make_shared<cluster::metadata::TopicImage>();
  topic->name = "t";
  for (const PartitionImage& partition : partitions)
    topic->partitions.push_back(std::make_shared<PartitionImage>(partition));
  cluster::metadata::TopicsImage topics;
  topics.put(topic);
  return why_not_in_sync(topics, 3);
}

TEST(InSyncProbe, CountsOnlyTheBrokersOwnReplicas) {
  EXPECT_EQ(in_sync_probe_of_three({led_by_one({1, 2, 3}, {1, 3}), led_by_one({1, 2}, {1})}), "");
  EXPECT_EQ(in_sync_probe_of_three({led_by_one({1, 3}, {1, 3}), led_by_one({1, 2, 3}, {1, 2})}),
            "1 replica is not in sync: t-1");
}

TEST(InSyncProbe, DoesNotWaitForAPartitionWithoutALeader) {
  PartitionImage partition = led_by_one({1, 3}, {});
  partition.leader = wire::kNoNode;
  EXPECT_EQ(in_sync_probe_of_three({partition}), "");
}

TEST(InSyncProbe, WaitsForTheOldReplicasOfAReassignmentAndNotForTheNew) {
  PartitionImage partition = led_by_one({1, 2, 3, 4}, {1, 2});
  partition.adding_replicas = {3};
  EXPECT_EQ(in_sync_probe_of_three({partition}), "");
  partition.adding_replicas = {4};
  partition.removing_replicas = {3};
  EXPECT_EQ(in_sync_probe_of_three({partition}), "1 replica is not in sync: t-0");
}

TEST(InSyncProbe, NamesOnlyTheFirstOfManyPartitions) {
  EXPECT_EQ(in_sync_probe_of_three(std::vector(10'000, led_by_one({1, 2, 3}, {1, 2}))),
            "10000 replicas are not in sync: t-0, t-1, t-2, t-3, t-4, ...");
}

}  // namespace
}  // namespace server
