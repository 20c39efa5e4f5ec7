// Replicas that have lost their eligibility in a crash, but no record, serve without an operator.
#include "tests/unit/cluster/replica/repair/repair_fixture.h"

namespace cluster::replica {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;
using wire::ErrorCode;

class FormerlyEligibleTest : public RepairTest {
 protected:
  // No checkpoint has the last three records, and no broker knows its epoch afterwards.
  void cut_power_twice() {
    run(1'000 - cluster_.clock.monotonic_ms() % 1'000);
    for (int i = 0; i < 3; ++i) ASSERT_EQ(produce(), ErrorCode::kNone);
    cut_power();
    torn_ = {1, 2, 3};
  }
  void expect_to_serve_without_warning() {
    EXPECT_TRUE(heals());
    EXPECT_EQ(produce(), ErrorCode::kNone);
    EXPECT_THAT(logged(), Not(HasSubstr("unclean leader election")));
  }
};

TEST_F(FormerlyEligibleTest, TwoFollowersReplaceASuspectLeader) {
  cut_power_twice();
  remove(1, segment(0));
  start({1, 2, 3});
  expect_to_serve_without_warning();
  EXPECT_EQ(image().clean_since_epoch, 0);
}

TEST_F(FormerlyEligibleTest, TwoFollowersReplaceALeaderThatStaysDown) {
  cut_power_twice();
  start({2, 3});
  expect_to_serve_without_warning();
  start({1});
  EXPECT_TRUE(heals());
}

TEST_F(FormerlyEligibleTest, TheElectedOneCopiesWhatItsDiskHasLost) {
  cut_power_twice();
  cut_segment(2, kEnd + 1);
  cut_ = {3};
  start({2, 3});
  ASSERT_EQ(image().leader, 2);
  EXPECT_TRUE(stays_stopped());
  cut_.clear();
  expect_to_serve_without_warning();
}

TEST_F(FormerlyEligibleTest, ItAlsoWaitsIfItsFilesAreFromAnEarlierCleanStop) {
  stop({2, 3, 1});
  torn_ = {1, 2, 3};
  cut_ = {3};
  start({3, 1});
  EXPECT_TRUE(stays_stopped());
}

TEST_F(FormerlyEligibleTest, OneOfThemIsNotEnough) {
  stop({3});
  cut_power_twice();
  start({2, 3});
  EXPECT_TRUE(stays_stopped());
  EXPECT_FALSE(image().has_leader());
}

TEST_F(FormerlyEligibleTest, NeitherASuspectReplicaCountsNorALostOne) {
  cut_power_twice();
  remove(2, segment(0));
  start({2, 3});
  EXPECT_FALSE(image().has_leader());
  kill({2, 3});
  ASSERT_TRUE(storage::remove_tree(disk(3), "/data/tweets-0").ok());
  start({3});
  EXPECT_THAT(image().formerly_eligible, ::testing::IsEmpty());
}

TEST_F(FormerlyEligibleTest, TheReturnOfTheLastLeaderIsNoLoss) {
  cut_power_twice();
  start({1});
  kill({1});
  start({2, 3, 1});
  expect_to_serve_without_warning();
}

TEST_F(FormerlyEligibleTest, TheLastLeaderIsReplacedIfItFailsWhileItWaits) {
  cut_power_twice();
  cut_ = {1, 2, 3};
  for (const wire::NodeId id : {2, 3}) {
    start({id});
    kill({id});
  }
  start({1});
  ASSERT_EQ(image().leader_recovery_state, metadata::LeaderRecoveryState::kRecovering);
  start({2, 3});
  kill({1});
  EXPECT_TRUE(stays_stopped());
  cut_.clear();
  expect_to_serve_without_warning();
}

TEST_F(FormerlyEligibleTest, BrokersThatDoNotSyncWaitForTheLastLeaderAndWarn) {
  cut_power_twice();
  syncs_ = false;
  start({2, 3});
  EXPECT_FALSE(image().has_leader());
  start({1});
  EXPECT_THAT(logged(), HasSubstr("unclean leader election"));
}

TEST_F(FormerlyEligibleTest, ReplicasThatALeaderHasLeftBehindDoNotCountUnderAHigherMinimum) {
  set_min_insync_replicas(1);
  cut_power();
  torn_ = {2, 3};
  cut_ = {2, 3};
  start({2, 3, 1});
  ASSERT_TRUE(run_until([this] { return partition(1).is_leader(); }));
  ASSERT_EQ(produce(), ErrorCode::kNone);
  kill({1});
  EXPECT_FALSE(image().has_leader());
  set_min_insync_replicas(2);
  EXPECT_FALSE(image().has_leader());
  cut_.clear();
  start({1});
  EXPECT_TRUE(heals());
}

TEST_F(FormerlyEligibleTest, TheyCountAgainIfNoLeaderHasUsedALowerMinimum) {
  cut_power_twice();
  start({2});
  set_min_insync_replicas(1);
  start({3});
  EXPECT_FALSE(image().has_leader());
  set_min_insync_replicas(2);
  expect_to_serve_without_warning();
}

TEST_F(FormerlyEligibleTest, BrokersThatBeginToSyncAfterTheirCrashDoNotCount) {
  syncs_ = false;
  stop({1, 2, 3});
  start({1, 2, 3});
  ASSERT_TRUE(heals());
  cut_power_twice();
  syncs_ = true;
  start({2, 3});
  EXPECT_FALSE(image().has_leader());
}

TEST_F(FormerlyEligibleTest, AsManyMustRunAsTheMinimumSays) {
  set_min_insync_replicas(3);
  cut_power_twice();
  start({2, 3});
  EXPECT_FALSE(image().has_leader());
  set_min_insync_replicas(2);
  expect_to_serve_without_warning();
}

}  // namespace
}  // namespace cluster::replica
