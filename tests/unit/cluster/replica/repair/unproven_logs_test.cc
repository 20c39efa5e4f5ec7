// After a crash, damage to the end of a log looks like a torn write.  So an elected broker first asks a second replica.
#include <fmt/core.h>

#include "cluster/metadata/snapshot.h"
#include "cluster/replica/follower/follower.h"
#include "tests/unit/cluster/replica/repair/repair_fixture.h"
#include "tests/unit/storage/log_fixture.h"
#include "wire/records/record_batch_builder.h"

namespace cluster::replica {
namespace {

using wire::ErrorCode;

class UnprovenLogsTest : public RepairTest {
 protected:
  // No checkpoint has these records yet.
  void produce_tail() {
    run(1'000 - cluster_.clock.monotonic_ms() % 1'000);
    for (int i = 0; i < 3; ++i) ASSERT_EQ(produce(), ErrorCode::kNone);
  }
  void start_first_without_tail() {
    cut_segment(1, committed_.rbegin()->first - 2);
    start({1});
    ASSERT_EQ(image().leader, 1);
    ASSERT_EQ(partition(1).state(), ReplicaState::kTakingOver);
  }
  void lose_tail_in_power_cut() {
    produce_tail();
    cut_power();
    start_first_without_tail();
  }
  // Broker 3 lacks the tail, and is not eligible.
  void lose_tail_that_broker_2_has() {
    stop({3});
    produce_tail();
    kill({2, 1});
    start_first_without_tail();
  }
  // Only broker 3 has the record at kEnd.  Broker 1 leads next.
  void depose_broker_3() {
    stop({1, 2});
    start({1, 2});
    ASSERT_TRUE(heals());
    ASSERT_EQ(image().leader, 3);
    cut_ = {3};
    produce(/*acks=*/1);
    stop({3});
    cut_.clear();
  }
  void reload_metadata_from_snapshot() {
    const metadata::ImagePtr before = cluster_.loader.latest();
    std::vector<wire::Bytes> records;
    for (const metadata::MetadataRecord& record : metadata::image_records(*before))
      records.push_back(metadata::encode_record(record));
    cluster_.loader.on_snapshot({before->provenance().last_offset + 1, before->provenance().epoch},
                                0, records);
    EXPECT_TRUE(cluster_.image().topics() == before->topics());
  }
};

TEST_F(UnprovenLogsTest, TheFirstBrokerBackWaitsAndSaysForWhom) {
  lose_tail_in_power_cut();
  EXPECT_TRUE(stays_stopped());
  EXPECT_EQ(report(1).awaited, (Brokers{2, 3}));
  EXPECT_THAT(logged(), ::testing::HasSubstr("the brokers [2, 3] may have records"));
  EXPECT_EQ(produce(/*acks=*/1), ErrorCode::kNotLeaderOrFollower);
  EXPECT_EQ(fetch(1, kEnd + 2).error_code, ErrorCode::kOffsetNotAvailable)
      << "OFFSET_OUT_OF_RANGE would reset the consumer";
}

TEST_F(UnprovenLogsTest, TwoOfThreeBrokersServeAllRecords) {
  lose_tail_in_power_cut();
  start({3});
  EXPECT_TRUE(heals());
  EXPECT_EQ(produce(), ErrorCode::kNone);
}

TEST_F(UnprovenLogsTest, AReplicaThatHasLostItsEligibilityInTheSameCrashEndsTheWait) {
  lose_tail_in_power_cut();
  torn_ = {3};
  start({3});
  EXPECT_TRUE(heals());
}

TEST_F(UnprovenLogsTest, AThirdReplicaThatRunsButIsSilentIsAwaitedOnlyForTheLagLimit) {
  lose_tail_in_power_cut();
  torn_ = {2};
  cut_ = {3};
  start({3, 2});
  run(1'000);
  EXPECT_EQ(report(1).awaited, Brokers{3});
  run(35'000);
  EXPECT_TRUE(partition(1).is_leader());
  cut_.clear();
  EXPECT_TRUE(heals());
}

TEST_F(UnprovenLogsTest, WithAMinimumOfThreeTwoDamagedReplicasWaitForTheThird) {
  set_min_insync_replicas(3);
  for (const std::set<wire::NodeId>& torn : {std::set<wire::NodeId>{}, {2}}) {
    lose_tail_in_power_cut();
    cut_segment(2, committed_.rbegin()->first - 2);
    torn_ = torn;
    start({2});
    ASSERT_TRUE(stays_stopped());
    cut_ = {3};
    start({3});
    ASSERT_TRUE(stays_stopped());
    cut_.clear();
    ASSERT_TRUE(heals());
  }
}

TEST_F(UnprovenLogsTest, WithoutEligibleLeaderReplicasNoTimeoutTrustsAStaleReplica) {
  wire::UpdateFeaturesRequest request;
  auto& downgrade = request.feature_updates.emplace_back();
  downgrade.feature = "eligible.leader.replicas.version";
  downgrade.upgrade_type = 2;
  cluster_.call(&controller::Controller::update_features, request);
  ASSERT_FALSE(cluster_.image().features().elr_enabled());
  stop({3});
  produce_tail();
  kill({2, 1});
  cut_ = {2};
  start({2, 3});
  reload_metadata_from_snapshot();
  start_first_without_tail();
  EXPECT_TRUE(stays_stopped());
  cut_.clear();
  EXPECT_TRUE(heals());
}

TEST_F(UnprovenLogsTest, TheLastLeaderAlsoWaitsIfNoReplicaIsEligible) {
  stop({3});
  produce_tail();
  kill({2, 1});
  torn_ = {1, 2, 3};
  start({2, 3});
  kill({2});
  start_first_without_tail();
  EXPECT_TRUE(stays_stopped());
  start({2});
  EXPECT_TRUE(heals());
}

TEST_F(UnprovenLogsTest, ItStillWaitsAfterACleanRestart) {
  lose_tail_in_power_cut();
  stop({1});
  start({1});
  EXPECT_TRUE(stays_stopped());
}

TEST_F(UnprovenLogsTest, ABrokerThatHasBeenInSyncSinceItsCrashDoesNotWait) {
  kill({2});
  start({2});
  ASSERT_TRUE(heals());
  stop({3, 1, 2});
  start({2});
  EXPECT_TRUE(partition(2).is_leader());
}

TEST_F(UnprovenLogsTest, AStaleReplicaDoesNotEndTheWait) {
  lose_tail_that_broker_2_has();
  start({3});
  EXPECT_TRUE(stays_stopped());
  EXPECT_EQ(report(1).awaited, Brokers{2});
  start({2});
  EXPECT_TRUE(heals());
}

TEST_F(UnprovenLogsTest, ADeposedLeaderDoesNotComeBeforeAnEligibleReplica) {
  depose_broker_3();
  produce_tail();
  kill({2, 1});
  start_first_without_tail();
  start({3});
  EXPECT_TRUE(stays_stopped());
  start({2});
  EXPECT_TRUE(heals());
}

TEST_F(UnprovenLogsTest, ADeposedLeaderAlsoComesLastIfNoReplicaIsEligible) {
  depose_broker_3();
  produce_tail();
  kill({2, 1});
  torn_ = {1, 2};
  cut_ = {2};
  start({2, 3});
  start_first_without_tail();
  reload_metadata_from_snapshot();
  EXPECT_TRUE(stays_stopped());
  cut_.clear();
  EXPECT_TRUE(heals());
}

TEST_F(UnprovenLogsTest, AfterAMetadataSnapshotADeposedLeaderStillComesLast) {
  depose_broker_3();
  produce_tail();
  kill({2, 1});
  torn_ = cut_ = {2};
  start({2, 3});
  reload_metadata_from_snapshot();
  start_first_without_tail();
  cut_.clear();
  EXPECT_TRUE(heals());
}

TEST_F(UnprovenLogsTest, AfterAMetadataSnapshotTwoOfThreeBrokersStillServe) {
  kill({3, 2, 1});
  torn_ = {2};
  start({2});
  reload_metadata_from_snapshot();
  start({1});
  EXPECT_TRUE(heals());
}

TEST_F(UnprovenLogsTest, AReplicaOnANewDiskDoesNotEndTheWait) {
  lose_tail_in_power_cut();
  ASSERT_TRUE(storage::remove_tree(disk(2), "/data").ok());
  start({2});
  EXPECT_TRUE(stays_stopped());
  start({3});
  EXPECT_TRUE(heals());
}

TEST_F(UnprovenLogsTest, ASuspectReplicaDoesNotEndTheWait) {
  lose_tail_in_power_cut();
  cut_segment(2, 10);
  start({2});
  EXPECT_TRUE(stays_stopped());
  start({3});
  EXPECT_TRUE(heals());
}

TEST_F(UnprovenLogsTest, NorDoesOneThatRespondsBeforeTheControllerKnowsOfItsMark) {
  lose_tail_in_power_cut();
  cut_segment(2, 10);
  drops_assignments_ = true;
  start({2});
  EXPECT_TRUE(stays_stopped());
  drops_assignments_ = false;
  EXPECT_TRUE(stays_stopped());
}

TEST_F(UnprovenLogsTest, WithoutAnotherEligibleReplicaAllOthersAreAsked) {
  produce_tail();
  kill({3, 2, 1});
  start_first_without_tail();
  cut_segment(2, 10);
  start({2});
  EXPECT_TRUE(stays_stopped());
  EXPECT_EQ(report(1).awaited, Brokers{3});
  start({3});
  EXPECT_TRUE(heals());
}

TEST_F(UnprovenLogsTest, AReplicaThatIsNotEligibleCorrectsTheEpochOfTheLastBatch) {
  constexpr int64_t kLastByteOfEpoch = 15;
  stop({2});
  produce_tail();
  const wire::Offset last = committed_.rbegin()->first;
  const auto epoch = log(1).leader_epochs().epoch_of(last);
  kill({3, 1});
  damage(1, last, kLastByteOfEpoch);
  torn_ = {1, 3};
  start({2, 3, 1});
  ASSERT_TRUE(heals());
  EXPECT_EQ(log(1).leader_epochs().epoch_of(last), epoch);
  // Before it led, and not by a later repair.
  EXPECT_EQ(log(1).segments().truncations(), 1U);
  EXPECT_EQ(counts(1).damaged_batches, 0U);
}

TEST_F(UnprovenLogsTest, AReplicaThatCannotReadItsLogDoesNotEndTheWait) {
  lose_tail_in_power_cut();
  fetch_error_ = [](wire::NodeId id, const wire::FetchRequest&) {
    return id == 2 ? ErrorCode::kKafkaStorageError : ErrorCode::kNone;
  };
  start({2});
  EXPECT_TRUE(stays_stopped());
  start({3});
  EXPECT_TRUE(heals());
}

TEST_F(UnprovenLogsTest, AFailedReadOfTheOnlyEligibleReplicaIsRetried) {
  lose_tail_that_broker_2_has();
  fetch_error_ = [has_failed = false](wire::NodeId id, const wire::FetchRequest&) mutable {
    return id == 2 && !std::exchange(has_failed, true) ? ErrorCode::kKafkaStorageError
                                                       : ErrorCode::kNone;
  };
  start({3, 2});
  EXPECT_TRUE(heals());
}

TEST_F(UnprovenLogsTest, TheOtherReplicasDamagedTailDoesNotStopAWholeLeader) {
  produce_tail();
  kill({3, 2, 1});
  damage(2, kEnd + 2);
  start({1});
  start({2, 3});
  EXPECT_TRUE(heals());
}

TEST_F(UnprovenLogsTest, ASlowCopyIsNotCutOff) {
  lose_tail_in_power_cut();
  launch(2);
  broker(2).gives_single_batches = true;
  ASSERT_TRUE(run_until([this] { return log(1).log_end_offset() == kEnd + 1; }));
  cut_ = {2};
  EXPECT_TRUE(stays_stopped());
  cut_.clear();
  EXPECT_TRUE(heals());
}

TEST_F(UnprovenLogsTest, TheOperatorEndsTheWait) {
  lose_tail_in_power_cut();
  ASSERT_TRUE(accept(1).ok());
  EXPECT_TRUE(partition(1).is_leader());
  EXPECT_TRUE(broker(1).replicas.reports().empty());
  EXPECT_EQ(counts(1).accepted_losses, 1U);
}

TEST_F(UnprovenLogsTest, EnablingUncleanElectionsEndsTheWait) {
  lose_tail_in_power_cut();
  allow_unclean_elections();
  run(2'000);
  EXPECT_TRUE(partition(1).is_leader());
}

TEST_F(UnprovenLogsTest, ABrokerThatTheOperatorHasElectedDoesNotWait) {
  kill({3, 2, 1});
  start({3});
  ASSERT_FALSE(image().has_leader());
  elect_uncleanly();
  EXPECT_TRUE(partition(3).is_leader());
}

// Broker 1 has lost a whole epoch.  Compaction has removed the first batch of that epoch from broker 2.
class CompactedTailTest : public UnprovenLogsTest {
 protected:
  void SetUp() override {
    UnprovenLogsTest::SetUp();
    depose_broker_3();
    produce_tail();
    const storage::LeaderEpochs epochs = log(1).leader_epochs();
    last_epoch_ = epochs.entries().back();
    ASSERT_EQ(last_epoch_.start_offset, kEnd);
    const wire::Bytes rest = wire::Bytes::copy(fetch(1, kEnd + 1).records->view());
    kill({2, 1});
    start_first_without_tail();
    cut_ = {2};
    start({2});
    const storage::EpochEndOffset before = epochs.end_offset_for(last_epoch_.epoch - 1, kEnd);
    ASSERT_TRUE(partition(2).as_follower()->apply({.diverging = before}).ok());
    ASSERT_EQ(log(2).log_end_offset(), kEnd);
    log(2).epochs().set_source(epochs);
    ASSERT_TRUE(log(2).append_as_follower(rest).ok());
    cut_.clear();
  }

  storage::EpochEntry last_epoch_;
};

TEST_F(CompactedTailTest, TheEpochBeginsWhereItDoesInTheSource) {
  ASSERT_TRUE(run_until([this] { return partition(1).is_leader(); }));
  EXPECT_THAT(log(1).leader_epochs().entries(), ::testing::Contains(last_epoch_));
}

TEST_F(CompactedTailTest, TheDiskHasTheEpochBeforeItsRecords) {
  ASSERT_TRUE(run_until([this] { return log(1).log_end_offset() > kEnd; }));
  kill({2, 1});
  EXPECT_THAT(files(1).at("leader-epoch-checkpoint"),
              ::testing::HasSubstr(fmt::format("\n{} {}\n", last_epoch_.epoch, kEnd)));
}

TEST_F(CompactedTailTest, ASourceThatDoesNotNameTheEpochStillGivesItsRecords) {
  fetch_error_ = [](wire::NodeId, const wire::FetchRequest& request) {
    const bool searches =
        !request.topics.empty() &&
        request.topics.front().partitions.front().fetch_offset == EpochSearch::kFetchOffset;
    return searches ? ErrorCode::kOffsetOutOfRange : ErrorCode::kNone;
  };
  ASSERT_TRUE(run_until([this] { return partition(1).is_leader(); }));
  EXPECT_EQ(log(1).log_end_offset(), log(2).log_end_offset());
  EXPECT_GT(log(1).log_end_offset(), kEnd);
}

// Broker 1 ends with the batch at kEnd, whose epoch is damaged.  Only broker 3 has the two after it.
class DamagedLastEpochTest : public UnprovenLogsTest {
 protected:
  enum class Rot : uint8_t { kUnknownEpoch, kNextEpoch };

  void lose_from(wire::Offset first) {
    stop({2});
    produce_tail();
    epoch_ = image().leader_epoch;
    for (const wire::Offset offset : {kEnd + 1, kEnd + 2})
      rest_.push_back(wire::Bytes::copy(fetch(1, offset).records->view()));
    kill({3, 1});
    cut_segment(1, first);
  }
  void crash(std::set<wire::NodeId> torn, Rot rot = Rot::kUnknownEpoch) {
    lose_from(kEnd + 1);
    overwrite_epoch(epoch_ + (rot == Rot::kNextEpoch ? 1 : 60));
    torn_ = std::move(torn);
    cut_ = {2, 3};
    start({2, 3, 1});
    compact_while_waiting();
  }
  // Without damage to the epoch: broker 1 writes the batch after an unclean election that the others miss.
  void crash_as_unclean_leader() {
    lose_from(kEnd);
    torn_ = {1, 3};
    cut_ = {2, 3};
    start({2});
    elect_uncleanly();
    ASSERT_EQ(image().leader, 2);
    kill({2});
    start({1});
    elect_uncleanly();
    ASSERT_EQ(image().leader, 1);
    ASSERT_EQ(produce(/*acks=*/1), ErrorCode::kNone);
    kill({1});
    start({2, 3, 1});
    ASSERT_TRUE(log(1).checks().unconfirmed());
    compact_while_waiting();
  }
  void overwrite_epoch(wire::Epoch epoch) {
    const auto [name, bytes] = *files(1, ".log").rbegin();
    // The epoch and the magic byte precede the checksum.
    const auto position = static_cast<int64_t>(bytes.rfind(committed_.at(kEnd))) - 2;
    const auto file = disk(1).open(path(name), storage::OpenMode::kUpdate).value();
    const std::string low_byte(1, static_cast<char>(epoch));
    ASSERT_TRUE(file->write(position, wire::Bytes::copy(low_byte)).ok());
  }
  void compact_while_waiting() {
    ASSERT_EQ(partition(1).state(), ReplicaState::kTakingOver);
    auto options = std::make_shared<storage::LogOptions>(log(1).options());
    options->compact = true;
    log(1).set_options(std::move(options));
  }
  // Broker 3 has `remains` in place of the batch.
  void rewrite_batch(const wire::Bytes& remains = {}) {
    ASSERT_TRUE(log(3).truncate_to(kEnd).ok());
    if (!remains.empty()) rest_.insert(rest_.begin(), remains);
    for (const wire::Bytes& batch : rest_) ASSERT_TRUE(log(3).append_as_follower(batch).ok());
  }
  void delete_before(wire::Offset offset) {
    Follower& follower = *partition(3).as_follower();
    ASSERT_TRUE(follower.apply({.high_watermark = offset, .log_start_offset = offset}).ok());
  }
  wire::Bytes other_batch() const {
    return storage::testing::make_batch({.base_offset = kEnd, .leader_epoch = epoch_});
  }
  // Broker 2 responds first.
  wire::Offset end_as_leader() {
    cut_ = {3};
    run();
    cut_.clear();
    EXPECT_TRUE(run_until([this] { return partition(1).is_leader(); }));
    return log(1).log_end_offset();
  }

  wire::Epoch epoch_ = 0;
  std::vector<wire::Bytes> rest_;
};

TEST_F(DamagedLastEpochTest, AFormerlyEligibleSourceHasCompactedTheBatch) {
  crash({3});
  rewrite_batch();
  EXPECT_EQ(end_as_leader(), kEnd + 3);
}

TEST_F(DamagedLastEpochTest, NoReplicaIsEligibleAndTheSourceHasCompactedTheBatch) {
  crash({1, 3});
  rewrite_batch();
  EXPECT_EQ(end_as_leader(), kEnd + 3);
}

TEST_F(DamagedLastEpochTest, NoReplicaIsEligibleAndCompactionHasLeftTheHeaderOfTheBatch) {
  crash({1, 3});
  wire::BatchOptions options;
  options.base_offset = kEnd;
  options.partition_leader_epoch = epoch_;
  wire::RecordBatchBuilder header(options);
  header.override_last_offset(kEnd);
  rewrite_batch(header.build());
  EXPECT_EQ(end_as_leader(), kEnd + 3);
}

TEST_F(DamagedLastEpochTest, ABatchThatAnUncleanLeaderHasWrittenIsKept) {
  crash_as_unclean_leader();
  rewrite_batch();
  EXPECT_EQ(end_as_leader(), kEnd + 1);
}

TEST_F(DamagedLastEpochTest, AFormerlyEligibleSourceHasDeletedTheBatch) {
  crash({3});
  delete_before(kEnd + 1);
  EXPECT_EQ(end_as_leader(), kEnd + 3);
}

TEST_F(DamagedLastEpochTest, NoReplicaIsEligibleAndTheSourceHasDeletedTheBatch) {
  crash({1, 3});
  delete_before(kEnd + 2);
  EXPECT_EQ(end_as_leader(), kEnd + 3);
}

TEST_F(DamagedLastEpochTest, ASourceWithOtherRecordsLeavesTheComparisonToTheNextOne) {
  crash({1, 3});
  ASSERT_TRUE(log(2).append_as_follower(other_batch()).ok());
  EXPECT_EQ(end_as_leader(), kEnd + 3);
  EXPECT_TRUE(stored({1}).contains(kEnd));
}

TEST_F(DamagedLastEpochTest, TheEpochIsPlausibleAndAStaleReplicaHasOtherRecords) {
  crash({1, 3}, Rot::kNextEpoch);
  ASSERT_TRUE(log(2).append_as_follower(other_batch()).ok());
  EXPECT_EQ(end_as_leader(), kEnd + 3);
  EXPECT_EQ(log(1).leader_epochs().epoch_of(kEnd), epoch_);
}

TEST_F(DamagedLastEpochTest, TheEpochIsPlausibleAndTheSourceHasCompactedTheBatch) {
  crash({1, 3}, Rot::kNextEpoch);
  rewrite_batch();
  EXPECT_EQ(end_as_leader(), kEnd + 3);
}

TEST_F(DamagedLastEpochTest, TheEpochIsPlausibleAndTheSourceHasDeletedTheBatch) {
  crash({1, 3}, Rot::kNextEpoch);
  delete_before(kEnd + 2);
  EXPECT_EQ(end_as_leader(), kEnd + 3);
}

TEST_F(DamagedLastEpochTest, TheFirstBatchOfAnEpochHasThePreviousEpoch) {
  depose_broker_3();
  const wire::Epoch previous = *log(1).leader_epochs().epoch_of(kEnd - 1);
  produce_tail();
  kill({2, 1});
  cut_segment(1, kEnd + 1);
  overwrite_epoch(previous);
  torn_ = {1, 2};
  start({2, 1, 3});
  EXPECT_TRUE(heals());
}

TEST_F(DamagedLastEpochTest, ASourceThatHasCommittedOtherRecordsDoesNotReplaceTheBatch) {
  crash_as_unclean_leader();
  ASSERT_TRUE(partition(3).as_follower()->apply({.high_watermark = kEnd + 3}).ok());
  EXPECT_EQ(end_as_leader(), kEnd + 1);
  EXPECT_EQ(log(1).segments().truncations(), 0U);
}

}  // namespace
}  // namespace cluster::replica
