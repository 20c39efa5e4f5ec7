// A copy of a compacted log knows where each leader epoch begins.
#include <memory>
#include <string>

#include <gmock/gmock.h>

#include "cluster/replica/directories/future_fetch.h"
#include "cluster/replica/follower/epoch_search.h"
#include "cluster/replica/follower/log_follower.h"
#include "tests/unit/cluster/replica/replication_fixture.h"
#include "tests/unit/storage/compaction_fixture.h"

namespace cluster::replica {
namespace {

using storage::EpochEntry;
using storage::Log;
using ::testing::ElementsAre;

class CompactedCopyTest : public storage::testing::CompactionFixture {
 protected:
  std::unique_ptr<Log> open_named(const std::string& name, bool is_clean = false,
                                  wire::Offset recovery_point = 0) {
    storage::LogOpen opening = how(is_clean, recovery_point);
    opening.path = "/data/" + name;
    return Log::open(*directory_, std::move(opening)).value();
  }
  // Batches of one record each, all with the same key.
  static void overwrite(Log& log, wire::Epoch epoch, int count) {
    for (int i = 0; i < count; ++i) {
      ASSERT_TRUE(
          log.append_as_leader(storage::testing::make_keyed_batch({{"key", "value"}}), epoch).ok());
    }
  }
  static void copy(Log& source, Log& target) {
    for (int i = 0; i < 10; ++i)
      ASSERT_TRUE(fetch_future(source, target, FutureRead::kPrefetched).ok());
    ASSERT_EQ(target.log_end_offset(), source.log_end_offset());
  }
  storage::LeaderEpochs search(wire::Epoch leader_epoch, wire::Offset from) {
    EpochSearch epochs(leader_epoch, from);
    while (epochs.advance(
        find_divergence(*source_, EpochSearch::kFetchOffset, epochs.last_fetched_epoch())
            .value())) {
    }
    return epochs.result();
  }
  // Also after a kill, when the checkpoint of the directory is still that of the empty log.
  void expect_epochs_of_source(std::unique_ptr<Log> log) {
    EXPECT_EQ(log->leader_epochs().entries(), source_->leader_epochs().entries());
    const wire::Offset start = log->log_start_offset();
    sync(*log);
    log.reset();
    log = open_named("copy");
    EXPECT_EQ(log->log_start_offset(), start);
    EXPECT_EQ(log->leader_epochs().entries(), source_->leader_epochs().entries());
  }

  std::unique_ptr<Log> source_ = open_named("source");
};

TEST_F(CompactedCopyTest, ADeposedLeaderDropsItsUncommittedRecords) {
  const auto deposed = open_named("deposed");
  overwrite(*deposed, 0, 8);
  overwrite(*source_, 0, 5);
  overwrite(*source_, 1, 6);
  seal_and_compact(*source_);
  const auto successor = open_named("copy");
  copy(*source_, *successor);

  const auto diverging = find_divergence(*successor, deposed->log_end_offset(), 0);
  ASSERT_TRUE(LogFollower(*deposed).apply({.diverging = diverging}).ok());
  EXPECT_EQ(deposed->log_end_offset(), 5);
}

TEST_F(CompactedCopyTest, EpochsWithoutRemainingRecordsAreCopied) {
  for (const wire::Epoch epoch : {1, 2, 4}) overwrite(*source_, epoch, 3);
  seal_and_compact(*source_);
  seal_and_compact(*source_);
  EXPECT_THAT(contents(*source_), ElementsAre("key=value@8"));
  auto log = open_named("copy");
  copy(*source_, *log);
  expect_epochs_of_source(std::move(log));
}

TEST_F(CompactedCopyTest, ALogThatStartsInAGapStartsInTheRightEpoch) {
  overwrite(*source_, 0, 5);
  overwrite(*source_, 1, 5);
  overwrite(*source_, 2, 5);
  seal_and_compact(*source_);
  for (const wire::Offset start : {2, 7, 12}) {
    ASSERT_TRUE(source_->increment_log_start_offset(start).ok());
    auto log = open_named("copy");
    copy(*source_, *log);
    expect_epochs_of_source(std::move(log));
    ASSERT_TRUE(storage::remove_tree(files_, "/data/copy").ok());
  }
}

TEST_F(CompactedCopyTest, ALogThatEndsWhereItsSourceStartsInAGapContinuesInTheRightEpoch) {
  auto log = open_named("copy");
  overwrite(*log, 0, 8);
  overwrite(*source_, 0, 5);
  overwrite(*source_, 1, 6);
  seal_and_compact(*source_);
  ASSERT_TRUE(source_->increment_log_start_offset(7).ok());
  copy(*source_, *log);
  EXPECT_THAT(log->leader_epochs().entries(), ElementsAre(EpochEntry{1, 7}));
}

TEST_F(CompactedCopyTest, ASearchFindsTheEpochsBehindTheLogEnd) {
  for (const wire::Epoch epoch : {1, 2, 4, 7}) overwrite(*source_, epoch, 3);
  EXPECT_THAT(search(7, 4).entries(),
              ElementsAre(EpochEntry{2, 3}, EpochEntry{4, 6}, EpochEntry{7, 9}));
  EXPECT_EQ(search(7, 0).entries(), source_->leader_epochs().entries());
}

TEST_F(CompactedCopyTest, ASearchEndsAtTheEarliestEpochOfTheLeader) {
  overwrite(*source_, 5, 3);
  source_->note_high_watermark(3);
  ASSERT_TRUE(source_->increment_log_start_offset(2).ok());
  EXPECT_THAT(search(5, 0).entries(), ElementsAre(EpochEntry{5, 2}));
}

TEST_F(CompactedCopyTest, AKillKeepsTheEpochsThatWereSyncedBeforeTheRecords) {
  for (const wire::Epoch epoch : {1, 2, 4}) overwrite(*source_, epoch, 3);
  seal_and_compact(*source_);
  auto log = open_named("copy");
  log->epochs().set_source(search(4, 0));
  EXPECT_TRUE(log->epochs().has_unsynced_source());
  sync(*log);
  EXPECT_FALSE(log->epochs().has_unsynced_source());
  ASSERT_TRUE(log->append_as_follower(source_->read({.max_bytes = 1 << 20})->records).ok());
  log.reset();
  EXPECT_EQ(open_named("copy")->leader_epochs().entries(), source_->leader_epochs().entries());
}

TEST_F(CompactedCopyTest, AKillKeepsTheEpochOfAGapThatRetentionHasMadeTheLogStart) {
  auto log = open_named("copy");
  const auto copy_batch = [&log](wire::Offset offset) {
    const auto batch = storage::testing::make_batch({.base_offset = offset, .leader_epoch = 2});
    return log->append_as_follower(batch).ok();
  };
  ASSERT_TRUE(copy_batch(0));
  ASSERT_TRUE(log->roll().ok());
  ASSERT_TRUE(copy_batch(5));
  log->note_high_watermark(6);
  ASSERT_TRUE(log->increment_log_start_offset(1).ok());
  ASSERT_EQ(log->apply_retention().value(), 1U);
  log.reset();
  EXPECT_THAT(open_named("copy")->leader_epochs().entries(), ElementsAre(EpochEntry{2, 1}));
}

TEST_F(CompactedCopyTest, SoDoesAKillWhenTheFileHasOnlyAnOlderEpoch) {
  auto log = open_named("copy");
  overwrite(*log, 1, 1);
  ASSERT_TRUE(log->close().ok());
  log.reset();
  log = open_named("copy", /*is_clean=*/true, /*recovery_point=*/1);
  overwrite(*log, 2, 1);
  ASSERT_TRUE(log->roll().ok());
  const auto batch = storage::testing::make_batch({.base_offset = 5, .leader_epoch = 2});
  ASSERT_TRUE(log->append_as_follower(batch).ok());
  log->note_high_watermark(6);
  ASSERT_TRUE(log->increment_log_start_offset(2).ok());
  ASSERT_EQ(log->apply_retention().value(), 1U);
  log.reset();
  log = open_named("copy", /*is_clean=*/false, /*recovery_point=*/1);
  EXPECT_THAT(log->leader_epochs().entries(), ElementsAre(EpochEntry{2, 2}));
}

TEST_F(CompactedCopyTest, AMoveStartsOverIfAKillHasLostTheEpochsInAGap) {
  for (const wire::Epoch epoch : {1, 2}) overwrite(*source_, epoch, 3);
  seal_and_compact(*source_);
  auto log = open_named("copy");
  copy(*source_, *log);
  log.reset();
  log = open_named("copy");
  ASSERT_TRUE(start_future(*source_, *log).ok());
  copy(*source_, *log);
  expect_epochs_of_source(std::move(log));
}

TEST_F(CompactedCopyTest, ARecoveryKeepsTheEpochsInAGapThatSpansEmptySegments) {
  options_.segment_bytes = 100;  // compaction merges no segments
  auto log = open_named("copy");
  for (const wire::Epoch epoch : {0, 1, 2}) overwrite(*log, epoch, 2);
  seal_and_compact(*log);
  const auto expected = log->leader_epochs().entries();
  log.reset();
  EXPECT_EQ(open_named("copy")->leader_epochs().entries(), expected);
}

TEST_F(CompactedCopyTest, TheEpochsOfAnEarlierLeaderAreForgotten) {
  for (const wire::Epoch epoch : {1, 2}) overwrite(*source_, epoch, 3);
  auto log = open_named("copy");
  log->epochs().set_source(search(2, 0));
  sync(*log);
  ASSERT_TRUE(LogFollower(*log).start().ok());
  overwrite(*log, 0, 5);
  ASSERT_TRUE(log->close().ok());
  log.reset();
  EXPECT_THAT(open_named("copy", /*is_clean=*/true)->leader_epochs().entries(),
              ElementsAre(EpochEntry{0, 0}));
}

class CompactedReplicationTest : public ReplicationTest {};

TEST_F(CompactedReplicationTest, AFollowerAsksItsLeaderWhereTheEpochsInAGapBegin) {
  append(1);
  cut_ = {2};
  // What compaction has left of the epochs 1 to 3.
  Log& log = *broker(1).partition->log();
  const wire::Epoch first = image_.leader_epoch;
  storage::LeaderEpochs epochs;
  for (int i = 1; i <= 3; ++i) epochs.assign(first + i, wire::Offset{2} * i);
  log.epochs().set_source(epochs);
  ASSERT_TRUE(log.append_as_follower(
                     storage::testing::make_batch({.base_offset = 9, .leader_epoch = first + 3}))
                  .ok());
  const auto expected = log.leader_epochs().entries();
  ASSERT_EQ(expected.size(), 4);

  image_.leader_epoch += 3;
  cut_.clear();
  elect(1, /*isr=*/{1});
  settle(1'000);
  ASSERT_EQ(broker(2).end(), broker(1).end());
  EXPECT_EQ(broker(2).partition->log()->leader_epochs().entries(), expected);
  broker(2).restart();
  EXPECT_EQ(broker(2).partition->log()->leader_epochs().entries(), expected);
}

}  // namespace
}  // namespace cluster::replica
