// A follower keeps committed records that its leader lacks, unless an unclean election has given them up.
#include "cluster/replica/follower/follower.h"
#include "tests/unit/cluster/replica/repair/repair_fixture.h"

namespace cluster::replica {
namespace {

using ::testing::HasSubstr;

class TruncationGuardTest : public RepairTest {
 protected:
  // Broker 2 loses records in a way that leaves no trace, and is elected.
  void elect_broker_2_with_end(wire::Offset end) {
    Follower& follower = *partition(2).as_follower();
    follower.accept_truncation();
    ASSERT_TRUE(follower.apply({.diverging = storage::EpochEndOffset{0, end}}).ok());
    stop({1});
    run();
    ASSERT_TRUE(partition(2).is_leader());
  }
  void expect_refusal(wire::NodeId id) {
    run_for_minutes();
    EXPECT_TRUE(report(id).refuses_truncation);
    EXPECT_FALSE(image().is_in_sync(id));
    EXPECT_EQ(stored({id}).size(), committed_.size());
    EXPECT_EQ(counts(id).refused_truncations, 1U);
  }
};

TEST_F(TruncationGuardTest, AFollowerRefusesAndNamesTheOffsets) {
  elect_broker_2_with_end(7);
  expect_refusal(3);
  EXPECT_THAT(logged(), HasSubstr("the leader lacks the committed offsets 7 to 11"));
}

TEST_F(TruncationGuardTest, ItRefusesAnEmptyLeader) {
  elect_broker_2_with_end(0);
  expect_refusal(3);
}

TEST_F(TruncationGuardTest, AFollowerThatComesBackRefusesALeaderThatHasGrownSince) {
  elect_broker_2_with_end(10);
  for (int i = 0; i < 5; ++i) produce(/*acks=*/1);
  start({1});
  expect_refusal(1);
}

// If it were uncommitted, the follower would compare it with the leader's, and drop it.
TEST_F(TruncationGuardTest, ItKeepsACommittedLastBatchThatBeginsAnEpoch) {
  stop({3, 2, 1});
  start({1, 2, 3});
  ASSERT_TRUE(heals());
  produce();
  run();
  elect_broker_2_with_end(kEnd);
  start({1});
  expect_refusal(1);
}

TEST_F(TruncationGuardTest, TheOperatorAllowsTheTruncation) {
  elect_broker_2_with_end(7);
  // The command repeats its request until the follower no longer refuses.
  ASSERT_TRUE(broker(3).replicas.accept(broker(3).partition()).ok());
  ASSERT_TRUE(accept(3).ok());
  give_up(7, kEnd);
  EXPECT_TRUE(heals());
  EXPECT_EQ(counts(3).accepted_losses, 1U);
}

TEST_F(TruncationGuardTest, TheRecordsComeBackIfTheFollowerIsElected) {
  elect_broker_2_with_end(7);
  expect_refusal(3);
  stop({2});
  start({1, 2});
  EXPECT_TRUE(heals());
}

TEST_F(TruncationGuardTest, AFollowerOfAnUnprotectedPartitionTruncatesAndLogsTheLoss) {
  set_min_insync_replicas(1);
  elect_broker_2_with_end(7);
  give_up(7, kEnd);
  EXPECT_TRUE(heals());
  EXPECT_THAT(logged(),
              ::testing::ContainsRegex("below its high watermark 12.*below its high watermark 12"));
}

TEST_F(TruncationGuardTest, AnUncleanElectionAllowsItAlsoAfterLaterCleanOnes) {
  stop({3});
  for (int i = 0; i < 2; ++i) produce();
  run();
  stop({2, 1});
  start({3});
  elect_uncleanly();
  stop({3});
  start({3});
  start({1, 2});
  give_up(kEnd, kEnd + 2);
  EXPECT_TRUE(heals());
  EXPECT_EQ(counts(1).refused_truncations, 0U);
}

}  // namespace
}  // namespace cluster::replica
