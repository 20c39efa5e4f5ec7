// What the leader appends is copied, acknowledged, and cut back where the logs differ.
#include "cluster/metadata/delta.h"
#include "tests/unit/cluster/replica/replication_fixture.h"
#include "tests/unit/storage/log_fixture.h"
#include "tests/unit/wire/records/test_batch.h"

namespace cluster::replica {
namespace {

using wire::ErrorCode;

TEST_F(ReplicationTest, CopiesWhatTheLeaderAppends) {
  const auto outcome = append(1);
  ASSERT_TRUE(outcome.has_value());
  EXPECT_EQ(outcome->error, ErrorCode::kNone);
  EXPECT_EQ(broker(2).end(), 1);
  settle();
  EXPECT_EQ(broker(2).partition->high_watermark(), 1);
}

// Its requests could count for the process after it.
TEST_F(ReplicationTest, AProcessThatIsNotRegisteredCopiesNothing) {
  broker(2).epoch = -1;
  EXPECT_FALSE(append(1).has_value());
  broker(2).epoch = 20;
  settle();
  EXPECT_TRUE(outcomes_.back()->has_value());
}

TEST_F(ReplicationTest, AFollowerTellsItsOffsetsOnlyToWhoAsksForThem) {
  append(1);
  auto& follower = *broker(2).partition;
  EXPECT_EQ(follower.offset_for(kLatestTimestamp, -1, std::nullopt).error().code,
            ErrorCode::kNotLeaderOrFollower);
  EXPECT_EQ(follower.offset_for(kLatestTimestamp, -1, std::nullopt, Responder::kAnyReplica)->offset,
            1);
  EXPECT_EQ(
      follower.segment_offsets_before(kLatestTimestamp, 1, false, Responder::kAnyReplica)->at(0),
      1);
}

TEST_F(ReplicationTest, AcknowledgesWhatIsOnEveryDiskInSync) {
  broker(2).disk.run_all();
  bool is_acknowledged = false;
  broker(1).partition->append(wire::test_batch(clock_.wall_ms()),
                              {.required_acks = -1, .timeout_ms = 60'000},
                              [&](const AppendOutcome&) { is_acknowledged = true; });
  for (int i = 0; i < 50; ++i) {
    broker(1).disk.run_all();
    timers_.advance(1);
  }
  EXPECT_EQ(broker(2).end(), 1);
  EXPECT_FALSE(is_acknowledged);
  settle();
  EXPECT_TRUE(is_acknowledged);
}

TEST_F(ReplicationTest, GoesOnWithoutAFollowerThatLags) {
  cut_ = {2};
  EXPECT_FALSE(append(1).has_value());
  clock_.advance(31'000);
  broker(1).partition->as_leader()->remove_lagging_followers();
  settle();
  EXPECT_EQ(proposals_.back(), std::vector<wire::NodeId>({1}));
  EXPECT_TRUE(outcomes_.back()->has_value());

  cut_.clear();
  settle(2'000);
  EXPECT_EQ(proposals_.back(), std::vector<wire::NodeId>({1, 2}));
  EXPECT_EQ(broker(1).partition->as_leader()->in_sync().members(),
            std::vector<wire::NodeId>({1, 2}));
  EXPECT_EQ(broker(2).end(), 1);
}

TEST_F(ReplicationTest, DoesNotWaitAgainForAFollowerThatStoppedWhileThePartitionWasIdle) {
  append(1);
  cut_ = {2};
  clock_.advance(31'000);
  EXPECT_FALSE(append(1).has_value());
  settle(100);
  EXPECT_EQ(proposals_, (std::vector<std::vector<wire::NodeId>>{{1}}));
  EXPECT_TRUE(outcomes_.back()->has_value());
}

TEST_F(ReplicationTest, LeavesAFollowerThatLagsButFetchesToThePeriodicCheck) {
  append(1);
  cut_ = {2};
  append(1);
  append(1);
  clock_.advance(31'000);
  ReadLimits limits{.max_bytes = 1 << 20, .replica_id = 2};
  FetchPartition behind;
  behind.fetch_offset = 1;
  ASSERT_EQ(broker(1).partition->read(behind, limits).error_code, ErrorCode::kNone);
  append(1);
  settle(200);
  EXPECT_TRUE(proposals_.empty());
}

TEST_F(ReplicationTest, KeepsAFollowerThatFetchesRightAfterAPauseOfTheLeader) {
  append(1);
  clock_.advance(31'000);
  EXPECT_TRUE(append(1).has_value());
  settle(200);
  EXPECT_TRUE(proposals_.empty());
}

TEST_F(ReplicationTest, DoesNotWaitForAFollowerWhoseDirectoryHasFailed) {
  append(1);
  cut_ = {2};
  wire::RegisterBrokerRecord follower;
  follower.broker_id = 2;
  follower.fenced = false;
  follower.log_dirs = {{7, 1}};
  wire::PartitionRecord partition;
  partition.topic_id = kTopic;
  partition.partition_id = 0;
  partition.replicas = {1, 2};
  partition.isr = image_.isr = {1};
  partition.directories = {{6, 1}, {7, 2}};
  metadata::MetadataDelta delta(std::make_shared<const metadata::MetadataImage>());
  ASSERT_TRUE(delta.replay({follower, 0}, 0).ok());
  ASSERT_TRUE(delta.replay({wire::TopicRecord{"tweets", kTopic}, 0}, 1).ok());
  ASSERT_TRUE(delta.replay({partition, 0}, 2).ok());
  broker(1).services->image = std::move(delta).build({});
  ++image_.partition_epoch;
  broker(1).become(image_);
  EXPECT_TRUE(append(1).has_value());
}

TEST_F(ReplicationTest, AnIdlePartitionStopsWaitingForAFollowerOutsideTheIsr) {
  append(1);
  cut_ = {2};
  image_.isr = {1};
  ++image_.partition_epoch;
  broker(1).become(image_);
  EXPECT_FALSE(append(1).has_value()) << "the follower may be about to join";
  clock_.advance(31'000);
  broker(1).partition->as_leader()->remove_lagging_followers();
  EXPECT_TRUE(outcomes_.back()->has_value());
}

TEST_F(ReplicationTest, ALateRefusalLeavesTheNextProposalInForce) {
  cut_ = {2};
  append(1, 1);
  clock_.advance(31'000);
  broker(1).partition->as_leader()->remove_lagging_followers();
  settle();
  holds_decisions_ = true;
  cut_.clear();
  settle(2'000);
  ASSERT_EQ(held_.size(), 1U);
  // Something else about the partition has changed: the leader proposes anew.
  ++image_.partition_epoch;
  broker(1).become(image_);
  settle(2'000);
  cut_ = {2};
  clock_.advance(31'000);
  wire::AlterPartitionResponse refusal;
  auto& topic = refusal.topics.emplace_back();
  topic.topic_id = kTopic;
  topic.partitions.emplace_back().error_code = ErrorCode::kIneligibleReplica;
  held_.at(0)(PeerResponse(std::move(refusal)));
  // The controller may have taken broker 2 into the set by now.
  EXPECT_FALSE(append(1).has_value());
}

TEST_F(ReplicationTest, CutsBackWhatANewLeaderDoesNotHave) {
  ASSERT_TRUE(append(1).has_value());
  cut_ = {1};
  ASSERT_TRUE(append(1, 1).has_value());
  ASSERT_TRUE(append(1, 1).has_value());
  EXPECT_EQ(broker(1).end(), 3);
  elect(2, {2});
  ASSERT_TRUE(append(2).has_value());
  cut_.clear();
  broker(1).become(image_);
  settle(2'000);
  EXPECT_EQ(broker(1).end(), 2);
  EXPECT_EQ(broker(1).partition->log()->leader_epochs().entries(),
            broker(2).partition->log()->leader_epochs().entries());
  EXPECT_EQ(broker(2).partition->as_leader()->in_sync().members(),
            std::vector<wire::NodeId>({2, 1}));
}

// A4: that it may lack a record that others have acknowledged is no reason to drop it.
TEST_F(ReplicationTest, A4_AFollowerKeepsWhatLiesAboveItsHighWatermark) {
  broker(1).partition->append(wire::test_batch(clock_.wall_ms()), {.required_acks = 1},
                              [](const AppendOutcome&) {});
  for (int i = 0; i < 100 && broker(2).end() == 0; ++i) timers_.advance(1);
  ASSERT_EQ(broker(2).end(), 1);
  ASSERT_EQ(broker(2).partition->high_watermark(), 0);
  // It follows anew, does not reach its leader, and is elected.
  cut_ = {1};
  ++image_.leader_epoch;
  broker(2).become(image_);
  elect(2, {2});
  EXPECT_EQ(broker(2).end(), 1);
  EXPECT_EQ(broker(2).partition->high_watermark(), 1);
}

TEST_F(ReplicationTest, A4_LogsAgreeAfterQuickChangesOfTheLeader) {
  ASSERT_TRUE(append(1).has_value());
  for (int change = 0; change < 5; ++change) {
    const wire::NodeId leader = 1 + change % 2;
    cut_ = {3 - leader};
    elect(leader, {leader});
    for (int i = 0; i <= change; ++i) ASSERT_TRUE(append(leader).has_value());
  }
  cut_.clear();
  broker(2).become(image_);
  settle(2'000);
  EXPECT_EQ(broker(2).end(), broker(1).end());
  EXPECT_EQ(broker(2).partition->log()->leader_epochs().entries(),
            broker(1).partition->log()->leader_epochs().entries());
}

// A12: a log begins where it did, whatever of it is damaged.  So nobody deletes its copy.
TEST_F(ReplicationTest, A12_ADamagedHeadIsCopiedFromTheOthers) {
  for (int i = 0; i < 3; ++i) ASSERT_TRUE(append(1).has_value());
  const auto file =
      *broker(1).files.open("/data/tweets-0/00000000000000000000.log", storage::OpenMode::kUpdate);
  ASSERT_TRUE(file->write(0, wire::Bytes::copy(std::string(50, 'x'))).ok());
  broker(1).restart();
  EXPECT_EQ(broker(1).partition->log()->log_start_offset(), 0);
  EXPECT_EQ(broker(1).end(), 0);
  elect(2, {2});
  settle(2'000);
  for (const wire::NodeId id : {1, 2}) {
    EXPECT_EQ(broker(id).partition->log()->log_start_offset(), 0);
    EXPECT_EQ(broker(id).end(), 3);
  }
}

TEST_F(ReplicationTest, BeginsWhereTheLeadersLogStarts) {
  cut_ = {2};
  for (int i = 0; i < 3; ++i) append(1, 1);
  clock_.advance(31'000);
  broker(1).partition->as_leader()->remove_lagging_followers();
  settle();
  ASSERT_TRUE(broker(1).partition->as_leader()->delete_records_before(2).ok());
  cut_.clear();
  settle(2'000);
  EXPECT_EQ(broker(2).partition->log()->log_start_offset(), 2);
  EXPECT_EQ(broker(2).end(), 3);
}

class EpochAheadTest : public ReplicationTest {
 protected:
  // The follower has so many batches of an epoch that has not begun, where the leader has its own.
  void follow_with(int batches) {
    append(1);
    cut_ = {2};
    settle();
    broker(2).fetchers.unfollow(*broker(2).partition);
    for (int i = 0; i < batches; ++i) {
      append(1, 1);
      ASSERT_TRUE(log().append_as_leader(storage::testing::make_batch(), kLaterEpoch).ok());
    }
    cut_.clear();
    broker(2).become(image_);
    settle(200);
  }
  storage::Log& log() { return *broker(2).partition->log(); }

  static constexpr wire::Epoch kLaterEpoch = 64;
};

TEST_F(EpochAheadTest, OneBatchIsDamagedAndIsCopiedAgain) {
  follow_with(1);
  EXPECT_EQ(log().leader_epochs().latest_epoch(), image_.leader_epoch);
  EXPECT_EQ(broker(2).end(), 2);
}

TEST_F(EpochAheadTest, SeveralAreNewerThanTheMetadataAndStay) {
  follow_with(2);
  EXPECT_EQ(log().leader_epochs().latest_epoch(), kLaterEpoch);
}

}  // namespace
}  // namespace cluster::replica
