// A suspect log: its mark, its readers, the copy from a whole replica, and the acceptance of its losses.
#include <string>
#include <vector>

#include "tests/unit/storage/faulty/faulty_file_system.h"
#include "tests/unit/storage/manifest_fixture.h"

namespace storage::testing {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::SizeIs;

class SuspectLogTest : public ManifestTest {
 protected:
  using Cause = SuspectMark::Cause;
  using GapReaders = LogChecks::GapReaders;

  void SetUp() override {
    ManifestTest::SetUp();
    for (wire::Offset base = 0; base < 16; base += 4)
      whole_.push_back(content(path(base, kLogSuffix)));
  }

  void start_as_replica() {
    start();
    log_->checks().set_listener([this](wire::Offset offset) { reported_.push_back(offset); });
  }
  void lose(const std::vector<wire::Offset>& bases) {
    for (const wire::Offset base : bases) remove_segment(base);
    start_as_replica();
  }
  void overwrite(wire::Offset batch, int64_t byte, char value) {
    Segment& segment = log_->segments()[log_->segments().index_of(batch)];
    const int64_t position = (*segment.find(batch))->position + byte;
    const auto file = *files_.open(segment.path(kLogSuffix), OpenMode::kUpdate);
    ASSERT_TRUE(file->write(position, wire::Bytes::adopt(std::string(1, value))).ok());
  }
  void copy_up_to(wire::Offset end) {
    while (log_->log_end_offset() < end) {
      ASSERT_TRUE(log_->roll().ok());
      const auto segment = static_cast<size_t>(log_->log_end_offset() / 4);
      ASSERT_TRUE(log_->append_as_follower(wire::Bytes::copy(whole_[segment])).ok());
    }
    settle();
  }

  std::vector<std::string> contents_of(std::string_view suffix) {
    std::vector<std::string> found;
    for (const std::string& name : names(log_->path())) {
      if (name.ends_with(suffix)) found.push_back(content(join_path(log_->path(), name)));
    }
    return found;
  }
  OffsetRange range() const { return {log_->log_start_offset(), log_->log_end_offset()}; }
  int64_t segment_bytes() const { return std::ssize(whole_.front()); }
  void expect_no_mark_after_a_kill_or_a_stop() {
    start();
    EXPECT_FALSE(log_->suspect_mark().has_value());
    stop();
    start();
    EXPECT_FALSE(log_->suspect_mark().has_value());
    EXPECT_THAT(log_->missing_offsets(), IsEmpty());
  }

  std::vector<std::string> whole_;  // the four segments
  std::vector<wire::Offset> reported_;
};

TEST_F(SuspectLogTest, TheNameHasTheWholeMark) {
  EXPECT_EQ(SuspectMark::parse("4-16-900.lost-segment.copying.suspect"),
            (SuspectMark{Cause::kLostSegment, 4, 16, true, 900}));
  for (const Cause cause : {Cause::kLostEnd, Cause::kLostSegment, Cause::kDamagedBatch,
                            Cause::kWrongState, Cause::kLateStart}) {
    const SuspectMark mark{.cause = cause, .end_offset = INT64_MAX};
    EXPECT_EQ(SuspectMark::parse(mark.file_name()), mark);
  }
  for (const char* name : {"", ".suspect", "4-16.lost-end.suspect", "04-16-0.lost-end.suspect",
                           "-4-16-0.lost-end.suspect", "4-16-0.other.suspect", "4-16-0.lost-end"})
    EXPECT_FALSE(SuspectMark::parse(name).has_value()) << name;
}

TEST_F(SuspectLogTest, FindingsMergeIntoOneMarkThatOutlastsAStop) {
  log_->mark_suspect(Cause::kLostEnd, 6, 20);
  EXPECT_TRUE(log_->syncs().needs_checkpoint_soon());
  log_->mark_suspect(Cause::kDamagedBatch, 9);
  EXPECT_EQ(log_->suspect_mark(), (SuspectMark{Cause::kDamagedBatch, 6, 20}));
  log_->mark_suspect(Cause::kWrongState, 14);
  log_->mark_suspect(Cause::kLostSegment, 4);
  stop();
  start();
  EXPECT_EQ(log_->suspect_mark(), (SuspectMark{Cause::kWrongState, 4, 20}));
  EXPECT_THAT(contents_of(kSuspectSuffix), SizeIs(1));
}

TEST_F(SuspectLogTest, NoTimeoutLetsAReaderSkipLostSegments) {
  lose({4, 8});
  EXPECT_THAT(log_->missing_offsets(), ElementsAre(OffsetRange{4, 12}));
  const ReadRequest of_follower{.offset = 4, .max_bytes = 1 << 20, .is_for_replica = true};
  for (int hour = 0; hour < 2; ++hour, clock_.advance(3'600'000)) {
    EXPECT_EQ(read(4).error().code, wire::ErrorCode::kKafkaStorageError);
    EXPECT_EQ(log_->read(of_follower).error().code, wire::ErrorCode::kKafkaStorageError);
  }
  log_->checks().let_pass_gaps(GapReaders::kFollowers);
  EXPECT_EQ(log_->read(of_follower)->records.view(), whole_[3]);
  EXPECT_FALSE(read(4).ok());
  log_->checks().let_pass_gaps(GapReaders::kAll);
  EXPECT_EQ(read(4)->records.view(), whole_[3]);
  EXPECT_THAT(reported_, IsEmpty());
}

TEST_F(SuspectLogTest, AFollowerThatMayPassReachesTheEndOfALogThatEndsInAGap) {
  ASSERT_TRUE(log_->roll().ok());
  settle();
  lose({12});
  const ReadRequest request{.offset = 12, .max_bytes = 1 << 20, .is_for_replica = true};
  EXPECT_FALSE(log_->read(request).ok());
  log_->checks().let_pass_gaps(GapReaders::kFollowers);
  const wire::Bytes last = log_->read(request)->records;
  const auto follower = open();
  ASSERT_TRUE(follower->append_as_follower(last).ok());
  EXPECT_EQ(follower->log_end_offset(), 16);
  EXPECT_EQ(follower->leader_epochs().latest_epoch(), 0);

  ASSERT_TRUE(log_->accept_damage().ok());
  start_as_replica();
  EXPECT_EQ(log_->read(request)->records.view(), last.view());
}

TEST_F(SuspectLogTest, WrongProducersHoldUpReadCommittedConsumersUnlessTheyMayPass) {
  start_as_replica();
  log_->mark_suspect(Cause::kWrongState, 14);
  EXPECT_EQ(read(12).error().code, wire::ErrorCode::kKafkaStorageError);
  log_->checks().let_pass_gaps(GapReaders::kAll);
  expect_aborted(12);
}

TEST_F(SuspectLogTest, ACopyKeepsTheDroppedSegmentsAcrossStartsUntilItEnds) {
  lose({4});
  EXPECT_EQ(log_->bytes_to_copy(), 3 * segment_bytes());
  ASSERT_TRUE(log_->begin_copy(0).ok());
  EXPECT_EQ(range(), (OffsetRange{0, 4}));
  copy_up_to(8);
  start();
  EXPECT_TRUE(log_->suspect_mark().value().is_copying);
  ASSERT_TRUE(log_->begin_copy(0).ok());
  EXPECT_THAT(log_->missing_offsets(), ElementsAre(OffsetRange{8, 16}));
  EXPECT_EQ(log_->bytes_to_copy(), 2 * segment_bytes());
  copy_up_to(16);
  EXPECT_THAT(contents_of(kKeptSuffix), ElementsAre(whole_[2], whole_[3]));

  ASSERT_TRUE(log_->end_copy(KeptFiles::kDelete).ok());
  disk_.run_all();
  for (const auto suffix : {kKeptSuffix, kDamagedSuffix, kDeletedSuffix})
    EXPECT_THAT(contents_of(suffix), IsEmpty()) << suffix;
  expect_no_mark_after_a_kill_or_a_stop();
  for (const wire::Offset base : {0, 4, 8, 12}) expect_aborted(base);
}

TEST_F(SuspectLogTest, NoCopyReplacesTheFilesOfAnEarlierOne) {
  for (int copy = 0; copy < 4; ++copy) {
    log_->mark_suspect(Cause::kDamagedBatch, 14);
    ASSERT_TRUE(log_->begin_copy(0).ok());
    copy_up_to(16);
    ASSERT_TRUE(copy % 2 == 0 || log_->end_copy(KeptFiles::kKeep).ok());
  }
  EXPECT_EQ(contents_of(kDamagedSuffix), std::vector(4, whole_[3]));
}

TEST_F(SuspectLogTest, ACopyTakesNoNameOfAFileThatAwaitsItsRemoval) {
  ASSERT_TRUE(create_empty_file(files_, path(12, "-1.deleted")).ok());
  log_->mark_suspect(Cause::kDamagedBatch, 14);
  ASSERT_TRUE(log_->begin_copy(0).ok());
  copy_up_to(16);
  EXPECT_TRUE(files_.exists(path(12, "-2.kept")));
}

TEST_F(SuspectLogTest, AFindingDuringTheCopyGoesBackOnlyAsFarAsItMust) {
  lose({0});
  ASSERT_TRUE(log_->begin_copy(0).ok());
  EXPECT_EQ(range(), (OffsetRange{0, 0}));
  copy_up_to(12);
  log_->mark_suspect(Cause::kDamagedBatch, 9);
  ASSERT_TRUE(log_->begin_copy(0).ok());
  EXPECT_THAT(log_->missing_offsets(), ElementsAre(OffsetRange{8, 16}));
}

// The lost end may have had a tombstone that the leader has removed since.
TEST_F(SuspectLogTest, ACompactedLogIsCopiedWholeEvenAfterALostEnd) {
  options_.compact = true;
  start();
  log_->mark_suspect(Cause::kLostEnd, 16, 20);
  EXPECT_EQ(log_->bytes_to_copy(), log_->size_bytes());
  ASSERT_TRUE(log_->begin_copy(0).ok());
  EXPECT_EQ(range(), (OffsetRange{0, 0}));
  EXPECT_EQ(contents_of(kKeptSuffix), whole_);
}

TEST_F(SuspectLogTest, ACopyFollowsTheStartOfItsLeaderAndKeepsOnlyTheOldFiles) {
  // Its producers may have been replayed across the gap.
  ASSERT_TRUE(files_.remove(path(8, kSnapshotSuffix)).ok());
  lose({4});
  ASSERT_TRUE(log_->begin_copy(8).ok());
  EXPECT_EQ(range(), (OffsetRange{8, 8}));
  copy_up_to(12);
  ASSERT_TRUE(log_->truncate_fully_and_start_at(20).ok());
  start();
  EXPECT_TRUE(log_->suspect_mark().value().is_copying);
  EXPECT_THAT(contents_of(kKeptSuffix), ElementsAre(whole_[0], whole_[2], whole_[3]));
  EXPECT_THAT(log_->missing_offsets(), IsEmpty());
}

TEST_F(SuspectLogTest, AnEmptyLogThatStartsLateGoesBackToTheStartOfItsLeader) {
  ASSERT_TRUE(log_->truncate_fully_and_start_at(16).ok());
  settle();
  log_->mark_suspect(Cause::kLateStart, 4);
  ASSERT_TRUE(log_->begin_copy(4).ok());
  start();
  EXPECT_EQ(range(), (OffsetRange{4, 4}));
  EXPECT_THAT(contents_of(kKeptSuffix), IsEmpty());
}

// Its producers may have been replayed across the gap.
TEST_F(SuspectLogTest, ALogWhoseGapIsDeletedStaysSuspectAndIsCopiedWhole) {
  lose({4});
  ASSERT_TRUE(log_->increment_log_start_offset(8).ok());
  ASSERT_EQ(log_->apply_retention().value(), 2U);
  EXPECT_THAT(log_->missing_offsets(), IsEmpty());
  ASSERT_TRUE(log_->begin_copy(8).ok());
  EXPECT_EQ(range(), (OffsetRange{8, 8}));
}

TEST_F(SuspectLogTest, ItDeletesWhatItsLeaderHasDeletedAndThenNeedsLessRoom) {
  log_->mark_suspect(Cause::kDamagedBatch, 1);
  ASSERT_TRUE(log_->follow_leader_start(10).ok());
  EXPECT_EQ(range(), (OffsetRange{10, 16}));
  EXPECT_EQ(contents_of(kLogSuffix), (std::vector{whole_[2], whole_[3]}));
  EXPECT_EQ(log_->bytes_to_copy(), (3 * segment_bytes() + 1) / 2);
  ASSERT_TRUE(log_->follow_leader_start(20).ok());
  EXPECT_EQ(log_->bytes_to_copy(), 0);
  start();
  EXPECT_EQ(range(), (OffsetRange{20, 20}));
  EXPECT_TRUE(log_->suspect_mark().has_value());
  EXPECT_THAT(contents_of(kKeptSuffix), IsEmpty());
}

TEST_F(SuspectLogTest, AnUnfinishedCopyNeedsNoRoomForWhatItsLeaderHasDeleted) {
  log_->mark_suspect(Cause::kDamagedBatch, 1);
  ASSERT_TRUE(log_->begin_copy(4).ok());
  EXPECT_EQ(log_->bytes_to_copy(), 3 * segment_bytes());
  copy_up_to(8);
  ASSERT_TRUE(log_->follow_leader_start(6).ok());
  EXPECT_EQ(log_->bytes_to_copy(), 2 * segment_bytes());
  ASSERT_TRUE(log_->follow_leader_start(12).ok());
  start();
  EXPECT_EQ(log_->bytes_to_copy(), segment_bytes());
}

TEST_F(SuspectLogTest, SegmentsThatAreLostBelowTheStartOfItsLeaderNeedNoCopy) {
  options_.compact = true;
  lose({0, 4});
  ASSERT_TRUE(log_->begin_copy(8).ok());
  start();
  EXPECT_EQ(range(), (OffsetRange{8, 16}));
  EXPECT_TRUE(log_->suspect_mark().value().is_copying);
  EXPECT_EQ(log_->bytes_to_copy(), 0);
  EXPECT_THAT(contents_of(kKeptSuffix), IsEmpty());
}

TEST_F(SuspectLogTest, TheSegmentsBeforeSuchALossAreKept) {
  lose({4});
  ASSERT_TRUE(log_->begin_copy(8).ok());
  EXPECT_EQ(range(), (OffsetRange{8, 16}));
  EXPECT_THAT(contents_of(kKeptSuffix), ElementsAre(whole_[0]));
}

TEST_F(SuspectLogTest, ALaterLossIsStillCopied) {
  lose({0, 8});
  ASSERT_TRUE(log_->begin_copy(4).ok());
  EXPECT_EQ(range(), (OffsetRange{4, 8}));
}

TEST_F(SuspectLogTest, ADamagedBatchIsNotForgottenWithALostSegment) {
  log_->mark_suspect(Cause::kDamagedBatch, 14);
  lose({0});
  ASSERT_TRUE(log_->begin_copy(4).ok());
  EXPECT_EQ(range(), (OffsetRange{4, 4}));
}

TEST_F(SuspectLogTest, ACompactedLogThatHasAlsoLostItsEndIsCopiedWhole) {
  options_.compact = true;
  stop();
  lose({0, 12});
  ASSERT_TRUE(log_->begin_copy(4).ok());
  EXPECT_EQ(range(), (OffsetRange{4, 4}));
}

// Those records may never have been committed.
TEST_F(SuspectLogTest, ALogThatDivergesAtTheStartOfItsLeaderForgetsItsProducers) {
  log_->mark_suspect(Cause::kLostEnd, 16, 20);
  log_->note_high_watermark(0);
  ASSERT_TRUE(log_->follow_leader_start(12).ok());
  ASSERT_TRUE(log_->truncate_to(12).ok());
  EXPECT_TRUE(log_->producers().empty());
}

TEST_F(SuspectLogTest, ACopyGoesBackToDamageThatWouldMisleadTheProducers) {
  for (const wire::Offset base : {8, 12})
    ASSERT_TRUE(files_.remove(path(base, kSnapshotSuffix)).ok());
  overwrite(6, 65, '?');
  log_->mark_suspect(Cause::kDamagedBatch, 14);
  ASSERT_TRUE(log_->begin_copy(0).ok());
  EXPECT_EQ(range(), (OffsetRange{0, 4}));
}

TEST_F(SuspectLogTest, ACopyBeginsThoughFilesHaveVanishedSinceTheStart) {
  for (const wire::Offset base : {4, 8}) remove_segment(base);
  log_->mark_suspect(Cause::kLostSegment, 4);
  ASSERT_TRUE(log_->begin_copy(0).ok());
  EXPECT_THAT(contents_of(kKeptSuffix), ElementsAre(whole_[3]));
}

TEST_F(SuspectLogTest, ATruncationThatDamageStopsEarlyMarksTheLogAndKeepsTheSegment) {
  start_as_replica();
  // The magic byte, and the last byte of the base offset.
  for (const int64_t byte : {16, 7}) {
    overwrite(14, byte, 46);
    const std::string damaged = content(path(12, kLogSuffix));
    ASSERT_TRUE(log_->truncate_to(15).ok());
    ASSERT_EQ(log_->suspect_mark(), (SuspectMark{Cause::kLostEnd, 12, 15}));
    EXPECT_THAT(contents_of(kKeptSuffix), ElementsAre(damaged));
    ASSERT_TRUE(log_->accept_damage().ok());
    copy_up_to(16);
  }
}

TEST_F(SuspectLogTest, ATruncationThatReplaysProducersFromDamageMarksTheLog) {
  start_as_replica();
  overwrite(14, 65, '?');
  ASSERT_TRUE(log_->truncate_to(15).ok());
  EXPECT_EQ(log_->suspect_mark(), (SuspectMark{Cause::kWrongState, 14, 15}));
}

TEST_F(SuspectLogTest, AcceptedLossesAreNotFoundAgain) {
  lose({0, 8});
  ASSERT_TRUE(log_->accept_damage().ok());
  EXPECT_EQ(read(8)->records.view(), whole_[3]);
  expect_no_mark_after_a_kill_or_a_stop();
  EXPECT_EQ(range(), (OffsetRange{4, 16}));
  expect_aborted(4);
}

TEST_F(SuspectLogTest, AnAcceptedLostEndIsNotFoundAgain) {
  stop();
  lose({4, 12});
  EXPECT_THAT(log_->missing_offsets(), ElementsAre(OffsetRange{4, 8}, OffsetRange{12, 16}));
  ASSERT_TRUE(log_->accept_damage().ok());
  expect_no_mark_after_a_kill_or_a_stop();
  EXPECT_EQ(range(), (OffsetRange{0, 12}));
}

TEST_F(SuspectLogTest, AcceptedProducersAreNotReplayedFromTheDamageAgain) {
  for (int i = 0; i < 2; ++i) append(*log_, {.value_size = 5'000});
  settle();
  overwrite(14, 65, '?');
  start();
  ASSERT_EQ(log_->suspect_mark().value().cause, Cause::kWrongState);
  ASSERT_TRUE(log_->accept_damage().ok());
  expect_no_mark_after_a_kill_or_a_stop();
}

TEST_F(SuspectLogTest, AcceptingAnUnfinishedCopyDeletesNoOldSegment) {
  lose({8});
  ASSERT_TRUE(log_->begin_copy(0).ok());
  ASSERT_TRUE(log_->accept_damage().ok());
  expect_no_mark_after_a_kill_or_a_stop();
  EXPECT_THAT(contents_of(kDamagedSuffix), ElementsAre(whole_[3]));
}

TEST_F(SuspectLogTest, TheRoomForACopyLeavesAReserveToProducers) {
  FaultyFileSystem files(clock_);
  StorageServices services{files, clock_, random_, disk_};
  LogDirectory directory(services, "/small");
  const auto room = [&] {
    int64_t bytes = -1;
    directory.ask_room([&bytes](int64_t found) { bytes = found; });
    disk_.run_all();
    return bytes;
  };
  EXPECT_EQ(room(), INT64_MAX);
  files.set_space({.total_bytes = 1'000, .free_bytes = 300});
  EXPECT_EQ(room(), 200);
  files.set_space({.total_bytes = 1'000, .free_bytes = 50});
  EXPECT_EQ(room(), 0);
}

}  // namespace
}  // namespace storage::testing
