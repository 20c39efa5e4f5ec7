// A replica overwrites a damaged batch with another replica's, and becomes suspect only if a new copy would help.
#include "tests/unit/cluster/replica/repair/repair_fixture.h"

namespace cluster::replica {
namespace {

using wire::ErrorCode;

class BatchRepairsTest : public RepairTest {
 protected:
  // Without the restart the leader would serve its records from memory.
  void SetUp() override {
    RepairTest::SetUp();
    stop({3, 2, 1});
    start({1, 2, 3});
  }
};

TEST_F(BatchRepairsTest, LeadersAndFollowersAreRepairedAndKeepTheirRoles) {
  const int32_t partition_epoch = image().partition_epoch;
  for (const wire::NodeId id : {1, 2}) {
    damage(id, 4);
    EXPECT_EQ(fetch(id, 4).error_code, ErrorCode::kKafkaStorageError);
    EXPECT_TRUE(broker(id).replicas.is_repairing(partition(id)));
    run();
    EXPECT_FALSE(broker(id).replicas.is_repairing(partition(id)));
    EXPECT_EQ(consume(id), committed_);
    EXPECT_EQ(counts(id).damaged_batches, 1U);
    EXPECT_EQ(counts(id).overwritten_batches, 1U);
  }
  EXPECT_EQ(image().partition_epoch, partition_epoch);
}

TEST_F(BatchRepairsTest, AFindingWithoutDamageIsDropped) {
  broker(1).replicas.on_damage(partition(1), 4);
  run();
  EXPECT_EQ(counts(1).damaged_batches, 0U);
  EXPECT_FALSE(broker(1).replicas.is_repairing(partition(1)));
}

TEST_F(BatchRepairsTest, ABatchThatIsDeletedMeanwhileDoesNotCountAsOverwritten) {
  damage(1, 4);
  consume(1);
  broker(1).timers.run_due();
  ASSERT_EQ(counts(1).damaged_batches, 1U);
  ASSERT_TRUE(log(1).increment_log_start_offset(6).ok());
  run();
  EXPECT_EQ(counts(1).overwritten_batches, 0U);
  EXPECT_TRUE(broker(1).replicas.reports().empty());
}

TEST_F(BatchRepairsTest, TheNextReadAsksAgain) {
  damage(1, 4);
  cut_ = {1};
  consume(1);
  run(2'000);
  cut_.clear();
  EXPECT_EQ(fetch(1, 4).error_code, ErrorCode::kKafkaStorageError);
  run(200);
  EXPECT_EQ(consume(1), committed_);
}

TEST_F(BatchRepairsTest, TheRepairIsRetriedWithoutAReader) {
  stop({2, 3});
  damage(1, 4);
  consume(1);
  run_for_minutes();
  EXPECT_EQ(report(1).damaged_batch, 4);
  start({2});
  EXPECT_TRUE(run_until([this] { return counts(1).overwritten_batches == 1; }));
  EXPECT_EQ(counts(1).damaged_batches, 1U);
}

TEST_F(BatchRepairsTest, DifferentBatchesOfAllReplicasAreRepaired) {
  for (const wire::NodeId id : {1, 2, 3}) damage(id, wire::Offset{3} * id);
  EXPECT_TRUE(heals());
}

TEST_F(BatchRepairsTest, IfNoReplicaHasTheBatchTheRestIsServed) {
  for (const wire::NodeId id : {1, 2, 3}) damage(id, 4);
  const Files before = files(1, ".log");
  consume(1);
  run_for_minutes();
  EXPECT_EQ(consume(1).size(), 4U);
  EXPECT_EQ(report(1).damaged_batch, 4);
  EXPECT_EQ(files(1, ".log"), before);
  EXPECT_EQ(fetch(1, 6).error_code, ErrorCode::kNone);
  EXPECT_EQ(produce(), ErrorCode::kNone);
  EXPECT_EQ(image().isr.size(), 3U);
}

TEST_F(BatchRepairsTest, DeletingABatchThatNoReplicaHasEndsItsRepair) {
  for (const wire::NodeId id : {1, 2, 3}) damage(id, 3);
  consume(1);
  run();
  ASSERT_TRUE(log(1).increment_log_start_offset(4).ok());
  run_for_minutes();
  for (const wire::NodeId id : {1, 2, 3}) {
    EXPECT_EQ(counts(id).suspect_replicas, 0U);
    EXPECT_TRUE(broker(id).replicas.reports().empty());
    EXPECT_TRUE(log(id).read({.offset = 4, .max_bytes = 1 << 20}).ok());
  }
}

TEST_F(BatchRepairsTest, AReadOfOneBatchPassesDamagedRecordsThatAreDeleted) {
  damage(1, 3);
  ASSERT_TRUE(log(1).increment_log_start_offset(4).ok());
  for (const wire::Offset offset : {5, 4}) {
    const auto read = log(1).read({.offset = offset, .max_bytes = 1, .min_one_message = true});
    ASSERT_TRUE(read.ok()) << read.error().detail;
    EXPECT_EQ(wire::RecordBatchView::trusted(read->records).base_offset(), offset);
  }
  EXPECT_FALSE(broker(1).replicas.is_repairing(partition(1)));
}

TEST_F(BatchRepairsTest, ALogIsCopiedIfTheOffsetOfADeletedBatchStopsARead) {
  const auto file = disk(1).open(segment(3), storage::OpenMode::kUpdate);
  ASSERT_TRUE((*file)->write(0, wire::Bytes::adopt(std::string(sizeof(wire::Offset), 0))).ok());
  ASSERT_TRUE(log(1).increment_log_start_offset(4).ok());
  give_up(0, 4);
  EXPECT_FALSE(log(1).read({.offset = 5, .max_bytes = 1, .min_one_message = true}).ok());
  EXPECT_TRUE(run_until([this] { return counts(1).copied_replicas == 1; }));
  EXPECT_TRUE(heals());
}

TEST_F(BatchRepairsTest, ADeletedBatchDoesNotHideTheDamageAfterIt) {
  for (const wire::Offset offset : {3, 5}) damage(1, offset);
  ASSERT_TRUE(log(1).increment_log_start_offset(4).ok());
  give_up(0, 4);
  EXPECT_TRUE(heals());
}

TEST_F(BatchRepairsTest, ALeaderNeedsNoRightToReadTheTopic) {
  fetch_error_ = [](wire::NodeId, const wire::FetchRequest& request) {
    return request.replica_id < 0 ? ErrorCode::kTopicAuthorizationFailed : ErrorCode::kNone;
  };
  damage(1, 4);
  EXPECT_TRUE(heals());
  damage(2, 7);
  consume(2);
  run();
  EXPECT_THAT(logged(), ::testing::HasSubstr("Add an ACL"));
}

// A queued file reports its failed open once, and is then opened again.
TEST_F(BatchRepairsTest, ASegmentThatIsDeletedUnderARunningLeaderIsCopied) {
  queues_calls_ = true;
  stop({3, 2, 1});
  start({1, 2, 3});
  for (int sweep = 0; sweep < 2; ++sweep) log(1).segments()[1].release_unused(/*is_active=*/false);
  remove(1, segment(3));
  ASSERT_TRUE(run_until([this] {
    fetch(1, 4);
    return counts(1).copied_replicas == 1;
  }));
  EXPECT_TRUE(heals());
}

TEST_F(BatchRepairsTest, ALeaderWithAnUnreadableSegmentStepsDownAndCopiesIt) {
  disk(1).intercept(
      [is_replaced = false](std::string_view operation, const std::string& file) mutable {
        is_replaced |= operation == "rename" && file.starts_with(segment(3));
        if (is_replaced || operation != "read" || file != segment(3)) return wire::Status();
        return wire::Status(storage::file_failure(operation, file, "Input/output error"));
      });
  EXPECT_TRUE(heals());
  EXPECT_EQ(counts(1).copied_replicas, 1U);
}

TEST_F(BatchRepairsTest, ALackOfDescriptorsIsNoDamage) {
  disk(1).intercept([](std::string_view operation, const std::string& file) {
    if ((operation != "open" && operation != "read") || file != segment(3)) return wire::Status();
    return wire::Status(storage::file_failure("open", file, storage::kNoDescriptorAdvice));
  });
  EXPECT_EQ(fetch(1, 4).error_code, ErrorCode::kKafkaStorageError);
  run();
  EXPECT_EQ(counts(1).damaged_batches, 0U);
  EXPECT_EQ(counts(1).suspect_replicas, 0U);
  EXPECT_EQ(*log(1).checks().repair(4, *fetch(2, 4).records),
            storage::LogChecks::Repair::kBadCopies);
  disk(1).intercept(nullptr);
  EXPECT_EQ(consume(1), committed_);
}

TEST_F(BatchRepairsTest, AFollowerKeepsALastBatchThatWasRepairedMeanwhile) {
  log(3).checks().set_unconfirmed(
      {{.fetch_offset = kEnd - 1, .base_offset = kEnd - 1, .epoch = 99, .log_end_offset = kEnd}});
  damage(3, kEnd - 1);
  ASSERT_TRUE(heals());
  stop({1});
  EXPECT_TRUE(heals());
  EXPECT_EQ(log(3).segments().truncations(), 0U);
}

TEST_F(BatchRepairsTest, ASuspectFollowerKeepsTheBatchThatItsLeaderCannotGive) {
  stop({3});
  damage(1, 7);
  mark(2, Cause::kWrongState, 0);
  run_for_minutes();
  EXPECT_EQ(stored({2}).size(), committed_.size());
  start({3});
  EXPECT_TRUE(heals());
}

// The leader's last batch is damaged before any follower has it.
class UncommittedDamageTest : public RepairTest {
 protected:
  void write_damaged_batch(int16_t acks = 1) {
    cut_ = {1};
    ASSERT_EQ(produce(acks), ErrorCode::kNone);
    run(10'000, 1'000);
    damage(1, kEnd);
    broker(1).replicas.on_damage(partition(1), kEnd);
  }
};

TEST_F(UncommittedDamageTest, TheLeaderStepsDownAndDropsIt) {
  write_damaged_batch();
  cut_.clear();
  EXPECT_TRUE(heals());
  EXPECT_EQ(log(1).log_end_offset(), kEnd);
}

TEST_F(UncommittedDamageTest, TheLeaderDoesNotWaitForAStoppedFollower) {
  stop({3, 2});
  write_damaged_batch();
  cut_.clear();
  start({3});
  EXPECT_TRUE(heals());
}

TEST_F(UncommittedDamageTest, ALeaderThatHasCommittedItAloneStays) {
  set_min_insync_replicas(1);
  stop({2, 3});
  write_damaged_batch(/*acks=*/-1);
  cut_.clear();
  start({2, 3});
  run_for_minutes();
  EXPECT_TRUE(partition(1).is_leader());
}

TEST_F(UncommittedDamageTest, ALeaderThatCannotAskItsFollowersStays) {
  write_damaged_batch();
  run_for_minutes();
  EXPECT_TRUE(partition(1).is_leader());
}

TEST_F(UncommittedDamageTest, AnUnreadableCopyDoesNotCountAsAMissingOne) {
  write_damaged_batch();
  cut_.clear();
  for (const ErrorCode error :
       {ErrorCode::kKafkaStorageError, ErrorCode::kCorruptMessage, ErrorCode::kOffsetNotAvailable,
        ErrorCode::kTopicAuthorizationFailed}) {
    fetch_error_ = [error](wire::NodeId id, const wire::FetchRequest&) {
      return id == 1 ? ErrorCode::kNone : error;
    };
    run(15'000, 100);
    EXPECT_TRUE(partition(1).is_leader()) << wire::error_name(error);
  }
}

}  // namespace
}  // namespace cluster::replica
