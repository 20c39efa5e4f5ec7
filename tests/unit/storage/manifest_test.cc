// Files that change or vanish behind the broker's back: segments, transaction indexes, producer snapshots,
// leader epochs and the log start offset.
#include <map>
#include <memory>
#include <string>
#include <vector>

#include <gmock/gmock.h>

#include "storage/directory/checkpoints.h"
#include "tests/unit/storage/manifest_fixture.h"

namespace storage::testing {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::Not;
using ::testing::SizeIs;
using wire::Offset;

TEST_F(ManifestTest, EveryBitOfATransactionIndexIsChecked) {
  for (const Offset base : {4, 12}) {
    const std::string index = path(base, kTransactionIndexSuffix);
    for (size_t bit = 0; bit < 8 * AbortedTransaction::kSize; ++bit) {
      if (bit % 2 == 0) stop();
      std::string wrong = content(index);
      wrong[bit / 8] = static_cast<char>(wrong[bit / 8] ^ (1 << (bit % 8)));
      put(index, wrong);
      start();
      expect_aborted(base);
      settle();
    }
  }
}

TEST_F(ManifestTest, AMissingOrEmptyTransactionIndexIsRebuilt) {
  stop();
  ASSERT_TRUE(files_.remove(path(0, kTransactionIndexSuffix)).ok());
  put(path(8, kTransactionIndexSuffix), "");
  start();
  for (const Offset base : {0, 4, 8, 12}) expect_aborted(base);
  EXPECT_TRUE(is_whole());
}

TEST_F(ManifestTest, ARunningBrokerRebuildsATransactionIndex) {
  for (const bool queues_calls : {false, true}) {
    stop();
    services_.queues_calls = queues_calls;
    start();
    settle();
    const std::string index = path(4, kTransactionIndexSuffix);
    const std::string whole = content(index);
    ASSERT_TRUE(files_.remove(index).ok());
    expect_aborted(4);
    directories_->watch();
    disk_.run_all();
    EXPECT_EQ(content(index), whole);
  }
}

TEST_F(ManifestTest, ASegmentThatHasGrownDeletesNothing) {
  options_.retention_bytes = 50'000;
  for (const bool is_killed : {false, true}) {
    if (!is_killed) stop();
    const std::string whole = content(path(8, kLogSuffix));
    put(path(8, kLogSuffix), whole + std::string(100'000, '\0'));
    start();
    EXPECT_EQ(log_->apply_retention().value(), 0U);
    EXPECT_EQ(content(path(8, kLogSuffix)), whole);
    for (const Offset base : {0, 4, 8, 12}) expect_aborted(base);
    settle();
  }
}

TEST_F(ManifestTest, NorDoesOneThatIsNewerThanTheManifest) {
  const std::string manifest = content("/a/tweets-0/manifest");
  ASSERT_TRUE(log_->roll().ok());
  append(*log_);
  settle();
  put("/a/tweets-0/manifest", manifest);
  const std::string whole = content(path(12, kLogSuffix));
  put(path(12, kLogSuffix), whole + std::string(100'000, '\0'));
  start();
  EXPECT_EQ(content(path(12, kLogSuffix)), whole);
  EXPECT_EQ(log_->log_end_offset(), 17);
}

TEST_F(ManifestTest, NorDoesOneAfterACrashThatHasEmptiedTheManifest) {
  put("/a/tweets-0/manifest", "");
  const std::string whole = content(path(4, kLogSuffix));
  put(path(4, kLogSuffix), whole + std::string(100'000, '\0'));
  start();
  EXPECT_EQ(content(path(4, kLogSuffix)), whole);
}

TEST_F(ManifestTest, NorDoesOneThatHasGrownByWholeBatches) {
  ASSERT_TRUE(files_.remove("/a/tweets-0/manifest").ok());
  const std::string whole = content(path(4, kLogSuffix));
  for (const Offset stale : {0, 4}) {
    put(path(4, kLogSuffix), whole + content(path(stale, kLogSuffix)));
    start();
    EXPECT_EQ(content(path(4, kLogSuffix)), whole);
    put("/a/tweets-0/manifest", "");
  }
}

TEST_F(ManifestTest, NoTurnedBitInALengthOrAnOffsetPassesForGrowth) {
  const std::string whole = content(path(4, kLogSuffix));
  for (const Offset offset : {4, 6, 7}) {
    const auto batch = static_cast<size_t>((*log_->segments()[1].find(offset))->position);
    for (const size_t byte : {7U, 11U}) {
      for (int bit = 0; bit < 8; ++bit) {
        std::string damaged = whole;
        damaged[batch + byte] = static_cast<char>(damaged[batch + byte] ^ (1 << bit));
        put(path(4, kLogSuffix), damaged);
        put("/a/tweets-0/manifest", "");
        start();
        EXPECT_EQ(content(path(4, kLogSuffix)).size(), whole.size()) << byte << " " << bit;
      }
    }
    put(path(4, kLogSuffix), whole);
    start();
  }
}

TEST_F(ManifestTest, AWrongOffsetInASwapFileDeletesNoOtherSegment) {
  const auto last_batch = static_cast<size_t>((*log_->segments()[1].find(7))->position);
  stop();
  for (const auto suffix : {kOffsetIndexSuffix, kTimeIndexSuffix, kTransactionIndexSuffix})
    put(path(4, suffix) + ".swap", content(path(4, suffix)));
  std::string swap = content(path(4, kLogSuffix));
  swap[last_batch + 7] |= 8;
  put(path(4, kLogSuffix) + ".swap", swap);
  start();
  EXPECT_EQ(log_->segments().size(), 4U);
  expect_aborted(8);
}

TEST_F(ManifestTest, AWrongLogStartOffsetDeletesNothing) {
  ASSERT_TRUE(log_->increment_log_start_offset(1).ok());
  stop();
  const std::string checkpoint = join_path("/a", kLogStartOffsetFile);
  std::string text = content(checkpoint);
  text.replace(text.find("tweets 0 1"), 10, "tweets 0 9");
  put(checkpoint, text);
  start();
  EXPECT_EQ(log_->log_start_offset(), 1);
}

TEST_F(ManifestTest, ALostFirstSegmentDoesNotMoveTheLogStart) {
  stop();
  remove_segment(0);
  for (int starts = 0; starts < 2; ++starts) {
    start();
    EXPECT_EQ(log_->log_start_offset(), 0);
    expect_lost_segment(0, 4);
    stop();
  }
}

TEST_F(ManifestTest, NorDoesOneAfterAKillThatFollowsRetention) {
  options_.retention_bytes = log_->segments().size_bytes() - log_->segments()[0].size();
  log_->set_options(std::make_shared<LogOptions>(options_));
  log_->expiry().set_role(LogRole::kLeader);
  ASSERT_EQ(log_->apply_retention().value(), 1U);
  remove_segment(4);
  start();
  EXPECT_EQ(log_->log_start_offset(), 4);
  expect_lost_segment(4, 8);
}

TEST_F(ManifestTest, TheOnlyReplicaStartsWithTheFirstSegmentThatIsLeft) {
  remove_segment(0);
  remove_segment(4);
  start();
  ASSERT_TRUE(log_->accept_damage().ok());
  EXPECT_EQ(log_->log_start_offset(), 8);
  expect_aborted(8);
  stop();
  start();
  EXPECT_TRUE(is_whole());
}

TEST_F(ManifestTest, AShortSegmentIsNoticedWithoutItsIndexes) {
  stop();
  const std::string first_batch =
      content(path(4, kLogSuffix)).substr(0, make_batch({.count = 2}).size());
  remove_segment(4);
  put(path(4, kLogSuffix), first_batch);
  start();
  expect_lost_segment(6, 8);
}

TEST_F(ManifestTest, EmptiedCheckpointsHideNoLoss) {
  stop();
  for (const auto checkpoint : {kLogStartOffsetFile, kRecoveryPointFile})
    put(join_path("/a", checkpoint), "");
  remove_segment(8);
  remove_segment(12);
  start();
  EXPECT_EQ(log_->log_end_offset(), 8);
  EXPECT_TRUE(is_marked(SuspectMark::Cause::kLostEnd));
}

TEST_F(ManifestTest, ALostMarkerLeavesNoTransactionOpen) {
  ASSERT_TRUE(log_->roll().ok());
  abort_a_transaction(5);
  abort_a_transaction(6);
  ASSERT_TRUE(log_->roll().ok());
  append(*log_);
  log_->note_high_watermark(log_->log_end_offset());
  stop();
  const std::string whole = content(path(16, kLogSuffix));
  put(path(16, kLogSuffix), whole.substr(0, whole.size() - 10));
  start();
  expect_lost_segment(19, 20);
  EXPECT_FALSE(log_->first_unstable_offset().has_value());
}

TEST_F(ManifestTest, ACompactedLogIsCopiedAgainFromItsStart) {
  remove_segment(8);
  options_.compact = true;
  start();
  expect_lost_segment(8, 12);
  ASSERT_TRUE(log_->begin_copy(0).ok());
  EXPECT_EQ(log_->log_end_offset(), 0);
}

TEST_F(ManifestTest, ALostManifestHidesNeitherTheFirstSegmentNorAnIndex) {
  ASSERT_TRUE(files_.remove(join_path("/a/tweets-0", kManifestFile)).ok());
  remove_segment(0);
  ASSERT_TRUE(files_.remove(path(8, kTransactionIndexSuffix)).ok());
  start();
  EXPECT_EQ(log_->log_start_offset(), 0);
  expect_lost_segment(0, 4);
  expect_aborted(8);
}

TEST_F(ManifestTest, NorDoesItInADirectoryWhoseCheckpointsLackTheLog) {
  stop();
  ASSERT_TRUE(files_.remove(join_path("/a/tweets-0", kManifestFile)).ok());
  put(join_path("/a", kRecoveryPointFile), "0\n0\n");
  remove_segment(0);
  start();
  EXPECT_EQ(log_->log_start_offset(), 0);
  expect_lost_segment(0, 4);
}

TEST_F(ManifestTest, NorDoesAnEmptiedOneAfterACleanStop) {
  stop();
  put(join_path("/a/tweets-0", kManifestFile), "");
  remove_segment(0);
  ASSERT_TRUE(files_.remove(path(8, kTransactionIndexSuffix)).ok());
  start();
  expect_lost_segment(0, 4);
  expect_aborted(8);
}

TEST_F(ManifestTest, APowerCutThatTakesOnlyDeletedRecordsIsNoDamage) {
  const std::string synced = content(path(12, kLogSuffix));
  append(*log_, {.count = 5});
  log_->note_high_watermark(21);
  ASSERT_TRUE(log_->increment_log_start_offset(20).ok());
  log_->directory().write_checkpoints([](const wire::Status& /*status*/) {});
  disk_.run_all();
  put(path(12, kLogSuffix), synced);
  start();
  EXPECT_EQ(log_->log_start_offset(), 20);
  EXPECT_THAT(names("/a/tweets-0"), Not(Contains(::testing::EndsWith(".damaged"))));
}

TEST_F(ManifestTest, ABackupThatIsUnpackedOverTheLogLeavesNoSilentGap) {
  options_.compact = true;
  stop();
  std::map<std::string, std::string> backup;
  for (const std::string& name : names("/a/tweets-0"))
    backup[name] = content("/a/tweets-0/" + name);
  start();
  append(*log_);
  ASSERT_TRUE(log_->roll().ok());
  append(*log_);
  stop();
  for (const auto& [name, text] : backup) put("/a/tweets-0/" + name, text);
  start();
  expect_lost_segment(16, 17);
}

TEST_F(ManifestTest, TransactionsAreAbortedAtOffsetsThatTheLogHasLost) {
  stop();
  put(path(12, kLogSuffix), "");
  start();
  abort_a_transaction(9);
  const auto fetched = read(12);
  ASSERT_THAT(fetched->aborted, SizeIs(1));
  EXPECT_EQ(fetched->aborted.front().producer_id, 9);
}

TEST_F(ManifestTest, AnIndexThatIsGoneWithItsSegmentIsReported) {
  settle();
  std::vector<Offset> asked;
  log_->checks().set_listener([&asked](Offset offset) { asked.push_back(offset); });
  remove_segment(4);
  std::vector<AbortedTransaction> aborted;
  EXPECT_FALSE(log_->aborts().collect(1, 0, 8, aborted).ok());
  EXPECT_THAT(asked, ElementsAre(4));
}

TEST_F(ManifestTest, WhatTheBrokerHasDeletedIsNotMissed) {
  ASSERT_TRUE(log_->increment_log_start_offset(4).ok());
  ASSERT_EQ(*log_->apply_retention(), 1U);
  ASSERT_TRUE(log_->truncate_to(6).ok());
  append(*log_, {.count = 9});
  ASSERT_TRUE(log_->roll().ok());
  start();
  EXPECT_FALSE(log_->suspect_mark().has_value());
  EXPECT_EQ(log_->log_start_offset(), 4);
}

TEST_F(ManifestTest, WhatAnotherProgramHasDeletedIsNotMissed) {
  stop();
  remove_segment(0);
  put(join_path("/a", kLogStartOffsetFile), "0\n1\ntweets 0 5\n");
  remove_segment(8);
  start();
  EXPECT_TRUE(is_whole());
  EXPECT_EQ(log_->log_start_offset(), 5);
}

TEST_F(ManifestTest, ATornManifestSaysNothing) {
  stop();
  const std::string manifest = join_path("/a/tweets-0", kManifestFile);
  const std::string text = content(manifest);
  EXPECT_THAT(Manifest::parse(text)->segments, SizeIs(4));
  for (size_t size = 0; size < text.size(); ++size)
    EXPECT_FALSE(Manifest::parse(text.substr(0, size)).has_value());
  put(manifest, text.substr(0, 20));
  start();
  EXPECT_TRUE(is_whole());
}

TEST_F(ManifestTest, AnOpenTransactionOutlivesAllProducerSnapshots) {
  append(*log_, {.timestamp = clock_.wall_ms(),
                 .producer_id = 9,
                 .producer_epoch = 0,
                 .base_sequence = 0,
                 .transactional = true});
  for (const bool is_removed : {false, true}) {
    stop();
    for (const std::string& name : names("/a/tweets-0")) {
      if (!name.ends_with(kSnapshotSuffix)) continue;
      put(join_path("/a/tweets-0", name), "damaged");
      ASSERT_TRUE(!is_removed || files_.remove(join_path("/a/tweets-0", name)).ok());
    }
    start();
    EXPECT_EQ(log_->first_unstable_offset(), 16);
  }
}

class EpochsFileTest : public ManifestTest {
 protected:
  // Epoch 2 begins within a segment, and 5 with one.
  void SetUp() override {
    ManifestTest::SetUp();
    for (const wire::Epoch epoch : {2, 2, 5, 5}) {
      ASSERT_TRUE(log_->log_end_offset() != 20 || log_->roll().ok());
      append(*log_, {.count = 2, .timestamp = clock_.wall_ms()}, epoch);
    }
    settle();
  }
  void set_epoch(Offset segment, int64_t batch_position, char epoch) {
    constexpr size_t kLastByteOfEpoch = 15;
    std::string bytes = content(path(segment, kLogSuffix));
    bytes[static_cast<size_t>(batch_position) + kLastByteOfEpoch] = epoch;
    put(path(segment, kLogSuffix), bytes);
  }
  void expect_true_epochs() {
    EXPECT_THAT(log_->leader_epochs().entries(),
                ElementsAre(EpochEntry{0, 0}, EpochEntry{2, 16}, EpochEntry{5, 20}));
    EXPECT_EQ(log_->log_end_offset(), 24);
  }

  const std::string file_ = join_path("/a/tweets-0", kEpochsFile);
};

TEST_F(EpochsFileTest, EveryBitIsCheckedAfterACleanStop) {
  stop();
  for_each_turned_bit(file_, [this] {
    start();
    expect_true_epochs();
    stop();
  });
}

TEST_F(EpochsFileTest, EveryBitIsCheckedAfterAKill) {
  for_each_turned_bit(file_, [this] {
    start();
    expect_true_epochs();
    settle();
  });
}

TEST_F(EpochsFileTest, AManifestThatLagsDoesNotVouchForAnEpochThatHasMoved) {
  const std::string manifest = content("/a/tweets-0/manifest");
  append(*log_, {.count = 2, .timestamp = clock_.wall_ms()}, 7);
  settle();
  put("/a/tweets-0/manifest", manifest);
  put(file_, "0\n4\n0 0\n2 16\n5 20\n7 34\n");
  start();
  EXPECT_EQ(log_->leader_epochs().entries().back(), (EpochEntry{7, 24}));
}

TEST_F(EpochsFileTest, AKillThatTakesBackTheLogStartOffsetIsNoDamage) {
  // As it is written after the log start offset has moved to 17.
  put(file_, "0\n2\n2 17\n5 20\n");
  start();
  EXPECT_EQ(log_->log_start_offset(), 0);
  EXPECT_THAT(log_->leader_epochs().entries(), ElementsAre(EpochEntry{2, 17}, EpochEntry{5, 20}));
  EXPECT_TRUE(read(16).ok());
}

TEST_F(EpochsFileTest, AMissingFileIsRebuilt) {
  for (const bool is_clean : {false, true}) {
    if (is_clean) stop();
    ASSERT_TRUE(files_.remove(file_).ok());
    start();
    expect_true_epochs();
  }
}

TEST_F(EpochsFileTest, ADamagedBatchDoesNotChangeARightFile) {
  stop();
  set_epoch(20, 0, 4);
  start();
  expect_true_epochs();
}

TEST_F(EpochsFileTest, WithoutAManifestADamagedBatchHidesNoLaterEpochs) {
  const int64_t last_of_segment = (*log_->segments()[3].find(18))->position;
  stop();
  ASSERT_TRUE(files_.remove(join_path("/a/tweets-0", kManifestFile)).ok());
  set_epoch(12, last_of_segment, 64);
  start();
  expect_true_epochs();
}

TEST_F(EpochsFileTest, ARebuildGoesOnAfterDamage) {
  const int64_t position = log_->segments().active().size();
  for (const wire::Epoch epoch : {5, 7, 7, 7})
    append(*log_, {.timestamp = clock_.wall_ms(), .value_size = 5'000}, epoch);
  stop();
  put(file_, "damaged");
  constexpr size_t kSectorBytes = 512;
  put(path(20, kLogSuffix),
      content(path(20, kLogSuffix))
          .replace(static_cast<size_t>(position), kSectorBytes, std::string(kSectorBytes, '\0')));
  start();
  EXPECT_EQ(log_->leader_epochs().entries().back(), (EpochEntry{7, 25}));
  EXPECT_FALSE(is_whole());
}

TEST_F(ManifestTest, EpochsAreCheckedInALogThatHasNone) {
  append(**directories_->create({"plain", 0}, wire::Uuid{2, 2}, std::make_shared<LogOptions>()));
  stop();
  for_each_turned_bit(join_path("/a/plain-0", kEpochsFile), [this] {
    start();
    EXPECT_THAT(directories_->find({"plain", 0})->leader_epochs().entries(),
                ElementsAre(EpochEntry{0, 0}));
    stop();
  });
}

TEST_F(ManifestTest, ALogOfOnePlainSegmentHasNone) {
  append(**directories_->create({"plain", 0}, wire::Uuid{2, 2}, std::make_shared<LogOptions>()));
  stop();
  EXPECT_THAT(names("/a/plain-0"), Not(Contains(kManifestFile)));
}

}  // namespace
}  // namespace storage::testing
