// Without a whole eligible replica a protected partition stops, and keeps all files for the operator.
#include "storage/directory/checkpoints.h"
#include "tests/unit/cluster/replica/repair/repair_fixture.h"
#include "wire/records/message_set_builder.h"

namespace cluster::replica {
namespace {

using ::testing::HasSubstr;
using wire::ErrorCode;

// Broker 3 lacks the last record.  Brokers 1 and 2 are eligible, and 1 has led last.  All are stopped.
class StoppedPartitionTest : public RepairTest {
 protected:
  void SetUp() override {
    RepairTest::SetUp();
    stop({3});
    ASSERT_EQ(produce(), ErrorCode::kNone);
    run();
    stop({2, 1});
  }
  void start_all_without_segments(const std::map<wire::NodeId, wire::Offset>& lost) {
    for (const auto& [id, base] : lost) remove(id, segment(base));
    const auto before = stored();
    start({1, 2, 3});
    EXPECT_TRUE(stays_stopped());
    EXPECT_FALSE(image().has_leader());
    EXPECT_EQ(stored(), before);
  }
  void expect_to_wait_for_broker_2() {
    start({1, 3});
    EXPECT_TRUE(stays_stopped());
    stop({1});
    start({1});
    EXPECT_TRUE(stays_stopped());
    start({2});
    EXPECT_TRUE(heals());
  }
  void replace(const std::string& file, const wire::Bytes& bytes) {
    ASSERT_TRUE(storage::replace_file(disk(1), file, bytes).ok());
  }
};

TEST_F(StoppedPartitionTest, ALeaderWithoutItsEndWaitsForTheWholeReplica) {
  cut_segment(1, 10);
  expect_to_wait_for_broker_2();
}

TEST_F(StoppedPartitionTest, ALeaderWithoutItsFirstSegmentWaits) {
  remove(1, segment(0));
  expect_to_wait_for_broker_2();
}

TEST_F(StoppedPartitionTest, ALeaderWithoutItsTopicIdWaits) {
  replace(path("partition.metadata"), {});
  expect_to_wait_for_broker_2();
}

TEST_F(StoppedPartitionTest, ALeaderWithADamagedTopicIdWaits) {
  wire::Uuid id = cluster_.image().topic("tweets")->id;
  id.least_significant ^= 1;
  replace(path("partition.metadata"), wire::Bytes::copy(storage::to_partition_metadata_text(id)));
  expect_to_wait_for_broker_2();
}

TEST_F(StoppedPartitionTest, ALeaderWithAnOldMessageFormatWaitsAndKeepsItsRecords) {
  wire::MessageSetBuilder builder(wire::MessageSetOptions{});
  builder.append(0, wire::kNoTimestamp, "key", "value");
  replace(segment(0), builder.build());
  for (const wire::Offset base : {3, 6, 9}) remove(1, segment(base));
  remove(1, path("leader-epoch-checkpoint"));
  start({1});
  EXPECT_TRUE(stays_stopped());
  EXPECT_EQ(files(1, ".log").size(), 1U);
  start({2});
  EXPECT_TRUE(run_until([this] { return image().is_in_sync(1); }));
  EXPECT_EQ(log(1).log_end_offset(), kEnd + 1);
}

TEST_F(StoppedPartitionTest, OneWholeEligibleReplicaCuresTwoSuspectOnes) {
  remove(1, segment(3));
  remove(3, segment(6));
  expect_to_wait_for_broker_2();
}

TEST_F(StoppedPartitionTest, DifferentLostSegmentsAreNotMerged) {
  start_all_without_segments({{1, 6}, {2, 0}, {3, 3}});
  EXPECT_THAT(logged(), HasSubstr("tweets-0 is stopped"));
  elect_uncleanly();
  cut_power();
  start({1, 2, 3});
  EXPECT_TRUE(stays_stopped());
  EXPECT_EQ(stored().size(), committed_.size());
}

TEST_F(StoppedPartitionTest, ASegmentThatAllHaveLostIsSkippedOnlyWhenTheLossIsAccepted) {
  start_all_without_segments({{1, 3}, {2, 3}, {3, 3}});
  ASSERT_TRUE(accept(1).ok());
  give_up(3, 6);
  EXPECT_TRUE(heals());
  EXPECT_EQ(counts(1).accepted_losses, 1U);
  cut_power();
  start({1, 2, 3});
  EXPECT_TRUE(heals()) << "a start must not find the loss again";
  for (const wire::NodeId id : {1, 2, 3}) EXPECT_EQ(counts(id).suspect_replicas, 0U);
}

TEST_F(StoppedPartitionTest, OldestSegmentsThatAllHaveLostCauseNoCopy) {
  disk(3).set_space({.total_bytes = 1 << 30, .free_bytes = 0});
  start_all_without_segments({{1, 0}, {2, 0}, {3, 0}});
  ASSERT_TRUE(accept(1).ok());
  give_up(0, 3);
  EXPECT_TRUE(heals());
  for (const wire::NodeId id : {1, 2, 3}) EXPECT_TRUE(files(id, ".damaged").empty()) << id;
}

TEST_F(StoppedPartitionTest, ReplicasWithoutAnyRecordGoOnWhenTheLossIsAccepted) {
  for (const wire::NodeId id : {1, 2, 3}) {
    for (const wire::Offset base : {0, 3, 6, 9}) remove(id, segment(base));
  }
  start_all_without_segments({});
  ASSERT_TRUE(accept(1).ok());
  committed_.clear();
  ASSERT_TRUE(heals());
  EXPECT_EQ(produce(), ErrorCode::kNone);
}

TEST_F(StoppedPartitionTest, TheOthersKeepTheSegmentsThatTheAcceptedReplicaLacks) {
  start_all_without_segments({{1, 0}, {2, 6}, {3, 3}});
  ASSERT_TRUE(accept(2).ok());
  EXPECT_FALSE(image().has_leader()) << "broker 1 has led last";
  elect_uncleanly();
  ASSERT_TRUE(run_until([this] { return image().isr.size() == 3; }));
  EXPECT_EQ(stored({1}).size(), committed_.size());
  give_up(6, 9);
  EXPECT_TRUE(heals());
}

TEST_F(StoppedPartitionTest, TheOthersAlsoKeepTheRecordsAfterTheAcceptedReplicasEnd) {
  cut_segment(1, 10);
  cut_segment(2, kEnd);
  cut_segment(3, 11);
  start_all_without_segments({});
  const Files before = files(2, "9.log");
  ASSERT_EQ(before.size(), 1U);
  // Otherwise broker 1 might copy their records before it leads.
  stop({2, 3});
  ASSERT_TRUE(accept(1).ok());
  start({2, 3});
  give_up(10, kEnd + 1);
  EXPECT_TRUE(heals());
  EXPECT_THAT(files(2, ".damaged"),
              ::testing::Contains(::testing::Pair(::testing::_, before.begin()->second)));
}

TEST_F(StoppedPartitionTest, AWholeReplicaThatLagsLeadsOnlyByAnUncleanElection) {
  start_all_without_segments({{1, 6}, {2, 0}});
  elect_uncleanly();
  EXPECT_EQ(image().leader, 3);
  ASSERT_TRUE(run_until([this] { return image().isr.size() == 3; }));
  EXPECT_TRUE(stored().contains(kEnd));
  give_up(kEnd, kEnd + 1);
  EXPECT_TRUE(heals());
}

TEST_F(StoppedPartitionTest, AnAcceptedLastLeaderTakesNoRecordsFromAnEligibleReplica) {
  cut_segment(1, 10);
  start({1});
  ASSERT_TRUE(accept(1).ok());
  EXPECT_TRUE(stays_stopped());
  start({2});
  EXPECT_TRUE(heals());
}

TEST_F(StoppedPartitionTest, EnablingUncleanElectionsEndsTheStop) {
  start_all_without_segments({{1, 3}, {2, 3}, {3, 3}});
  allow_unclean_elections();
  give_up(3, 6);
  give_up(kEnd, kEnd + 1);
  EXPECT_TRUE(heals());
}

// Broker 1 has led up to offset 14, and has some uncommitted records after it.  Broker 2 then loses the offsets 12
// to 17, and the file that says where its epoch began.
class DeposedLeaderTest : public RepairTest, public ::testing::WithParamInterface<int> {
 protected:
  void SetUp() override {
    RepairTest::SetUp();
    ASSERT_TRUE(log(2).roll().ok());
    for (int i = 0; i < 2; ++i) produce();
    cut_ = {1};
    for (int i = 0; i < GetParam(); ++i) produce(/*acks=*/1);
    stop({1});
    cut_.clear();
    for (int i = 0; i < 4; ++i) produce();
    ASSERT_TRUE(log(2).roll().ok());
    for (int i = 0; i < 4; ++i) produce();
    stop({3, 2});
    ASSERT_EQ(committed_.size(), 22U);
    remove(2, path("leader-epoch-checkpoint"));
  }
  void expect_to_wait_for_broker_3() {
    start({1, 2});
    EXPECT_TRUE(stays_stopped());
    start({3});
    EXPECT_TRUE(heals());
    for (const wire::NodeId id : {1, 2})
      EXPECT_EQ(log(id).leader_epochs().epoch_of(14), log(3).leader_epochs().epoch_of(14));
  }
};

TEST_P(DeposedLeaderTest, ItsUncommittedRecordsDoNotFillTheGap) {
  remove(2, segment(12));
  expect_to_wait_for_broker_3();
}

TEST_P(DeposedLeaderTest, NorAGapAtTheStartOfTheLog) {
  for (const wire::Offset base : {0, 3, 6, 9, 12}) remove(2, segment(base));
  expect_to_wait_for_broker_3();
}

TEST_P(DeposedLeaderTest, NorAZeroedSegment) {
  const std::string zeros(storage::read_file(disk(2), segment(12))->size(), '\0');
  ASSERT_TRUE(storage::replace_file(disk(2), segment(12), wire::Bytes::copy(zeros)).ok());
  expect_to_wait_for_broker_3();
}

TEST_P(DeposedLeaderTest, ItDoesNotLeadAsTheOnlyWholeReplica) {
  remove(2, segment(12));
  remove(3, segment(0));
  start({1, 2, 3});
  EXPECT_TRUE(stays_stopped());
  EXPECT_EQ(stored().size(), committed_.size());
}

// It only lags, or ends in the gap, at its end, or after it.
INSTANTIATE_TEST_SUITE_P(Uncommitted, DeposedLeaderTest, ::testing::Values(0, 3, 4, 6));

}  // namespace
}  // namespace cluster::replica
