// A follower's log gets the time of its leader.
#include "tests/unit/cluster/replica/replication_fixture.h"

namespace cluster::replica {
namespace {

class LeaderTimeTest : public ReplicationTest {
 protected:
  static constexpr wire::DurationMs kAheadMs = 86'400'000;

  const storage::ExpiryClock& expiry(wire::NodeId id) {
    return broker(id).partition->log()->expiry();
  }
  wire::DurationMs ahead_ms(wire::NodeId id) { return expiry(id).wall_ms() - clock_.wall_ms(); }
};

TEST_F(LeaderTimeTest, ComesWithTheFirstResponseOfANewLeader) {
  broker(2).clock_ahead_ms = kAheadMs;
  elect(2);
  EXPECT_EQ(ahead_ms(1), kAheadMs);
  EXPECT_EQ(expiry(1).uncertainty_ms(), 1);
}

TEST_F(LeaderTimeTest, IsRenewedForAnIdlePartition) {
  broker(1).clock_ahead_ms = kAheadMs;
  settle();
  EXPECT_EQ(ahead_ms(2), 0);
  settle(5'000);
  EXPECT_EQ(ahead_ms(2), kAheadMs);
}

TEST_F(LeaderTimeTest, IsNotTakenFromABrokerThatDoesNotLead) {
  broker(2).clock_ahead_ms = kAheadMs;
  image_.leader = 2;
  ++image_.leader_epoch;
  broker(1).become(image_);
  settle();
  EXPECT_FALSE(expiry(1).knows_time());
  broker(2).become(image_);
  settle(200);
  EXPECT_EQ(ahead_ms(1), kAheadMs);
}

TEST_F(LeaderTimeTest, IsTheFollowersOwnIfTheLeaderSendsNone) {
  broker(2).clock_ahead_ms.reset();
  elect(2);
  EXPECT_EQ(ahead_ms(1), 0);
}

}  // namespace
}  // namespace cluster::replica
