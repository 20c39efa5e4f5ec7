// A leader is replaced on purpose: what it has acknowledged with acks=1 alone goes on to its successor.
#include "cluster/replica/follower/tail_fetcher.h"

#include "cluster/replica/follower/follower.h"
#include "tests/unit/cluster/replica/replication_fixture.h"
#include "tests/unit/storage/log_fixture.h"

namespace cluster::replica {
namespace {

using wire::ErrorCode;

class HandoverTest : public ReplicationTest {
 protected:
  // Both brokers have one record, the leader, 1, has two more.
  void SetUp() override {
    ReplicationTest::SetUp();
    append(1);
    cut_ = {2};
    append(1, 1);
    append(1, 1);
    cut_.clear();
    image_.leader = 2;
    ++image_.leader_epoch;
    ++image_.partition_epoch;
    ASSERT_EQ(broker(1).end(), 3);
    ASSERT_EQ(broker(2).end(), 1);
  }

  // As ReplicaSet does, when broker 2 has read the metadata.
  void take_over(TailReason reason = TailReason::kHandOver) {
    broker(2).partition->prepare_to_lead(image_);
    broker(2).fetchers.copy_tail(broker(2).partition, {1}, reason,
                                 [this](wire::NodeId, bool) { broker(2).become(image_); });
  }
};

TEST_F(HandoverTest, TheSuccessorHasAllRecordsBeforeItLeads) {
  take_over();
  settle(20);
  // The old leader does not know yet: it may still append.
  EXPECT_FALSE(broker(2).partition->is_leader());
  append(1, 1);
  broker(1).become(image_);
  settle();
  EXPECT_TRUE(broker(2).partition->is_leader());
  EXPECT_EQ(broker(2).end(), 4);
  ASSERT_TRUE(append(2).has_value());
  EXPECT_EQ(broker(1).end(), 5);
  EXPECT_EQ(broker(1).partition->log()->leader_epochs().entries(),
            broker(2).partition->log()->leader_epochs().entries());
}

TEST_F(HandoverTest, AfterACrashItWaitsForAReplicaThatIsStillStarting) {
  cut_ = {1};
  take_over(TailReason::kCrash);
  settle(1'000);
  EXPECT_FALSE(broker(2).partition->is_leader());
  cut_.clear();
  broker(1).become(image_);
  settle(3'900);
  EXPECT_TRUE(broker(2).partition->is_leader());
  EXPECT_EQ(broker(2).end(), 3);
}

TEST_F(HandoverTest, AfterACrashAReplicaThatStopsIsAwaitedLikeASilentOne) {
  broker(1).fetchers.unfollow(*broker(1).partition);
  broker(1).partition->close(ErrorCode::kNotLeaderOrFollower);
  take_over(TailReason::kCrash);
  timers_.advance(120'000);
  EXPECT_FALSE(broker(2).partition->is_leader());
}

TEST_F(HandoverTest, ABatchWithADamagedEpochEndsTheCopy) {
  broker(1).become(image_);
  const wire::Bytes raised =
      storage::testing::make_batch({.base_offset = 3, .leader_epoch = image_.leader_epoch + 16});
  ASSERT_TRUE(broker(1).partition->log()->append_as_follower(raised).ok());
  take_over(TailReason::kCrash);
  settle(1'000);
  EXPECT_TRUE(broker(2).partition->is_leader());
  EXPECT_EQ(broker(2).end(), 3);
}

TEST_F(HandoverTest, AfterACrashAnEligibleReplicaWithFewerRecordsEndsTheWait) {
  image_.leader = 1;
  cut_ = {3};
  broker(2).fetchers.unfollow(*broker(2).partition);
  broker(2).partition->follow(image_);
  broker(1).partition->prepare_to_lead(image_);
  broker(1).fetchers.copy_tail(broker(1).partition, {2, 3}, TailReason::kCrashWithEligible,
                               [this](wire::NodeId, bool) { broker(1).become(image_); });
  settle();
  EXPECT_TRUE(broker(1).partition->is_leader());
}

TEST_F(HandoverTest, RecordsThatAreNotInMemoryDoNotPassForTheEndOfTheLog) {
  broker(1).become(image_);
  for (int i = 0; i < 5; ++i) broker(1).partition->log()->sweep();
  broker(1).files.evict_all();
  FetchPartition request;
  request.fetch_offset = 1;
  request.max_bytes = 1 << 20;
  request.current_leader_epoch = image_.leader_epoch;
  ReadLimits limits{.max_bytes = 1 << 20, .replica_id = 2, .may_wait = false};
  EXPECT_EQ(broker(1).partition->read(request, limits).error_code, ErrorCode::kOffsetNotAvailable);
}

TEST_F(HandoverTest, WithoutALeaderNoConsumerIsOutOfRangeButLogsCanBeCompared) {
  image_.leader = wire::kNoNode;
  broker(2).fetchers.unfollow(*broker(2).partition);
  broker(2).partition->follow(image_);
  FetchPartition request;
  ReadLimits limits{.only_from_leader = false};
  request.fetch_offset = 5;
  EXPECT_EQ(broker(2).partition->read(request, limits).error_code, ErrorCode::kOffsetNotAvailable);
  request.fetch_offset = INT64_MAX;
  EXPECT_EQ(broker(2).partition->read(request, limits).error_code, ErrorCode::kOffsetOutOfRange);
}

TEST_F(HandoverTest, ProducersWaitMeanwhile) {
  take_over();
  EXPECT_FALSE(append(2, 1).has_value());
  broker(1).become(image_);
  settle();
  ASSERT_TRUE(outcomes_.back()->has_value());
  EXPECT_EQ((*outcomes_.back())->error, ErrorCode::kNone);
  EXPECT_EQ((*outcomes_.back())->base_offset, 3);
}

TEST_F(HandoverTest, ProducersLearnOfAnotherLeader) {
  take_over();
  append(2, 1);
  image_.leader = 1;
  ++image_.leader_epoch;
  broker(2).become(image_);
  ASSERT_TRUE(outcomes_.back()->has_value());
  EXPECT_EQ((*outcomes_.back())->error, ErrorCode::kNotLeaderOrFollower);
}

TEST_F(HandoverTest, GoesOnWithoutAnOldLeaderThatIsSilent) {
  cut_ = {1};
  take_over();
  settle(250);
  EXPECT_TRUE(broker(2).partition->is_leader());
  EXPECT_EQ(broker(2).end(), 1);
}

TEST_F(HandoverTest, WaitsLongerForAnOldLeaderThatHasNotHeardOfIt) {
  take_over();
  settle(4'000);
  EXPECT_FALSE(broker(2).partition->is_leader());
  settle(1'100);
  EXPECT_TRUE(broker(2).partition->is_leader());
}

TEST_F(HandoverTest, AsksAgainAfterAFailureAndAfterAResponseWithoutRoom) {
  // Gives the records of the fixture's partition to another one first.
  class Crowded final : public Transport {
   public:
    void send(Peer, PeerRequest request,
              wire::Callback<void(wire::Result<PeerResponse>)> done) override {
      if (std::exchange(is_being_fenced, false))
        return done(wire::Error{ErrorCode::kNetworkException, {}});
      const auto& asked = std::get<wire::FetchRequest>(request).topics.front();
      wire::FetchResponse response;
      auto& topic = response.responses.emplace_back();
      topic.topic_id = asked.topic_id;
      topic.partitions.emplace_back().partition_index = asked.partitions.front().partition;
      if (++fetches == 1) {
        auto& other = topic.partitions.emplace_back();
        other.partition_index = 99;
        other.records = wire::Bytes::copy(std::string_view("records"));
      }
      done(PeerResponse(std::move(response)));
    }
    bool is_being_fenced = true;
    int fetches = 0;
  } source;
  const ReplicaFetcher::Ports ports{
      .clock = clock_, .timers = timers_, .transport = source, .node_id = 2, .broker_epoch = [] {
        return int64_t{1};
      }};
  const ReplicaFetchOptions options;
  TailFetcher fetcher(ports, options, 1);
  broker(2).partition->prepare_to_lead(image_);
  int fetches_until_done = 0;

  fetcher.add(broker(2).partition, TailReason::kHandOver,
              [&](bool) { fetches_until_done = source.fetches; });
  timers_.run_due();

  EXPECT_EQ(fetches_until_done, 2);
}

TEST_F(HandoverTest, ALeaderThatStopsBeforeItHearsOfItsSuccessorServesItsEnd) {
  broker(1).partition->retire();
  FetchPartition request;
  request.fetch_offset = 1;
  request.current_leader_epoch = image_.leader_epoch;
  request.max_bytes = 1 << 20;
  ReadLimits limits{.max_bytes = 1 << 20, .at_least_one_batch = true, .replica_id = 2};
  EXPECT_FALSE(broker(1).partition->read(request, limits).records->empty());
}

TEST_F(HandoverTest, OnlyALeaderThatHasRespondedIsTheOnlySource) {
  const Partition& partition = *broker(2).partition;
  image_.replicas = {2, 3};
  EXPECT_EQ(hand_over_sources(partition, 2, image_), std::vector{1});
  ++image_.leader_epoch;
  EXPECT_EQ(hand_over_sources(partition, 2, image_), (std::vector{3, 1}))
      << "it has missed an epoch";
  image_.leader = 3;
  broker(2).fetchers.unfollow(partition);
  broker(2).partition->follow(image_);
  image_.leader = 2;
  ++image_.leader_epoch;
  EXPECT_EQ(hand_over_sources(partition, 2, image_), (std::vector{3, 1}))
      << "3 may still be copying from 1";
}

TEST_F(HandoverTest, ASecondElectionCopiesFromTheReplicaThatHasTheMost) {
  brokers_[3] = std::make_unique<Broker>(3, clock_, timers_, static_cast<Transport&>(*this));
  image_.replicas = {3, 2};
  broker(1).fetchers.unfollow(*broker(1).partition);
  broker(1).partition->follow(image_);
  broker(1).partition->retire();
  image_.leader = 3;
  image_.isr = {3, 2};
  ++image_.leader_epoch;
  broker(2).fetchers.unfollow(*broker(2).partition);
  broker(2).partition->follow(image_);
  broker(3).partition->prepare_to_lead(image_);
  broker(3).fetchers.copy_tail(broker(3).partition, {2, 1}, TailReason::kHandOver,
                               [this](wire::NodeId, bool) { broker(3).become(image_); });
  settle();
  EXPECT_TRUE(broker(3).partition->is_leader());
  EXPECT_EQ(broker(3).end(), 3);
}

class EmptiedLogTest : public HandoverTest {
 protected:
  // Broker 2 starts at `start`, and is elected. Broker 1 has committed one of its three records.
  wire::Offset end_after_take_over(wire::Offset start, TailReason reason) {
    broker(1).become(image_);
    broker(2).fetchers.unfollow(*broker(2).partition);
    EXPECT_TRUE(broker(2).partition->log()->truncate_fully_and_start_at(start).ok());
    broker(2).restart();
    take_over(reason);
    settle();
    EXPECT_TRUE(broker(2).partition->is_leader());
    return broker(2).end();
  }
};

TEST_F(EmptiedLogTest, TakesNoRecordsOfAReplicaThatMayHaveDivergedBelowItsStart) {
  EXPECT_EQ(end_after_take_over(2, TailReason::kCrash), 2);
}

TEST_F(EmptiedLogTest, TakesTheRecordsOfAReplicaThatHasCommittedAllBelowItsStart) {
  EXPECT_EQ(end_after_take_over(1, TailReason::kCrash), 3);
}

TEST_F(EmptiedLogTest, TakesTheRecordsOfAnEligibleReplicaWhoseHighWatermarkIsBehind) {
  EXPECT_EQ(end_after_take_over(2, TailReason::kCrashWithEligible), 3);
}

// Broker 1 has the offsets 0 to 2 of the first epoch, and has committed them. Broker 2 has offset 0.
class DeletedRecordsTest : public HandoverTest {
 protected:
  void SetUp() override {
    HandoverTest::SetUp();
    broker(2).fetchers.unfollow(*broker(2).partition);
    image_.leader_epoch += 10;
  }
  storage::Log& log(wire::NodeId id) { return *broker(id).partition->log(); }
  void write(wire::NodeId id, wire::Epoch epoch) {
    ASSERT_TRUE(log(id).append_as_leader(storage::testing::make_batch({}), epoch).ok());
  }
  void delete_before(wire::NodeId id, wire::Offset offset) {
    log(id).note_high_watermark(log(id).log_end_offset());
    ASSERT_TRUE(log(id).increment_log_start_offset(offset).ok());
  }
  void restart(wire::NodeId id) {
    for (int round = 0; round < 2; ++round) {
      broker(id).directories->checkpoint();
      broker(id).disk.run_all();
    }
    broker(id).restart();
  }
  // The log start and end offsets of broker 2 when it leads.
  std::pair<wire::Offset, wire::Offset> take_over_after_crash() {
    restart(1);
    broker(1).partition->follow(image_);
    EXPECT_TRUE(
        broker(1).partition->as_follower()->apply({.high_watermark = broker(1).end()}).ok());
    // Twice, because the first start writes the epochs anew.
    restart(2);
    restart(2);
    take_over(TailReason::kCrash);
    settle();
    EXPECT_TRUE(broker(2).partition->is_leader());
    return {log(2).log_start_offset(), log(2).log_end_offset()};
  }
  using Offsets = std::pair<wire::Offset, wire::Offset>;
  wire::Epoch later(int epochs) { return *log(1).leader_epochs().epoch_of(0) + epochs; }
};

TEST_F(DeletedRecordsTest, ABackupThatEndsBeforeTheOtherLogStartsAgainThere) {
  delete_before(1, 2);
  EXPECT_EQ(take_over_after_crash(), Offsets(2, 3));
}

TEST_F(DeletedRecordsTest, ABackupDoesNotBringBackWhatTheOtherLogHasDeletedWhole) {
  delete_before(1, 3);
  EXPECT_EQ(take_over_after_crash(), Offsets(3, 3));
}

TEST_F(DeletedRecordsTest, AnUncleanLeaderKeepsItsRecordsAlthoughAStaleLogStartsBehindThem) {
  write(2, later(1));
  delete_before(1, 3);
  EXPECT_EQ(take_over_after_crash(), Offsets(0, 2));
}

TEST_F(DeletedRecordsTest, AnEmptiedUncleanLeaderTakesNoRecordsOfAStaleLog) {
  write(2, later(1));
  delete_before(2, 2);
  EXPECT_EQ(take_over_after_crash(), Offsets(2, 2));
}

TEST_F(DeletedRecordsTest, AnEmptiedBackupTakesTheRecordsOfALaterEpoch) {
  write(2, later(1));
  delete_before(2, 2);
  write(1, later(2));
  EXPECT_EQ(take_over_after_crash(), Offsets(2, 4));
}

// Broker 2 ends with a record of a deposed leader. Broker 1 has committed a later epoch.
class SupersededEndTest : public DeletedRecordsTest {
 protected:
  void SetUp() override {
    DeletedRecordsTest::SetUp();
    write(2, later(1));
    write(1, later(2));
  }
};

TEST_F(SupersededEndTest, AfterACrashTheLogTakesTheCommittedRecordsInstead) {
  EXPECT_EQ(take_over_after_crash(), Offsets(0, 4));
  EXPECT_EQ(log(2).leader_epochs().epoch_of(1), later(0));
}

TEST_F(SupersededEndTest, ItKeepsWhatItHasCommittedAsAnUncleanLeader) {
  ASSERT_TRUE(broker(2).partition->as_follower()->apply({.high_watermark = 2}).ok());
  broker(2).partition->prepare_to_lead(image_);
  broker(1).partition->follow(image_);
  ASSERT_TRUE(broker(1).partition->as_follower()->apply({.high_watermark = 4}).ok());
  broker(2).fetchers.copy_tail(broker(2).partition, {1}, TailReason::kCrash,
                               [this](wire::NodeId, bool) { broker(2).become(image_); });
  settle();
  EXPECT_TRUE(broker(2).partition->is_leader());
  EXPECT_EQ(broker(2).end(), 2);
}

TEST_F(SupersededEndTest, InAHandOverTheLogKeepsItsEnd) {
  broker(1).partition->follow(image_);
  ASSERT_TRUE(broker(1).partition->as_follower()->apply({.high_watermark = 4}).ok());
  take_over();
  settle();
  EXPECT_TRUE(broker(2).partition->is_leader());
  EXPECT_EQ(broker(2).end(), 2);
}

TEST_F(HandoverTest, ASuccessorThatIsReplacedAlreadyDoesNotLead) {
  metadata::PartitionImage later = image_;
  later.leader = 3;
  ++later.leader_epoch;
  broker(1).partition->follow(later);
  take_over();
  settle(1'000);
  EXPECT_FALSE(broker(2).partition->is_leader());
}

TEST_F(HandoverTest, TheOldLeaderIsNeededUntilItsSuccessorHasAllRecords) {
  const HandOvers& hand_overs = broker(1).services->hand_overs;
  broker(1).partition->follow(image_);
  EXPECT_TRUE(hand_overs.is_any_open(clock_.monotonic_ms()));
  EXPECT_FALSE(hand_overs.is_any_open(clock_.monotonic_ms() + HandOvers::kSilenceMs));
  take_over();
  settle();
  EXPECT_FALSE(hand_overs.is_any_open(clock_.monotonic_ms()));
}

TEST(HandOvers, OtherPartitionsKeepOneOpenOnlyForALimitedTime) {
  HandOvers hand_overs;
  hand_overs.extend({kTopic, 0}, 0);
  for (wire::TimestampMs now_ms = 0; now_ms <= HandOvers::kOwnSilenceMs; now_ms += 100) {
    hand_overs.extend({kTopic, 1}, now_ms);
    EXPECT_EQ(hand_overs.is_open({kTopic, 0}, now_ms), now_ms < HandOvers::kOwnSilenceMs);
  }
}

TEST_F(HandoverTest, TheOldLeaderServesItsEndToNobodyElse) {
  broker(1).partition->follow(image_);
  broker(1).partition->retire();
  const auto read = [&](wire::NodeId replica, wire::Epoch epoch) {
    FetchPartition request;
    request.fetch_offset = 1;
    request.current_leader_epoch = epoch;
    request.max_bytes = 1 << 20;
    ReadLimits limits{.max_bytes = 1 << 20, .at_least_one_batch = true, .replica_id = replica};
    return broker(1).partition->read(request, limits);
  };
  EXPECT_FALSE(read(2, image_.leader_epoch).records->empty());
  EXPECT_EQ(read(3, image_.leader_epoch).error_code, ErrorCode::kNotLeaderOrFollower);
  EXPECT_EQ(read(2, image_.leader_epoch - 1).error_code, ErrorCode::kNotLeaderOrFollower);
  EXPECT_EQ(read(wire::kNoNode, image_.leader_epoch).error_code, ErrorCode::kNotLeaderOrFollower);
}

}  // namespace
}  // namespace cluster::replica
