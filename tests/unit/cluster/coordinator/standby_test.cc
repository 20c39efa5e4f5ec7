// The rows of partitions that another broker leads, through all that can become of a follower's log.

#include "cluster/coordinator/standby.h"

#include "cluster/coordinator/partition_runtime.h"
#include "gtest/gtest.h"
#include "storage/kv/memory_store.h"
#include "tests/unit/cluster/coordinator/damaged_store.h"
#include "tests/unit/cluster/coordinator/memory_partition.h"
#include "tests/unit/cluster/fake_timers.h"
#include "wire/records/control_record.h"
#include "wire/records/record_batch_builder.h"

namespace cluster::coordinator {
namespace {

using wire::ErrorCode;

constexpr wire::PartitionIndex kPartition = 5;
constexpr wire::DurationMs kDayMs = 86'400'000;

LogReplay::Verdict refuse_bad(Record& record) {
  return record.key.view().starts_with("bad") ? LogReplay::Verdict::kRefuse
                                              : LogReplay::Verdict::kTake;
}

class StandbyTest : public ::testing::Test {
 protected:
  StandbyTest() {
    partitions_.on_high_watermark = [this](wire::PartitionIndex partition, wire::Offset offset) {
      if (runtime_) return runtime_->on_high_watermark(offset);
      if (standby_) standby_->on_replicated(partition);
    };
    follow();
  }

  void follow() {
    runtime_.reset();
    standby_ = std::make_unique<Standby>(Standby::Ports{clock_, timers_, partitions_, store_},
                                         CoordinatorKind::kGroup, refuse_bad);
    standby_->on_replicated(kPartition);
    settle();
  }
  // The number of reads that the election needs until the coordinator answers.
  int lead(wire::Epoch epoch = 9) {
    standby_->release(kPartition);
    const int before = partitions_.reads;
    runtime_ = std::make_unique<PartitionRuntime>(
        PartitionRuntime::Ports{clock_, timers_, partitions_, partitions_, store_},
        PartitionRuntime::Options(), CoordinatorKind::kGroup, kPartition, epoch, refuse_bad);
    bool is_loaded = false;
    runtime_->load([&is_loaded] { is_loaded = true; });
    timers_.run_due();
    EXPECT_TRUE(is_loaded);
    return partitions_.reads - before;
  }

  // By whoever leads in that epoch.
  void append(const std::string& key, std::optional<std::string> value, wire::Epoch epoch = 1,
              wire::PartitionIndex partition = kPartition) {
    wire::RecordBatchBuilder builder;
    builder.append(0, key, value ? std::optional<std::string_view>(*value) : std::nullopt);
    ASSERT_TRUE(partitions_.append(partition, epoch, builder.build()).ok());
  }
  // As an unclean election does: the new leader lacks what is at `offset` and behind.
  void truncate_to(wire::Offset offset) {
    log().high_watermark = offset;
    partitions_.truncate_to_high_watermark(kPartition);
  }
  MemoryPartitions::Log& log() { return partitions_.log(kPartition); }
  void settle() { timers_.advance(1'000); }

  std::string rows(wire::PartitionIndex partition = kPartition) {
    const MaterializedState state(store_, CoordinatorKind::kGroup, partition);
    std::string seen;
    auto walk = state.walk(View::kCommitted);
    for (walk.seek(""); walk.valid(); walk.next()) {
      seen += std::string(walk.key()) + "=" + std::string(walk.value()) + " ";
    }
    return seen;
  }
  // Compaction removes all records of the key and its tombstone.
  void compact_away(const std::string& key) {
    std::erase_if(log().batches, [&](const wire::Bytes& batch) {
      return wire::read_records(wire::RecordBatchView::trusted(batch))->at(0).key->view() == key;
    });
  }

  wire::ManualClock clock_;
  FakeTimers timers_{clock_};
  MemoryPartitions partitions_;
  storage::MemoryStore store_;
  std::unique_ptr<Standby> standby_;
  std::unique_ptr<PartitionRuntime> runtime_;
};

TEST_F(StandbyTest, TheNewLeaderHasNothingToRead) {
  append("a", "1");
  append("b", "2");
  append("a", std::nullopt);
  settle();
  EXPECT_EQ(rows(), "b=2 ");
  EXPECT_EQ(lead(), 0);
  EXPECT_EQ(rows(), "b=2 ");
}

TEST_F(StandbyTest, RecordsAboveTheLatestKnownEpochAreReadOnce) {
  log().latest_known_epoch = 2;
  partitions_.reads = 0;
  append("a", "1", /*epoch=*/10);
  settle();
  append("b", "2", /*epoch=*/10);
  settle();
  EXPECT_EQ(rows(), "a=1 b=2 ");
  EXPECT_EQ(partitions_.reads, 2);
}

TEST_F(StandbyTest, WhatIsNotCommittedIsNotInTheRows) {
  partitions_.commit_at_once = false;
  append("a", "1");
  append("a", "2");
  partitions_.commit(kPartition, 1);
  settle();
  EXPECT_EQ(rows(), "a=1 ");
  // The leader's successor has something else there.
  partitions_.truncate_to_high_watermark(kPartition);
  append("a", "3", 2);
  partitions_.commit(kPartition);
  settle();
  EXPECT_EQ(rows(), "a=3 ");
}

TEST_F(StandbyTest, ALongLogComesInPartsWithPauses) {
  const std::string value(1'000, 'x');
  constexpr int kRecords = 200;
  partitions_.commit_at_once = false;
  for (int i = 0; i < kRecords; ++i) append("key-" + std::to_string(i), value);
  partitions_.reads = 0;
  partitions_.commit(kPartition);
  timers_.advance(Standby::kGatherMs + Standby::kPauseMs);
  EXPECT_EQ(partitions_.reads, 1);
  timers_.run_due();
  EXPECT_EQ(partitions_.reads, 1) << "others have the loop now";
  timers_.advance(Standby::kPauseMs);
  EXPECT_EQ(partitions_.reads, 2);
  settle();
  EXPECT_GE(partitions_.reads, static_cast<int>(kRecords * value.size() / Standby::kPartBytes));
  EXPECT_EQ(lead(), 0);
}

TEST_F(StandbyTest, ManySmallCommitsAreReadTogether) {
  for (int i = 0; i < 50; ++i) append("a", std::to_string(i));
  partitions_.reads = 0;
  settle();
  EXPECT_EQ(partitions_.reads, 1);
  EXPECT_EQ(rows(), "a=49 ");
}

TEST_F(StandbyTest, PartitionsTakeTurns) {
  const std::string value(Standby::kPartBytes, 'x');
  for (int i = 0; i < 20; ++i) append("long", value);
  append("short", "1", 1, kPartition + 1);
  timers_.advance(Standby::kGatherMs + 2 * Standby::kPauseMs);
  EXPECT_EQ(rows(kPartition + 1), "short=1 ");
}

TEST_F(StandbyTest, ARestartGoesOnWhereTheRowsEnd) {
  const std::string value(Standby::kPartBytes, 'x');
  for (int i = 0; i < 10; ++i) append(std::to_string(i), value);
  timers_.advance(Standby::kGatherMs + 5 * Standby::kPauseMs);
  const int before = partitions_.reads;
  EXPECT_GE(before, 4);
  standby_.reset();
  follow();
  EXPECT_EQ(partitions_.reads, 10);
  EXPECT_EQ(lead(), 0);
}

TEST_F(StandbyTest, RowsOfAnEarlierReleaseAreRebuilt) {
  append("a", "1");
  settle();
  standby_.reset();
  const std::string position_key("g\0\0\0\5\0", 6);
  std::string position = **store_.get(position_key);
  position[0] = 1;
  storage::WriteBatch batch;
  batch.put(position_key, position);
  ASSERT_TRUE(store_.write(std::move(batch)).ok());
  partitions_.reads = 0;
  follow();
  EXPECT_EQ(partitions_.reads, 1);
  EXPECT_EQ(rows(), "a=1 ");
}

TEST_F(StandbyTest, AnElectionInTheMiddleReadsTheRest) {
  const std::string value(Standby::kPartBytes, 'x');
  for (int i = 0; i < 10; ++i) append(std::to_string(i), value);
  timers_.advance(Standby::kGatherMs + 5 * Standby::kPauseMs);
  EXPECT_EQ(lead(), 1);
  const int reads = partitions_.reads;
  settle();
  EXPECT_EQ(partitions_.reads, reads) << "only the coordinator writes the rows now";
}

TEST_F(StandbyTest, ALeaderThatResignsFollowsOn) {
  append("a", "1");
  lead(2);
  std::vector<Record> records;
  records.push_back({wire::Bytes::copy("b"), wire::Bytes::copy("2")});
  runtime_->write(std::move(records), [](ErrorCode) {});
  runtime_.reset();
  partitions_.reads = 0;
  standby_->on_replicated(kPartition);
  append("c", "3", 3);
  settle();
  EXPECT_EQ(partitions_.reads, 1);
  EXPECT_EQ(rows(), "a=1 b=2 c=3 ");
}

TEST_F(StandbyTest, WhatTheDiskBringsAfterTheElectionIsNotApplied) {
  partitions_.holds_reads = true;
  append("a", "1");
  settle();
  partitions_.holds_reads = false;
  lead();
  std::vector<Record> records;
  records.push_back({wire::Bytes::copy("a"), wire::Bytes::copy("2")});
  runtime_->write(std::move(records), [](ErrorCode) {});
  partitions_.release_reads();
  EXPECT_EQ(rows(), "a=2 ");
  // The others go on.
  append("b", "1", 1, kPartition + 1);
  standby_->on_replicated(kPartition + 1);
  settle();
  EXPECT_EQ(rows(kPartition + 1), "b=1 ");
}

TEST_F(StandbyTest, RowsOfWhatIsCutOffAreRebuilt) {
  append("a", "1");
  append("b", "2");
  settle();
  truncate_to(1);
  append("c", "3", 2);
  append("d", "4", 2);
  settle();
  EXPECT_EQ(rows(), "a=1 c=3 d=4 ");
}

TEST_F(StandbyTest, ACutWhileTheDiskReadsIsFoundOut) {
  append("a", "1");
  settle();
  partitions_.holds_reads = true;
  append("b", "2");
  settle();
  truncate_to(1);
  append("c", "3", 2);
  partitions_.release_reads();
  partitions_.holds_reads = false;
  settle();
  EXPECT_EQ(rows(), "a=1 c=3 ");
}

TEST_F(StandbyTest, TheLogMayBeCompactedMeanwhile) {
  for (const char* key : {"a", "b", "a", "c"}) append(key, key);
  timers_.advance(Standby::kGatherMs / 2);
  log().batches.erase(log().batches.begin());
  settle();
  EXPECT_EQ(rows(), "a=a b=b c=c ");
  append("d", "d");
  log().batches.pop_back();
  settle();
  EXPECT_EQ(rows(), "a=a b=b c=c ");
  lead();
  EXPECT_EQ(rows(), "a=a b=b c=c ");
}

TEST_F(StandbyTest, AnIdlePartitionKeepsItsRows) {
  append("a", "1");
  settle();
  timers_.advance(3 * kDayMs);
  partitions_.reads = 0;
  append("b", "2");
  EXPECT_EQ(lead(), 1) << "of the last tenth of a second";
  EXPECT_EQ(rows(), "a=1 b=2 ");
}

TEST_F(StandbyTest, RowsThatMayLackATombstoneAreRebuilt) {
  append("a", "1");
  settle();
  standby_.reset();
  append("a", std::nullopt);
  append("b", "2");
  compact_away("a");
  follow();
  EXPECT_EQ(rows(), "b=2 ");
}

// The disk was replaced, and the new copy reaches the gap long after the start.
TEST_F(StandbyTest, RowsOfAnotherCopyOfTheLogAreRebuiltAtItsFirstGap) {
  append("a", "1");
  append("b", "1");
  settle();
  standby_.reset();
  compact_away("a");
  follow();
  append("b", "2");
  settle();
  append("a", std::nullopt);
  append("c", "3");
  compact_away("a");
  settle();
  EXPECT_EQ(rows(), "b=2 c=3 ");
}

TEST_F(StandbyTest, RowsThatTheCleanerOvertakesAreRebuilt) {
  for (const bool is_noted_late : {false, true}) {
    append("a", "1");
    settle();
    append("a", std::nullopt);
    append("b", "2");
    compact_away("a");
    // The cleaner swaps segments before it notes how far it has come.
    if (is_noted_late) settle();
    log().compacted_offset = log().end;
    append("c", "3");
    settle();
    EXPECT_EQ(rows(), "b=2 c=3 ");
  }
}

TEST_F(StandbyTest, ANewReplicaReadsACompactedLogOnce) {
  partitions_.reads = 0;
  for (int i = 0; i < 10; ++i) {
    ++log().end;
    append("a", std::to_string(i));
    settle();
  }
  EXPECT_EQ(partitions_.reads, 10);
  EXPECT_EQ(rows(), "a=9 ");
}

TEST_F(StandbyTest, ALogThatIsCopiedAgainAfterATruncationMayLackATombstone) {
  append("a", "1");
  settle();
  compact_away("a");
  standby_->on_truncated(kPartition);
  ++log().end;
  append("b", "2");
  settle();
  EXPECT_EQ(rows(), "b=2 ");
}

TEST_F(StandbyTest, RowsWithoutAReplicaAreRemovedAfterTheStart) {
  for (const wire::PartitionIndex partition : {kPartition, 255, 256})
    append("a", "1", 1, partition);
  settle();
  standby_.reset();
  log().is_here = false;
  partitions_.log(256).is_here = false;
  follow();
  standby_->remove_orphans_later();
  timers_.advance(Standby::kOrphansDelayMs);
  EXPECT_EQ(partitions_with_rows(store_, CoordinatorKind::kGroup),
            std::vector<wire::PartitionIndex>{255});
}

TEST_F(StandbyTest, AStoreThatHasFailedIsTriedAgainSoon) {
  append("a", "1");
  FlakyStore flaky(store_);
  standby_ = std::make_unique<Standby>(Standby::Ports{clock_, timers_, partitions_, flaky},
                                       CoordinatorKind::kGroup, refuse_bad);
  flaky.fail_after = 1;
  append("b", "2");
  settle();
  EXPECT_EQ(rows(), "");
  timers_.advance(Standby::kStoreRetryMs);
  EXPECT_EQ(rows(), "a=1 b=2 ");
  standby_.reset();
}

TEST_F(StandbyTest, ATopicThatIsMadeAgainBeginsWithoutRows) {
  append("a", "1");
  settle();
  log() = {};
  log().topic_id = wire::Uuid{8, 8};
  append("b", "2");
  settle();
  EXPECT_EQ(rows(), "b=2 ");
}

TEST_F(StandbyTest, APartitionThatLeavesIsForgotten) {
  append("a", "1");
  settle();
  log().is_here = false;
  append("b", "2");
  settle();
  EXPECT_EQ(rows(), "a=1 ");
  EXPECT_EQ(timers_.pending(), 1U) << "the review";
  timers_.advance(Standby::kReviewMs);
  EXPECT_EQ(timers_.pending(), 0U);
}

TEST_F(StandbyTest, AFailedDirectoryIsAskedAgainOnlyNowAndThen) {
  partitions_.fail_reads = wire::Error{ErrorCode::kKafkaStorageError, "Input/output error"};
  append("a", "1");
  settle();
  const int before = partitions_.reads;
  for (int i = 0; i < 5; ++i) {
    append("a", "2");
    settle();
  }
  EXPECT_EQ(partitions_.reads, before);
  partitions_.fail_reads.reset();
  timers_.advance(Standby::kReviewMs);
  settle();
  EXPECT_EQ(rows(), "a=2 ");
}

TEST_F(StandbyTest, ARecordThatNobodyUnderstandsLeavesTheRowsBehind) {
  append("a", "1");
  settle();
  append("bad", "1");
  append("b", "2");
  settle();
  EXPECT_EQ(rows(), "a=1 ");
}

TEST_F(StandbyTest, TransactionsAreOpenUntilTheirMarker) {
  wire::BatchOptions options;
  options.producer_id = 1;
  options.producer_epoch = 0;
  options.base_sequence = 0;
  options.transactional = true;
  wire::RecordBatchBuilder builder(options);
  builder.append(0, "a", "1");
  ASSERT_TRUE(partitions_.append(kPartition, 1, builder.build()).ok());
  settle();
  EXPECT_EQ(rows(), "");
  ASSERT_TRUE(
      partitions_.append(kPartition, 1, wire::build_end_transaction_batch({1, 0, true, 0}, 0))
          .ok());
  settle();
  EXPECT_EQ(rows(), "a=1 ");
}

TEST_F(StandbyTest, AfterTheCloseNothingIsRead) {
  append("a", "1");
  standby_->close();
  append("b", "2");
  partitions_.reads = 0;
  settle();
  EXPECT_EQ(partitions_.reads, 0);
  EXPECT_EQ(timers_.pending(), 0U);
}

}  // namespace
}  // namespace cluster::coordinator
