// Throttles of replication: replicas that catch up are held to a rate, in-sync ones never.
#include "cluster/replica/replication_quota.h"

#include "tests/unit/cluster/replica/replication_fixture.h"

namespace cluster::replica {
namespace {

constexpr quota::Windows kWindows{.count = 11, .length_ms = 1000};

TEST(ReplicationQuota, CountsFromTheFirstByteOn) {
  wire::ManualClock clock;
  ReplicationQuota quota(clock, kWindows);
  quota.record(5'000);
  EXPECT_EQ(quota.wait_ms(), 0);  // there is no limit
  quota.set_limit(1'000);
  EXPECT_EQ(quota.wait_ms(), 4'000);
  clock.advance(4'000);
  EXPECT_EQ(quota.wait_ms(), 1'000);
  clock.advance(1'000);
  EXPECT_EQ(quota.wait_ms(), 0);
}

TEST(ReplicationQuota, ALimitOfNothingHoldsBackWhatFollows) {
  wire::ManualClock clock;
  ReplicationQuota quota(clock, kWindows);
  quota.set_limit(0);
  EXPECT_EQ(quota.wait_ms(), 0);
  quota.record(1'000);
  clock.advance(5'000);
  EXPECT_GT(quota.wait_ms(), 0);
}

// Broker 2 has fallen out of the set, and has a record to copy.
class ThrottledReplicationTest : public ReplicationTest {
 protected:
  void SetUp() override {
    ReplicationTest::SetUp();
    cut_ = {2};
    append(1, 1);
    clock_.advance(31'000);
    broker(1).partition->as_leader()->remove_lagging_followers();
    settle();
    ASSERT_EQ(broker(1).partition->as_leader()->in_sync().members(),
              std::vector<wire::NodeId>({1}));
  }

  void throttle(wire::NodeId id, bool as_leader) {
    PartitionOptions options;
    ThrottledPartitions& list =
        as_leader ? options.throttled_as_leader : options.throttled_as_follower;
    list.some = {0};
    broker(id).partition->set_options(options);
    ReplicationQuota& quota =
        as_leader ? broker(id).quotas.as_leader : broker(id).quotas.as_follower;
    quota.set_limit(100);
    quota.record(200);  // for two seconds there is nothing left
  }
};

TEST_F(ThrottledReplicationTest, TheLeaderHoldsBackAReplicaThatIsNotInSync) {
  throttle(1, true);
  cut_.clear();
  settle(1'500);
  EXPECT_EQ(broker(2).end(), 0);
  settle(3'000);
  EXPECT_EQ(broker(2).end(), 1);
}

TEST_F(ThrottledReplicationTest, AFollowerHoldsItselfBack) {
  throttle(2, false);
  cut_.clear();
  // From the beginning: it does not know how much there is.
  broker(2).fetchers.unfollow(*broker(2).partition);
  broker(2).become(image_);
  settle(1'500);
  EXPECT_EQ(broker(2).end(), 0);
  settle(3'000);
  EXPECT_EQ(broker(2).end(), 1);
}

TEST_F(ThrottledReplicationTest, WhatIsNotListedGoesOn) {
  broker(1).quotas.as_leader.set_limit(100);
  broker(1).quotas.as_leader.record(1'000);
  cut_.clear();
  settle(1'500);
  EXPECT_EQ(broker(2).end(), 1);
}

TEST_F(ReplicationTest, AnInSyncReplicaIsNeverHeldBack) {
  append(1);
  settle();
  PartitionOptions options;
  options.throttled_as_leader.all = options.throttled_as_follower.all = true;
  for (const wire::NodeId id : {1, 2}) {
    broker(id).partition->set_options(options);
    broker(id).quotas.set_limits({.as_leader = 1, .as_follower = 1});
    broker(id).quotas.as_leader.record(1'000);
    broker(id).quotas.as_follower.record(1'000);
  }
  ASSERT_TRUE(append(1).has_value());
  EXPECT_EQ(broker(2).end(), 2);
}

}  // namespace
}  // namespace cluster::replica
