// A suspect replica serves no client, and keeps its files until it has copied from a whole one.
#include <algorithm>

#include <fmt/core.h>

#include "cluster/metadata/offline_directory.h"
#include "cluster/replica/follower/follower.h"
#include "tests/unit/cluster/replica/repair/repair_fixture.h"

namespace cluster::replica {
namespace {

using ::testing::HasSubstr;
using wire::ErrorCode;

class SuspectReplicaTest : public RepairTest {
 protected:
  // Broker 2 has kept its segments from offset 3 on, has copied two batches, and is cut off.
  void interrupt_copy() {
    broker(1).gives_single_batches = true;
    mark(2, Cause::kDamagedBatch, 4);
    ASSERT_TRUE(run_until([this] { return log(2).log_end_offset() == 5; }));
    cut_ = {2};
  }
  void fill_disk(wire::NodeId id) { disk(id).set_space({.total_bytes = 1 << 30, .free_bytes = 0}); }
};

TEST_F(SuspectReplicaTest, EveryCauseHasTheSameCureOnLeadersAndFollowers) {
  for (const Cause cause : {Cause::kLostEnd, Cause::kLostSegment, Cause::kDamagedBatch,
                            Cause::kWrongState, Cause::kLateStart}) {
    for (const wire::NodeId id : {image().leader, 3}) {
      mark(id, cause, cause == Cause::kLostEnd ? log(id).log_end_offset() : 4);
      ASSERT_TRUE(heals()) << storage::describe(cause);
      EXPECT_NE(image().leader, id);
      EXPECT_EQ(produce(), ErrorCode::kNone);
      EXPECT_TRUE(files(id, ".damaged").empty());
    }
  }
  EXPECT_EQ(counts(3).suspect_replicas, 5U);
  EXPECT_EQ(counts(3).copied_replicas, 5U);
}

TEST_F(SuspectReplicaTest, EachLostSegmentIsCopiedAgain) {
  for (const wire::Offset base : {9, 6, 3, 0}) {
    stop({2});
    remove(2, segment(base));
    start({2});
    ASSERT_TRUE(heals()) << base;
    EXPECT_EQ(counts(2).copied_replicas, 1U) << base;
  }
}

TEST_F(SuspectReplicaTest, ItIsOfflineAndChangesNothingUntilALeaderResponds) {
  const Files before = files(2, ".log");
  cut_ = {2};
  mark(2, Cause::kWrongState, 4);
  run();
  EXPECT_EQ(image().isr, (Brokers{1, 3}));
  EXPECT_EQ(image().directory(2), kSuspectDirectory);
  run_for_minutes();
  EXPECT_EQ(partition(2).state(), ReplicaState::kSuspect);
  EXPECT_EQ(fetch(2, 0).error_code, ErrorCode::kNotLeaderOrFollower);
  EXPECT_EQ(broker(2).replicas.reports().size(), 1U);
  EXPECT_EQ(files(2, ".log"), before);
  EXPECT_THAT(logged(), HasSubstr("tweets-0 is suspect from offset 4"));
}

TEST_F(SuspectReplicaTest, ItNeitherLeadsNorCopiesUntilTheControllerKnows) {
  drops_assignments_ = true;
  mark(2, Cause::kWrongState, 4);
  run();
  EXPECT_FALSE(log(2).suspect_mark()->is_copying);
  stop({1});
  ASSERT_EQ(image().leader, 2);
  EXPECT_TRUE(stays_stopped());
  EXPECT_EQ(produce(), ErrorCode::kNotLeaderOrFollower);
  drops_assignments_ = false;
  EXPECT_TRUE(heals());
}

TEST_F(SuspectReplicaTest, AStartingBrokerKeepsItsEpochAndStaysFencedUntilTheControllerKnows) {
  const int64_t epoch = broker(1).epoch;
  stop({3, 2, 1});
  remove(1, segment(3));
  drops_assignments_ = true;
  start({1});
  run_for_minutes();
  EXPECT_EQ(broker(1).directories->previous_broker_epoch(), epoch);
  EXPECT_FALSE(broker(1).is_ready);
  drops_assignments_ = false;
  ASSERT_TRUE(run_until([this] { return broker(1).is_ready; }));
  EXPECT_EQ(image().elr, Brokers{2});
}

TEST_F(SuspectReplicaTest, AnEligibleFollowerLeavesTheEligibleReplicas) {
  stop({3, 2});
  ASSERT_EQ(image().elr, Brokers{2});
  remove(2, segment(0));
  cut_ = {2};
  start({2});
  EXPECT_TRUE(image().elr.empty());
  cut_.clear();
  EXPECT_TRUE(heals());
}

TEST_F(SuspectReplicaTest, ACopyKeepsTheOldSegmentsAndGoesOnAfterACrash) {
  interrupt_copy();
  kill({2});
  start({2});
  EXPECT_EQ(files(2, ".kept").size(), 3U);
  EXPECT_EQ(stored({2}).size(), committed_.size());
  EXPECT_EQ(log(2).log_end_offset(), 5);
  EXPECT_EQ(partition(2).state(), ReplicaState::kSuspect);
  cut_.clear();
  EXPECT_TRUE(heals());
}

// The last batch begins an epoch, so the restarted broker compares it with the leader's.
TEST_F(SuspectReplicaTest, ACopyOfAnIdlePartitionEndsAfterACrashAtItsLastBatch) {
  stop({1});
  ASSERT_EQ(produce(), ErrorCode::kNone);
  mark(3, Cause::kDamagedBatch, 4);
  ASSERT_TRUE(run_until([this] { return log(3).log_end_offset() < kEnd; }));
  ASSERT_TRUE(run_until([this] { return log(3).log_end_offset() > kEnd; }));
  kill({3});
  launch(3);
  ASSERT_TRUE(log(3).suspect_mark().has_value());
  ASSERT_TRUE(log(3).checks().unconfirmed().has_value());
  EXPECT_TRUE(heals());
}

TEST_F(SuspectReplicaTest, ACopyGoesOnFromTheNextLeader) {
  interrupt_copy();
  kill({1});
  cut_.clear();
  EXPECT_TRUE(heals());
  EXPECT_EQ(image().leader, 3);
}

// Neither a leader nor a controller of Apache Kafka looks at the directory of a follower that joins.
TEST_F(SuspectReplicaTest, ACopyGoesOnIfTheReplicaIsTakenIntoTheIsr) {
  interrupt_copy();
  wire::PartitionChangeRecord change;
  change.topic_id = partition(2).topic_id();
  change.partition_id = 0;
  change.isr = Brokers{1, 3, 2};
  const std::vector records{metadata::encode_record({change, 0})};
  ASSERT_TRUE(cluster_.log.append(cluster_.log.leader().epoch, records).ok());
  ASSERT_TRUE(image().is_in_sync(2));
  cut_.clear();
  EXPECT_EQ(produce(), ErrorCode::kNone);
  run();
  EXPECT_FALSE(log(2).suspect_mark().has_value());
}

TEST_F(SuspectReplicaTest, ALateStartDoesNotBlameTheDisk) {
  mark(2, Cause::kLateStart, 0);
  run();
  EXPECT_THAT(logged(), HasSubstr("compare their clocks and retention settings"));
  EXPECT_THAT(logged(), ::testing::Not(HasSubstr("Check the disk")));
}

TEST_F(SuspectReplicaTest, HalfACopyDoesNotLead) {
  interrupt_copy();
  kill({1, 3});
  elect_uncleanly();
  EXPECT_TRUE(stays_stopped());
  EXPECT_EQ(stored({2}).size(), committed_.size());
}

TEST_F(SuspectReplicaTest, NewDamageBeginsTheCopyAgain) {
  interrupt_copy();
  damage(2, 1);
  mark(2, Cause::kDamagedBatch, 1);
  cut_.clear();
  EXPECT_TRUE(heals());
  EXPECT_EQ(counts(2).overwritten_batches, 0U);
}

// A fetch session has no response for an idle partition, so nothing else would make the follower ask again.
TEST_F(SuspectReplicaTest, NewDamageInACopyThatHasCaughtUpNeedsNoNewRecord) {
  mark(2, Cause::kDamagedBatch, 4);
  ASSERT_TRUE(run_until([this] { return log(2).log_end_offset() < kEnd; }));
  ASSERT_TRUE(run_until([this] { return log(2).log_end_offset() == kEnd; }));
  ASSERT_TRUE(log(2).suspect_mark().has_value());
  mark(2, Cause::kDamagedBatch, 1);
  run(40);
  EXPECT_FALSE(partition(2).is_following());
  EXPECT_TRUE(heals());
}

TEST_F(SuspectReplicaTest, ADiskThatDamagesEachCopyGetsLongerAndLongerPauses) {
  const auto copy_ms = [this] {
    const wire::TimestampMs begin_ms = cluster_.clock.monotonic_ms();
    mark(2, Cause::kDamagedBatch, 4);
    EXPECT_TRUE(run_until([this] { return !log(2).suspect_mark(); }));
    return cluster_.clock.monotonic_ms() - begin_ms;
  };
  for (const wire::DurationMs pause_ms : {0, 1'000, 2'000, 4'000, 8'000, 10'000, 10'000}) {
    EXPECT_THAT(copy_ms(),
                ::testing::AllOf(::testing::Ge(pause_ms), ::testing::Lt(pause_ms + 900)));
    EXPECT_EQ(produce(), ErrorCode::kNone);
  }
  EXPECT_THAT(logged(), HasSubstr("tweets-0 needs another copy, and waits 1 s for it"));
  EXPECT_TRUE(heals());
}

TEST_F(SuspectReplicaTest, EachFurtherCopyNeedsRoomOfItsOwn) {
  interrupt_copy();
  fill_disk(2);
  mark(2, Cause::kDamagedBatch, 1);
  cut_.clear();
  run(5'000);
  EXPECT_GT(report(2).lacking_bytes, 0);
  disk(2).set_space({.total_bytes = 1 << 30, .free_bytes = 1 << 29});
  EXPECT_TRUE(heals());
}

TEST_F(SuspectReplicaTest, DamageThatIsFoundDuringAHandOverKeepsItFromLeading) {
  stop({1});
  start({1});
  ASSERT_TRUE(heals());
  wire::ElectLeadersRequest preferred;
  preferred.topic_partitions.emplace().push_back({"tweets", {0}});
  cluster_.call(&controller::Controller::elect_leaders, preferred);
  ASSERT_TRUE(run_until([this] { return partition(1).state() == ReplicaState::kTakingOver; }));
  // The hand-over ends before the turn in which the broker would act on the mark.
  log(1).mark_suspect(Cause::kDamagedBatch, 4);
  ASSERT_TRUE(run_until([this] { return partition(1).state() != ReplicaState::kTakingOver; }));
  ASSERT_FALSE(partition(1).is_leader());
  EXPECT_TRUE(heals());
  EXPECT_NE(image().leader, 1);
}

TEST_F(SuspectReplicaTest, APowerCutAtAnyStepOfTheCopyLosesNothing) {
  for (wire::DurationMs after_ms = 20; after_ms < 600; after_ms += 20) {
    mark(2, Cause::kDamagedBatch, 4);
    run(after_ms);
    cut_power();
    ASSERT_EQ(stored({2}).size(), committed_.size()) << after_ms;
    start({2, 1, 3});
    ASSERT_TRUE(heals()) << after_ms;
  }
}

TEST_F(SuspectReplicaTest, TheCopyStartsWhereTheLeaderDoes) {
  cut_ = {2};
  mark(2, Cause::kWrongState, 1);
  ASSERT_TRUE(log(1).increment_log_start_offset(7).ok());
  give_up(0, 7);
  cut_.clear();
  EXPECT_TRUE(heals());
  EXPECT_EQ(log(2).log_start_offset(), 7);
}

TEST_F(SuspectReplicaTest, ALeaderWithoutRecordsIsCopiedToo) {
  stop({2});
  remove(2, segment(3));
  ASSERT_TRUE(log(1).increment_log_start_offset(kEnd).ok());
  give_up(0, kEnd);
  start({2});
  EXPECT_TRUE(heals());
}

// A throttled follower gets such responses.
TEST_F(SuspectReplicaTest, AResponseWithoutRecordsDoesNotEndTheCopy) {
  interrupt_copy();
  ASSERT_TRUE(partition(2).as_follower()->receive({}).ok());
  run();
  EXPECT_EQ(partition(2).state(), ReplicaState::kSuspect);
}

TEST_F(SuspectReplicaTest, WithoutRoomForBothCopiesItWaitsAndNamesTheWayOut) {
  const Files before = files(2, ".log");
  fill_disk(2);
  mark(2, Cause::kDamagedBatch, 4);
  run_for_minutes();
  EXPECT_EQ(files(2, ".log"), before);
  EXPECT_EQ(report(2).lacking_bytes, log(2).bytes_to_copy());
  EXPECT_THAT(logged(), HasSubstr(fmt::format("Free {} bytes in /data", report(2).lacking_bytes)));
  EXPECT_EQ(produce(), ErrorCode::kNone);
  disk(2).set_space({.total_bytes = 1 << 30, .free_bytes = 1 << 29});
  EXPECT_TRUE(heals());
}

TEST_F(SuspectReplicaTest, WithoutRoomItDeletesWhatItsLeaderHasDeleted) {
  fill_disk(2);
  mark(2, Cause::kDamagedBatch, 1);
  run();
  const int64_t lacking_bytes = report(2).lacking_bytes;
  ASSERT_TRUE(log(1).increment_log_start_offset(6).ok());
  run(5'000);
  EXPECT_EQ(files(2, ".log").size(), 2U);
  EXPECT_EQ(report(2).lacking_bytes, lacking_bytes / 2);
  EXPECT_FALSE(image().is_in_sync(2));
  ASSERT_TRUE(log(1).increment_log_start_offset(kEnd).ok());
  give_up(0, kEnd);
  EXPECT_TRUE(heals());
  EXPECT_EQ(produce(), ErrorCode::kNone);
}

TEST_F(SuspectReplicaTest, AnInterruptedCopyWithoutRoomFollowsRetentionToo) {
  interrupt_copy();
  kill({2});
  fill_disk(2);
  cut_.clear();
  start({2});
  ASSERT_GT(report(2).lacking_bytes, 0);
  ASSERT_TRUE(log(1).increment_log_start_offset(kEnd).ok());
  give_up(0, kEnd);
  EXPECT_TRUE(heals());
}

TEST_F(SuspectReplicaTest, WithoutRoomItAsksItsLeaderOnlyOnceASecond) {
  fill_disk(2);
  mark(2, Cause::kDamagedBatch, 1);
  run();
  int fetches = 0;
  fetch_error_ = [&fetches](wire::NodeId, const wire::FetchRequest& request) {
    fetches += request.replica_state.replica_id == 2 ? 1 : 0;
    return ErrorCode::kNone;
  };
  run(10'000);
  EXPECT_THAT(fetches, ::testing::AllOf(::testing::Gt(5), ::testing::Le(10)));
}

TEST_F(SuspectReplicaTest, TheReplicasOfADiskShareItsRoomAndOneRequestForIt) {
  cut_ = {2};
  const wire::Bytes batch = fetch(1, 0).records.value();
  disk(2).set_space({.total_bytes = 1, .free_bytes = 2 * static_cast<int64_t>(batch.size())});
  for (const char* topic : {"a", "b", "c", "d", "e"}) {
    cluster_.create_on(topic, {1, 2});
    const auto replica = broker(2).replicas.find(topic, 0);
    ASSERT_TRUE(replica->as_follower()->apply({.records = batch}).ok());
    replica->log()->mark_suspect(Cause::kWrongState, 0);
    broker(2).replicas.on_suspect(*replica);
  }
  run();
  EXPECT_EQ(std::ranges::count(broker(2).replicas.reports(), 0, &ReplicaReport::lacking_bytes), 2);
  broker(2).timers.advance(100);
  ASSERT_FALSE(broker(2).disk.idle());
  broker(2).disk.run_one();
  EXPECT_TRUE(broker(2).disk.idle());
}

TEST_F(SuspectReplicaTest, ALostEndNeedsNoRoomForASecondCopy) {
  stop({2});
  cut_segment(2, 10);
  fill_disk(2);
  start({2});
  EXPECT_TRUE(heals());
}

TEST_F(SuspectReplicaTest, NoLossIsAcceptedWhileAnotherBrokerLeads) {
  interrupt_copy();
  const wire::Status status = accept(2);
  ASSERT_FALSE(status.ok());
  EXPECT_EQ(status.error().code, ErrorCode::kInvalidRequest);
  EXPECT_EQ(partition(2).state(), ReplicaState::kSuspect);
  EXPECT_TRUE(accept(3).ok());
  EXPECT_EQ(counts(3).accepted_losses, 0U) << "a whole replica has nothing to accept";
}

TEST_F(SuspectReplicaTest, ItsTopicCanBeDeletedDuringTheCopy) {
  interrupt_copy();
  wire::DeleteTopicsRequest request;
  request.timeout_ms = 1'000;
  request.topics.emplace_back().name = "tweets";
  cluster_.call(&controller::Controller::delete_topics, request);
  run();
  EXPECT_EQ(broker(2).partition(), nullptr);
  EXPECT_FALSE(disk(2).exists("/data/tweets-0"));
}

}  // namespace
}  // namespace cluster::replica
