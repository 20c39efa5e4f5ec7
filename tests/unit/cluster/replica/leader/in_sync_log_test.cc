#include "cluster/replica/leader/in_sync_log.h"

#include <algorithm>

#include <gmock/gmock.h>

#include "cluster/metadata/delta.h"
#include "tests/unit/cluster/replica/replication_fixture.h"

namespace cluster::replica {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

class InSyncLogTest : public ReplicationTest {
 protected:
  std::string logged_within(wire::DurationMs time_ms = 2 * InSyncLog::kGatherMs) {
    ::testing::internal::CaptureStderr();
    settle(time_ms);
    return ::testing::internal::GetCapturedStderr();
  }
  // As the controller does by itself.
  void remove_follower(wire::RegisterBrokerRecord follower) {
    cut_ = {2};
    follower.broker_id = 2;
    metadata::MetadataDelta delta(std::make_shared<const metadata::MetadataImage>());
    ASSERT_TRUE(delta.replay({follower, 0}, 0).ok());
    broker(1).services->image = std::move(delta).build({});
    image_.isr = {1};
    ++image_.partition_epoch;
    broker(1).become(image_);
  }
};

TEST_F(InSyncLogTest, WarnsOfAFollowerThatDoesNotFetch) {
  cut_ = {2};
  append(1);
  clock_.advance(31'000);
  broker(1).partition->as_leader()->remove_lagging_followers();
  EXPECT_THAT(logged_within(),
              HasSubstr("warning broker 2 has left the in-sync replicas of tweets-0: it has not "
                        "fetched lately, nor caught up for replica.lag.time.max.ms=30000"));
}

TEST_F(InSyncLogTest, WarnsOfAFollowerThatFetchesTooSlowly) {
  append(1);
  cut_ = {2};
  append(1);
  append(1);
  clock_.advance(31'000);
  ReadLimits limits{.max_bytes = 1 << 20, .replica_id = 2};
  FetchPartition behind;
  behind.fetch_offset = 1;
  ASSERT_EQ(broker(1).partition->read(behind, limits).error_code, wire::ErrorCode::kNone);
  broker(1).partition->as_leader()->remove_lagging_followers();
  EXPECT_THAT(logged_within(), HasSubstr("lacks up to 2 records"));
}

TEST_F(InSyncLogTest, DoesNotSayThatAFollowerFetchesIfItHasStoppedWhileItWasBehind) {
  append(1);
  cut_ = {2};
  append(1);
  clock_.advance(2'000);
  ReadLimits limits{.max_bytes = 1 << 20, .replica_id = 2};
  FetchPartition behind;
  behind.fetch_offset = 1;
  ASSERT_EQ(broker(1).partition->read(behind, limits).error_code, wire::ErrorCode::kNone);
  clock_.advance(29'000);
  broker(1).partition->as_leader()->remove_lagging_followers();
  EXPECT_THAT(logged_within(), HasSubstr("tweets-0: it has not fetched"));
}

TEST_F(InSyncLogTest, WarnsOfAFencedFollower) {
  wire::RegisterBrokerRecord follower;
  follower.fenced = true;
  remove_follower(follower);
  EXPECT_THAT(logged_within(), HasSubstr("tweets-0: the controller has fenced it"));
}

TEST_F(InSyncLogTest, AControlledShutdownIsNoWarning) {
  wire::RegisterBrokerRecord follower;
  follower.in_controlled_shutdown = true;
  remove_follower(follower);
  EXPECT_THAT(logged_within(), Not(HasSubstr("warning broker 2")));
}

TEST_F(InSyncLogTest, AReassignmentIsNoWarning) {
  image_.replicas = {1};
  remove_follower({});
  EXPECT_THAT(logged_within(), Not(HasSubstr("has left")));
}

TEST_F(InSyncLogTest, ThousandsOfPartitionsShareALine) {
  InSyncLog& log = broker(1).changes.log();
  for (int i = 0; i < 5'000; ++i) log.add({"orders", i}, {.follower = 2});
  log.add({"orders", 7}, {.follower = 3});
  const std::string lines = logged_within();
  EXPECT_EQ(std::ranges::count(lines, '\n'), 2);
  EXPECT_THAT(lines, HasSubstr("of orders-0, orders-1, orders-2 and 4997 more: "));
  EXPECT_THAT(lines, HasSubstr("broker 3 has left the in-sync replicas of orders-7: "));

  log.add({"late", 0}, {.follower = 2});
  EXPECT_EQ(logged_within(InSyncLog::kQuietMs / 2), "");
  EXPECT_THAT(logged_within(InSyncLog::kQuietMs / 2), HasSubstr("late-0"));
}

}  // namespace
}  // namespace cluster::replica
