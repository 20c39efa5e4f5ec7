// What the controller does with a replica that assigns itself to kSuspectDirectory.
#include "cluster/metadata/offline_directory.h"
#include "tests/unit/cluster/controller/three_replicas.h"

namespace cluster::controller {
namespace {

class SuspectDirectory : public ThreeReplicas {
 protected:
  void report_suspect(wire::NodeId id) { assign_to(kSuspectDirectory, id, "tweets", 0); }
  void report_whole(wire::NodeId id) { assign_to(Cluster::directory(id), id, "tweets", 0); }
};

TEST_F(SuspectDirectory, ALeaderIsReplacedAndJoinsTheIsrOnlyWhenItIsWhole) {
  report_suspect(1);
  EXPECT_EQ(partition().leader, 2);
  EXPECT_EQ(partition().isr, (std::vector{2, 3}));
  EXPECT_EQ(alter(change_isr({1, 2, 3})).error_code, wire::ErrorCode::kIneligibleReplica);
  report_whole(1);
  EXPECT_FALSE(partition().is_eligible(1));
  EXPECT_EQ(alter(change_isr({1, 2, 3})).error_code, wire::ErrorCode::kNone);
}

TEST_F(SuspectDirectory, ItIsAlsoOfflineOnABrokerThatRegisteredBeforeDirectoriesHadIds) {
  EXPECT_FALSE(metadata::BrokerImage().has_online_dir(kSuspectDirectory));
}

TEST_F(SuspectDirectory, AFollowerDoesNotBecomeEligibleBelowTheMinimum) {
  fence(3);
  report_suspect(2);
  EXPECT_EQ(partition().isr, std::vector{1});
  EXPECT_TRUE(partition().elr.empty());
}

TEST_F(SuspectDirectory, AFencedBrokerEndsOnlyItsOwnEligibility) {
  for (const wire::NodeId id : {3, 2, 1}) fence(id);
  report_suspect(1);
  unfence(1);
  EXPECT_FALSE(partition().has_leader());
  EXPECT_EQ(partition().elr, std::vector{2});
  unfence(2);
  EXPECT_EQ(partition().leader, 2);
  EXPECT_EQ(partition().clean_since_epoch, 0);
}

TEST_F(SuspectDirectory, AnEligibleReplicaReplacesTheLastMemberOfTheIsr) {
  alter(change_isr({1, 3}));
  alter(change_isr({1}));
  report_suspect(1);
  EXPECT_EQ(partition().leader, 3);
  EXPECT_FALSE(partition().is_eligible(1));
}

TEST_F(SuspectDirectory, OfAcceptedReplicasOnlyTheLastLeaderIsElectedAndThatIsUnclean) {
  for (const wire::NodeId id : {3, 2, 1}) report_suspect(id);
  report_whole(2);
  EXPECT_FALSE(partition().has_leader());
  report_whole(1);
  EXPECT_EQ(partition().leader, 1);
  EXPECT_EQ(partition().leader_recovery_state, metadata::LeaderRecoveryState::kRecovering);
  EXPECT_EQ(partition().clean_since_epoch, partition().leader_epoch);
}

TEST_F(SuspectDirectory, TheImageRemembersTheUncleanEpochAfterCleanElections) {
  for (const wire::NodeId id : {3, 2, 1}) report_suspect(id);
  for (const wire::NodeId id : {1, 2}) report_whole(id);
  const wire::Epoch unclean = partition().leader_epoch;
  alter(change_isr({1}));
  alter(change_isr({1, 2}));
  fence(1);
  ASSERT_EQ(partition().leader, 2);
  EXPECT_EQ(partition().clean_since_epoch, unclean);
}

// A snapshot has only this record, which does not say how earlier leaders were elected.
TEST_F(SuspectDirectory, APartitionRecordVouchesForNoEarlierEpoch) {
  wire::PartitionRecord record;
  record.topic_id = cluster_.image().topic("tweets")->id;
  record.partition_id = 1;
  record.replicas = record.isr = {1};
  record.leader_epoch = 7;
  metadata::MetadataDelta delta(cluster_.loader.image());
  ASSERT_TRUE(delta.replay({record, 0}, 100).ok());
  EXPECT_EQ(std::move(delta).build({})->topic("tweets")->partition(1)->clean_since_epoch, 7);
}

}  // namespace
}  // namespace cluster::controller
