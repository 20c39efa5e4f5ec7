// Damage that misleads a start about producers or offsets.  Only a new copy of the log corrects that.
#include <map>
#include <string>
#include <tuple>

#include "tests/unit/storage/manifest_fixture.h"

namespace storage::testing {
namespace {

using wire::Offset;
using Cause = SuspectMark::Cause;

// In a batch.
constexpr size_t kLastByteOfOffset = 7;
constexpr size_t kLastByteOfEpoch = 15;
constexpr size_t kMagicByte = 16;

class UntrustedLogTest : public ManifestTest {
 protected:
  // Unlike Log::accept_damage() it takes no snapshot, so the next start replays the same batches.
  void remove_mark() {
    ASSERT_TRUE(log_->suspect_mark().has_value());
    ASSERT_TRUE(files_.remove(log_->folder().path_of(log_->suspect_mark()->file_name())).ok());
  }
};

TEST_F(UntrustedLogTest, DamageThatHidesProducersFromAStartMarksTheLog) {
  for (int i = 0; i < 3; ++i) append(*log_, {.value_size = 5'000});
  settle();
  const auto file = *files_.open(path(12, kLogSuffix), OpenMode::kUpdate);
  ASSERT_TRUE(file->write(0, wire::Bytes::adopt(std::string(512, '\0'))).ok());
  start();
  ASSERT_TRUE(is_marked(Cause::kWrongState));
  EXPECT_EQ(log_->suspect_mark()->first_offset, 12);
}

TEST_F(UntrustedLogTest, SoDoesEachTurnedBitOfAProducersBatchThatAStartReplays) {
  append(*log_, {.value_size = 5'000});
  append(*log_);
  settle();
  const auto first = static_cast<size_t>((*log_->segments().active().find(14))->position);
  const std::string whole = content(path(12, kLogSuffix));
  // The attributes, and the id, epoch and sequence of the producer.
  for (const size_t byte : {22U, 43U, 50U, 52U, 56U}) {
    for (int bit = 0; bit < 8; ++bit) {
      std::string damaged = whole;
      damaged[first + byte] = static_cast<char>(damaged[first + byte] ^ (1 << bit));
      put(path(12, kLogSuffix), damaged);
      start();
      EXPECT_TRUE(is_marked(Cause::kWrongState)) << byte << " " << bit;
      remove_mark();
    }
  }
}

TEST_F(UntrustedLogTest, SoDoesAWrongOffsetOrFormatThatNoChecksumCovers) {
  append(*log_, {.value_size = 5'000});
  append(*log_);
  settle();
  const std::string whole = content(path(12, kLogSuffix));
  // Of a record in a transaction, and of its marker.
  for (const Offset offset : {14, 15}) {
    const auto first = static_cast<size_t>((*log_->segments().active().find(offset))->position);
    for (const size_t byte : {kLastByteOfOffset, kMagicByte}) {
      for (int bit = 0; bit < 8; ++bit) {
        std::string damaged = whole;
        damaged[first + byte] = static_cast<char>(damaged[first + byte] ^ (1 << bit));
        put(path(12, kLogSuffix), damaged);
        start();
        EXPECT_TRUE(is_marked(Cause::kWrongState)) << offset << " " << byte << " " << bit;
        remove_mark();
      }
    }
    put(path(12, kLogSuffix), whole);
  }
}

TEST_F(UntrustedLogTest, CommittedRecordsAreNotReadFromSuchALogWhileItHasOtherReplicas) {
  log_->mark_suspect(Cause::kWrongState, 14);
  expect_aborted(12);
  log_->checks().set_listener([](Offset /*offset*/) {});
  EXPECT_EQ(read(12).error().code, wire::ErrorCode::kKafkaStorageError);
  EXPECT_TRUE(log_->read({.offset = 12, .max_bytes = 1 << 20}).ok());
}

TEST_F(UntrustedLogTest, TheMarkOutlastsRepairsAndRestartsUntilTheLogIsCopiedAgain) {
  const auto marker_end = static_cast<size_t>(log_->segments().active().size());
  append(*log_, {.value_size = 5'000});
  append(*log_);
  settle();
  const std::string whole = content(path(12, kLogSuffix));
  put(path(12, kLogSuffix), std::string(whole).replace(marker_end - 2, 2, "??"));
  start();
  put(path(12, kLogSuffix), whole);
  stop();
  start();
  ASSERT_TRUE(is_marked(Cause::kWrongState));
  ASSERT_TRUE(log_->begin_copy(0).ok());
  EXPECT_EQ(log_->log_end_offset(), 12);
  settle();
  ASSERT_TRUE(log_->end_copy(KeptFiles::kDelete).ok());
  stop();
  start();
  EXPECT_TRUE(is_whole());
}

// An operator has copied it from a running broker to one that was stopped cleanly.
class PaddedCopyTest : public ManifestTest {
 protected:
  void SetUp() override {
    ManifestTest::SetUp();
    append(*log_, {.value_size = 5'000});
    last_batch_ = static_cast<size_t>(log_->segments().active().size());
    append(*log_, {.count = 2});
    stop();
    whole_ = content(path(12, kLogSuffix));
  }
  void start_with(std::string bytes, size_t size = 8'192) {
    bytes.resize(size);
    put(path(12, kLogSuffix), bytes);
    start();
  }
  void forget_offsets() {
    put("/a/recovery-point-offset-checkpoint", "0\n0\n");
    put("/a/replication-offset-checkpoint", "0\n0\n");
  }

  size_t last_batch_ = 0;
  std::string whole_;
};

TEST_F(PaddedCopyTest, LosesOnlyItsPadding) {
  forget_offsets();
  start_with(whole_);
  EXPECT_TRUE(is_whole());
  EXPECT_EQ(log_->log_end_offset(), 19);
  EXPECT_EQ(content(path(12, kLogSuffix)), whole_);
  EXPECT_FALSE(files_.exists(path(19, kDamagedSuffix)));
}

TEST_F(PaddedCopyTest, IsDamagedIfTheZerosReplaceACheckpointedBatch) {
  start_with(whole_.substr(0, last_batch_));
  EXPECT_TRUE(is_marked(Cause::kLostEnd));
}

TEST_F(PaddedCopyTest, IsDamagedIfTheZerosBeginWithinABatch) {
  forget_offsets();
  start_with(whole_.substr(0, last_batch_ + 65));
  EXPECT_TRUE(is_marked(Cause::kLostEnd));
}

TEST_F(PaddedCopyTest, IsDamagedIfItsLastBatchHasALoweredOffset) {
  forget_offsets();
  whole_[last_batch_ + kLastByteOfOffset] = 13;
  start_with(whole_);
  EXPECT_TRUE(is_marked(Cause::kLostEnd));
}

TEST_F(PaddedCopyTest, IsDamagedIfTheZerosFillAWholePage) {
  start_with(whole_, 12'288);
  EXPECT_TRUE(is_marked(Cause::kLostEnd));
}

// A follower would go on after it, and never copy the records before.
class RaisedLastBatchTest : public ManifestTest {
 protected:
  void SetUp() override {
    ManifestTest::SetUp();
    append(*log_, {.value_size = 5'000});
    position_ = static_cast<size_t>(log_->segments().active().size());
    append(*log_, {.count = 2});
  }
  void raise_and_start() {
    std::string bytes = content(path(12, kLogSuffix));
    bytes[position_ + kLastByteOfOffset] = 17 + 32;
    put(path(12, kLogSuffix), bytes);
    start();
  }
  void expect_cut_as_damage() {
    raise_and_start();
    EXPECT_EQ(log_->log_end_offset(), 17);
    EXPECT_TRUE(files_.exists(path(17, kDamagedSuffix)));
    EXPECT_TRUE(is_marked(Cause::kLostEnd));
  }

  size_t position_ = 0;
};

TEST_F(RaisedLastBatchTest, IsCutOffAfterAKill) {
  settle();
  expect_cut_as_damage();
}

TEST_F(RaisedLastBatchTest, IsCutOffAfterACleanStop) {
  stop();
  expect_cut_as_damage();
}

TEST_F(RaisedLastBatchTest, IsATornEndAfterTheCheckpoint) {
  raise_and_start();
  EXPECT_EQ(log_->log_end_offset(), 17);
  EXPECT_TRUE(files_.exists(path(17, kDamagedSuffix)));
  EXPECT_FALSE(log_->suspect_mark().has_value());
}

TEST_F(RaisedLastBatchTest, MayBeAGapThatAnotherProgramHasCopied) {
  put("/a/log-start-offset-checkpoint", "0\n0\n");
  raise_and_start();
  EXPECT_EQ(log_->log_end_offset(), 17 + 32 + 2);
  EXPECT_EQ(log_->checks().unconfirmed().value().fetch_offset, 17);
}

TEST_F(UntrustedLogTest, ALoweredOffsetBeforeTheLastBatchIsNoGapThatAFollowerAsksFor) {
  const auto lowered = static_cast<size_t>(log_->segments().active().size());
  for (int i = 0; i < 2; ++i) append(*log_);
  stop();
  std::string bytes = content(path(12, kLogSuffix));
  bytes[lowered + kLastByteOfOffset] = 13;
  put(path(12, kLogSuffix), bytes);
  start();
  EXPECT_EQ(log_->log_end_offset(), 18);
  EXPECT_FALSE(log_->checks().unconfirmed().has_value());
}

TEST_F(UntrustedLogTest, ALastBatchThatBeginsAnEpochIsInDoubtUntilItIsCommittedAndCheckpointed) {
  ASSERT_TRUE(log_->append_as_leader(make_batch(), 1).ok());
  disk_.run_all();
  start();
  EXPECT_TRUE(log_->checks().unconfirmed().has_value());
  stop();
  start();
  EXPECT_TRUE(log_->checks().unconfirmed().has_value());
  log_->note_high_watermark(17);
  stop();
  start();
  EXPECT_FALSE(log_->checks().unconfirmed().has_value());
}

TEST_F(UntrustedLogTest, AReadOfRecentRecordsDoesNotGetAnOldBatchThatHasMovedThere) {
  const auto raised = static_cast<size_t>(log_->segments().active().size());
  append(*log_, {.count = 3});
  append(*log_);
  stop();
  std::string bytes = content(path(12, kLogSuffix));
  bytes[raised + kLastByteOfOffset] = 16 + 2;
  put(path(12, kLogSuffix), bytes);
  start();
  log_->checks().set_listener([](Offset /*offset*/) {});
  ASSERT_FALSE(read(16).ok());
  append(*log_);
  const auto fetched = read(20);
  EXPECT_TRUE(!fetched || wire::RecordBatchView::trusted(fetched->records).base_offset() == 20);
  const auto listed = log_->list_batches({.offset = 20, .max_bytes = 1 << 20}, 20);
  EXPECT_TRUE(!listed || listed->batches.front().first_offset == 20) << "for a share consumer";
}

TEST_F(UntrustedLogTest, DamageAmongDeletedRecordsThatHidesTheLogStartCannotBeOverwritten) {
  ASSERT_TRUE(log_->increment_log_start_offset(6).ok());
  const wire::Bytes copy = wire::Bytes::copy(read(6)->records.span());
  stop();
  put(path(4, kLogSuffix), std::string(30, '\0') + content(path(4, kLogSuffix)).substr(30));
  start();
  log_->checks().set_listener([](Offset /*offset*/) {});
  ASSERT_FALSE(read(6).ok());
  EXPECT_EQ(log_->checks().repair(4, copy).value(), LogChecks::Repair::kImpossible);
}

TEST_F(UntrustedLogTest, ARecentBatchThatBeginsAnEpochIsChecked) {
  log_->checks().set_listener([](Offset /*offset*/) {});
  ASSERT_TRUE(read(12).ok());
  for (int i = 0; i < 3; ++i) append(*log_, {.value_size = 5'000});
  ASSERT_TRUE(log_->append_as_leader(make_batch({}), 1).ok());
  EXPECT_FALSE(log_->checks().applies_to(18));
  EXPECT_TRUE(log_->checks().applies_to(19));
}

TEST_F(UntrustedLogTest, ALastBatchInWhichTheLogStartsIsInDoubtAfterACrash) {
  ASSERT_TRUE(log_->truncate_fully_and_start_at(21).ok());
  settle();
  const wire::Bytes batch = make_batch({.count = 3, .base_offset = 19, .leader_epoch = 1});
  ASSERT_TRUE(log_->append_as_follower(batch).ok());
  start();
  EXPECT_TRUE(log_->checks().unconfirmed().has_value());
}

TEST_F(UntrustedLogTest, ALastBatchThatWasCopiedAfterAGapStays) {
  options_.compact = true;
  ASSERT_TRUE(log_->append_as_follower(make_batch({.base_offset = 30, .leader_epoch = 0})).ok());
  disk_.run_all();
  for (int i = 0; i < 2; ++i) {
    start();
    EXPECT_EQ(log_->log_end_offset(), 31);
    EXPECT_FALSE(log_->suspect_mark().has_value());
  }
}

TEST_F(UntrustedLogTest, ARecoveryTakesNoEpochFromABatchBelowTheCheckpoint) {
  const auto marker = static_cast<size_t>((*log_->segments().active().find(15))->position);
  std::string bytes = content(path(12, kLogSuffix));
  bytes[marker + kLastByteOfEpoch] = 4;
  put(path(12, kLogSuffix), bytes);
  start();
  EXPECT_EQ(log_->leader_epochs().latest_epoch(), 0);
}

// The damaged batch, the epoch that it gets instead of 2, and the log start offset.
class DeletedEpochTest : public UntrustedLogTest,
                         public ::testing::WithParamInterface<std::tuple<Offset, int, Offset>> {};

TEST_P(DeletedEpochTest, DoesNotMisleadARecovery) {
  const auto [damaged, epoch, log_start] = GetParam();
  for (int i = 0; i < 4; ++i) append(*log_, {}, /*epoch=*/2);
  const auto batch = static_cast<size_t>((*log_->segments().active().find(damaged))->position);
  log_->note_high_watermark(20);
  ASSERT_TRUE(log_->increment_log_start_offset(log_start).ok());
  stop();
  std::string bytes = content(path(12, kLogSuffix));
  bytes.at(batch + kLastByteOfEpoch) = static_cast<char>(epoch);
  put(path(12, kLogSuffix), bytes);
  start();
  start();  // after a crash
  EXPECT_FALSE(log_->suspect_mark().has_value());
  EXPECT_EQ(log_->log_end_offset(), 20);
  EXPECT_EQ(log_->leader_epochs().latest_epoch().value_or(2), 2);
}

INSTANTIATE_TEST_SUITE_P(Batches, DeletedEpochTest,
                         ::testing::Values(std::tuple(17, 34, 19), std::tuple(18, 34, 19),
                                           std::tuple(17, 0, 19), std::tuple(18, 0, 19),
                                           std::tuple(19, 34, 20)));

TEST_F(UntrustedLogTest, ALogIsCopiedAgainIfOneBatchAndTheEpochsFileContradictEachOther) {
  ASSERT_TRUE(log_->append_as_leader(make_batch(), 1).ok());
  stop();
  put("/a/tweets-0/leader-epoch-checkpoint", "0\n2\n0 0\n3 16\n");
  start();
  EXPECT_TRUE(is_marked(Cause::kWrongState));
  EXPECT_EQ(log_->suspect_mark().value().first_offset, 16);
}

TEST_F(UntrustedLogTest, AStartReplacesAnEpochsFileThatSeveralBatchesContradict) {
  stop();
  const std::string file = "/a/tweets-0/leader-epoch-checkpoint";
  const std::string whole = content(file);
  put(file, "0\n1\n3 0\n");
  start();
  EXPECT_FALSE(log_->suspect_mark().has_value());
  EXPECT_EQ(content(file), whole);
}

TEST_F(UntrustedLogTest, AStartReplacesAnEpochsFileThatCannotBeRead) {
  options_.compact = true;
  settle();
  const std::string file = join_path("/a/tweets-0", kEpochsFile);
  const std::string whole = content(file);
  put(file, "?");
  put("/a/recovery-point-offset-checkpoint", "0\n0\n");
  start();
  EXPECT_FALSE(log_->suspect_mark().has_value());
  EXPECT_EQ(content(file), whole);
}

TEST_F(UntrustedLogTest, ABatchWhoseOffsetIsRaisedBeyondTheLogEndContradictsTheEpochsFile) {
  ASSERT_TRUE(log_->append_as_leader(make_batch(), 1).ok());
  stop();
  ASSERT_TRUE(files_.remove("/a/tweets-0/manifest").ok());
  std::string bytes = content(path(0, kLogSuffix));
  bytes[kLastByteOfOffset] = 64;
  put(path(0, kLogSuffix), bytes);
  start();
  EXPECT_TRUE(is_marked(Cause::kWrongState));
}

TEST_F(UntrustedLogTest, ARecoveryThatEndsTheLogAfterARaisedBatchCutsThatToo) {
  append(*log_, {.value_size = 5'000});
  const auto indexed = static_cast<size_t>(log_->segments().active().size());
  for (int i = 0; i < 4; ++i) append(*log_, {.count = 2});
  settle();
  std::string bytes = content(path(12, kLogSuffix));
  bytes[indexed + kLastByteOfOffset] = 17 + 2;
  put(path(12, kLogSuffix), bytes);
  start();
  EXPECT_EQ(log_->log_end_offset(), 17);
  EXPECT_TRUE(is_marked(Cause::kLostEnd));
}

TEST_F(UntrustedLogTest, ARaisedBatchThatEndsASegmentNewerThanTheManifestIsLeftToARead) {
  const std::string manifest = content("/a/tweets-0/manifest");
  const auto raised = static_cast<size_t>(log_->segments().active().size());
  append(*log_, {.count = 4});
  ASSERT_TRUE(log_->roll().ok());
  append(*log_);
  settle();
  put("/a/tweets-0/manifest", manifest);
  std::string bytes = content(path(12, kLogSuffix));
  bytes[raised + kLastByteOfOffset] = 16 + 4;
  put(path(12, kLogSuffix), bytes);
  start();
  expect_invariants(log_->check_invariants());
  EXPECT_EQ(log_->log_end_offset(), 21);
  Offset damage = wire::kNoOffset;
  log_->checks().set_listener([&damage](Offset offset) { damage = offset; });
  EXPECT_FALSE(read(16).ok());
  EXPECT_EQ(damage, 16);
}

TEST_F(UntrustedLogTest, ATruncationEndsTheLogBeforeARaisedBatchThatHasAnIndexEntry) {
  append(*log_, {.value_size = 5'000});
  const auto indexed = static_cast<size_t>(log_->segments().active().size());
  for (int i = 0; i < 4; ++i) append(*log_, {.count = 2});
  settle();
  const auto file = *files_.open(path(12, kLogSuffix), OpenMode::kUpdate);
  const auto position = static_cast<int64_t>(indexed + kLastByteOfOffset);
  ASSERT_TRUE(file->write(position, wire::Bytes::adopt(std::string(1, 17 + 32))).ok());
  ASSERT_TRUE(log_->truncate_to(23).ok());
  EXPECT_EQ(log_->log_end_offset(), 17);
}

TEST_F(UntrustedLogTest, AReplicaThatTruncatesAfterADamagedHeaderEndsBeforeItsSegment) {
  const auto damaged = static_cast<size_t>(log_->segments().active().size());
  for (int i = 0; i < 3; ++i) append(*log_);
  stop();
  std::string bytes = content(path(12, kLogSuffix));
  start();
  bytes[damaged + kMagicByte] = 10;
  const auto file = *files_.open(path(12, kLogSuffix), OpenMode::kUpdate);
  ASSERT_TRUE(file->write(0, wire::Bytes::copy(bytes)).ok());
  log_->checks().set_listener([](Offset /*offset*/) {});
  ASSERT_TRUE(log_->truncate_to(18).ok());
  EXPECT_EQ(log_->log_end_offset(), 12);
  EXPECT_TRUE(is_marked(Cause::kLostEnd));
  EXPECT_TRUE(log_->directory().online());
}

class MovedBatchTest : public ManifestTest,
                       public ::testing::WithParamInterface<std::tuple<Offset, int>> {};

// The batches 16 to 23 have a record each, and some have an index entry.
TEST_P(MovedBatchTest, ATruncationTakesNoBatchForTheOneAfterIt) {
  const auto [moved, by] = GetParam();
  std::map<Offset, int64_t> positions{{12, 0}};
  for (Offset offset = 16; offset < 24; ++offset) {
    positions[offset] = log_->segments().active().size();
    append(*log_, {.value_size = 1'500});
  }
  stop();
  start();
  const auto file = *files_.open(path(12, kLogSuffix), OpenMode::kUpdate);
  const std::string wrong(1, static_cast<char>(moved + by));
  const int64_t position = positions.at(moved) + static_cast<int64_t>(kLastByteOfOffset);
  ASSERT_TRUE(file->write(position, wire::Bytes::copy(wrong)).ok());
  log_->checks().set_listener([](Offset /*offset*/) {});
  ASSERT_TRUE(log_->truncate_to(moved + 2).ok());
  // Before the last index entry the damage stays, until a read finds it.
  ASSERT_EQ(log_->log_end_offset(), log_->suspect_mark() ? 12 : moved + 2);
  EXPECT_EQ(log_->segments()[3].size(), positions.at(log_->log_end_offset()));
}

INSTANTIATE_TEST_SUITE_P(Offsets, MovedBatchTest,
                         ::testing::Combine(::testing::Range<Offset>(16, 22),
                                            ::testing::Values(1, 32)));

TEST_F(UntrustedLogTest, ACleanStopDoesNotConfirmALastBatch) {
  append(*log_, {}, /*epoch=*/1);
  start();
  stop();
  start();
  EXPECT_EQ(log_->checks().unconfirmed().value().base_offset, 16);
}

TEST_F(UntrustedLogTest, AnEpochThatIsRebuiltAfterAGapIsAGuess) {
  options_.compact = true;
  ASSERT_TRUE(log_->append_as_follower(make_batch({.base_offset = 20, .leader_epoch = 1})).ok());
  stop();
  ASSERT_TRUE(files_.remove(join_path("/a/tweets-0", kEpochsFile)).ok());
  start();
  EXPECT_TRUE(is_marked(Cause::kWrongState));
}

TEST_F(UntrustedLogTest, AnEpochThatACrashRecoveryFindsAfterAGapIsAGuess) {
  options_.compact = true;
  ASSERT_TRUE(log_->append_as_follower(make_batch({.base_offset = 20, .leader_epoch = 1})).ok());
  settle();
  put(join_path("/a/tweets-0", kEpochsFile), "?");
  put("/a/recovery-point-offset-checkpoint", "0\n0\n");
  start();
  EXPECT_TRUE(is_marked(Cause::kWrongState));
}

TEST_F(UntrustedLogTest, ALastBatchInTheEpochAndAtTheEndOfTheOneBeforeIsConfirmed) {
  start();
  EXPECT_FALSE(log_->checks().unconfirmed().has_value());
}

}  // namespace
}  // namespace storage::testing
