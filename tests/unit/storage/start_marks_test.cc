// Which findings of a start mark a log as suspect, and that no crash of that start loses the mark.
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include <gmock/gmock.h>

#include "tests/unit/storage/faulty/faulty_file_system.h"
#include "tests/unit/storage/log_fixture.h"
#include "wire/base/log.h"

namespace storage::testing {
namespace {

class StartMarksTest : public ::testing::Test {
 protected:
  using Cause = SuspectMark::Cause;
  struct Machine {
    wire::ManualClock clock;
    wire::SeededRandom random{1};
    ManualDiskExecutor disk;
    FaultyFileSystem files{clock};
    StorageServices services{files, clock, random, disk};
  };
  static constexpr const char* kFolder = "/data/tweets-0";

  // Each of hundreds of starts would log its finding.
  StartMarksTest() { wire::log::set_level(wire::log::Level::kOff); }
  ~StartMarksTest() override { wire::log::set_level(level_); }

  // A new disk with a closed log.  Its segments at 0, 4 and 8 have four batches each.
  void fill() {
    kill();
    machine_ = std::make_unique<Machine>();
    files_ = &machine_->files;
    ASSERT_TRUE(make_durable_directory(*files_, "/data").ok());
    how_ = {.name = {"tweets", 0},
            .path = kFolder,
            .options = std::make_shared<LogOptions>(),
            .topic_id = wire::Uuid{7, 8},
            .keeps_manifest = true,
            .trusts_manifest = true};
    ASSERT_TRUE(start());
    ASSERT_TRUE(append_segments(3));
    batch_size_ = static_cast<size_t>(log_->size_bytes() / 12);
    ASSERT_TRUE(log_->close().ok());
    kill();
    files_->keep_all();
    how_.clean_shutdown = true;
    how_.recovery_point = 12;
  }
  bool append_segments(int count) {
    for (int i = 0; i < 4 * count; ++i) {
      if (i % 4 == 0 && !log_->roll()) return false;
      if (!log_->append_as_leader(make_batch({.value_size = 300}), 0)) return false;
    }
    return true;
  }
  void kill() {
    log_.reset();
    directory_.reset();
  }
  // Only the first start follows the clean shutdown.
  bool start() {
    kill();
    directory_ = std::make_unique<LogDirectory>(machine_->services, "/data");
    auto log = Log::open(*directory_, how_);
    how_.clean_shutdown = false;
    if (log) log_ = std::move(*log);
    return log.ok();
  }
  std::string logged_by_start() {
    wire::log::set_level(wire::log::Level::kWarn);
    ::testing::internal::CaptureStderr();
    EXPECT_TRUE(start());
    return ::testing::internal::GetCapturedStderr();
  }
  // Adds segments at 12 and 16 that neither the checkpoint nor the manifest knows.
  void fill_past_checkpoint() {
    fill();
    ASSERT_TRUE(start());
    ASSERT_TRUE(append_segments(2));
    kill();
  }
  // After a kill, a power cut, or one that keeps a random part of what was not synced.
  void come_back(int way, int64_t call) {
    kill();
    how_.nothing_lost = way == 0;
    const auto seed = static_cast<uint64_t>(call * kWays + way);
    if (way == 0) return files_->keep_all();
    if (way == 1) return files_->lose_unsynced();
    way % 2 == 0 ? files_->lose_some_unsynced(seed) : files_->tear_unsynced(seed);
  }

  static std::string path(std::string_view name) { return join_path(kFolder, name); }
  static std::string segment(wire::Offset base) { return segment_file_name(base, kLogSuffix); }
  std::string content(std::string_view name) {
    return std::string(read_file(*files_, path(name))->view());
  }
  void put(std::string_view name, const std::string& text = "") {
    ASSERT_TRUE(replace_file(*files_, path(name), wire::Bytes::copy(text)).ok());
  }
  void remove(std::string_view name) { ASSERT_TRUE(files_->remove(path(name)).ok()); }
  void remove_index(wire::Offset base) { remove(segment_file_name(base, kOffsetIndexSuffix)); }
  void damage_batch(wire::Offset offset, size_t byte = 200) {
    const std::string name = segment(offset / 4 * 4);
    std::string bytes = content(name);
    bytes[static_cast<size_t>(offset % 4) * batch_size_ + byte] ^= 0x20;
    put(name, bytes);
  }
  std::vector<std::string> marks() {
    std::vector<std::string> names;
    const auto entries = files_->list(kFolder);
    for (const DirectoryEntry& entry : *entries) {
      const std::string& name = entry.name;
      if (name == "incomplete" || name.ends_with(".untrusted") || name.ends_with(kSuspectSuffix))
        names.push_back(name);
    }
    return names;
  }

  void expect_mark(Cause cause, wire::Offset first_offset) {
    ASSERT_TRUE(log_->suspect_mark().has_value());
    EXPECT_EQ(describe(log_->suspect_mark()->cause), describe(cause));
    EXPECT_EQ(log_->suspect_mark()->first_offset, first_offset);
    EXPECT_THAT(marks(), ::testing::ElementsAre(log_->suspect_mark()->file_name()));
  }
  // Stops the start after `damage` at each of its calls, and starts again.  Leaves the log of a start that
  // was not stopped.
  void expect_durable_mark(Cause cause, wire::Offset first_offset,
                           const std::function<void()>& damage) {
    const auto start_damaged = [&](Fault fault, int64_t call) {
      fill();
      damage();
      files_->keep_all();
      files_->plan(fault, call);
      return start();
    };
    ASSERT_TRUE(start_damaged(Fault::kNone, 0));
    const int64_t calls = files_->calls();
    for (int64_t call = 1; call <= calls + 1; ++call) {
      for (int way = 0; way < kWays && !HasFailure(); ++way) {
        SCOPED_TRACE(fmt::format("call {} of {}, way {}", call, calls, way));
        start_damaged(Fault::kStop, call);
        come_back(way, call);
        how_.nothing_lost = false;  // or it would not read the damage that is still there
        ASSERT_TRUE(start());
        expect_mark(cause, first_offset);
      }
    }
    ASSERT_TRUE(start_damaged(Fault::kNone, 0));
    expect_mark(cause, first_offset);
  }
  void expect_missing(wire::Offset first, wire::Offset end) {
    EXPECT_THAT(log_->missing_offsets(), ::testing::ElementsAre(OffsetRange{first, end}));
  }

  static constexpr int kWays = 6;
  const wire::log::Level level_ = wire::log::level();
  std::unique_ptr<Machine> machine_;
  FaultyFileSystem* files_ = nullptr;
  std::unique_ptr<LogDirectory> directory_;
  std::unique_ptr<Log> log_;
  LogOpen how_;
  size_t batch_size_ = 0;
};

TEST_F(StartMarksTest, ALostLastSegment) {
  expect_durable_mark(Cause::kLostEnd, 8, [this] { remove(segment(8)); });
  expect_missing(8, 12);
}

TEST_F(StartMarksTest, ALostSegmentThatOnlyTheManifestKnows) {
  expect_durable_mark(Cause::kLostSegment, 4, [this] {
    how_.clean_shutdown = false;
    how_.recovery_point = 0;
    remove(segment(4));
  });
  EXPECT_TRUE(files_->exists(path(segment_file_name(8, kDamagedSuffix))));
}

TEST_F(StartMarksTest, ALostSegmentBeforeATornEndThatEmptiesTheManifest) {
  expect_durable_mark(Cause::kLostSegment, 4, [this] {
    how_.clean_shutdown = false;
    remove(segment(4));
    put(segment(14));
  });
  EXPECT_THAT(log_->missing_offsets(),
              ::testing::ElementsAre(OffsetRange{4, 8}, OffsetRange{12, 14}));
}

TEST_F(StartMarksTest, AFirstSegmentThatIsLostWithTheManifest) {
  expect_durable_mark(Cause::kLostSegment, 0, [this] {
    remove(segment(0));
    remove(kManifestFile);
  });
  expect_missing(0, 4);
}

TEST_F(StartMarksTest, DamageAfterTheRecoveryPointThatWholeBatchesFollow) {
  expect_durable_mark(Cause::kLostEnd, 9, [this] {
    how_.clean_shutdown = false;
    how_.recovery_point = 8;
    damage_batch(9);
  });
}

TEST_F(StartMarksTest, ASegmentAfterTheDamageReplacesNoEarlierCopy) {
  fill_past_checkpoint();
  const std::string dropped = content(segment(16));
  put(segment_file_name(16, kDamagedSuffix), "earlier");
  damage_batch(13);
  ASSERT_TRUE(start());
  ASSERT_TRUE(content(segment_file_name(16, kDamagedSuffix)) == "earlier");
  ASSERT_TRUE(start());
  EXPECT_TRUE(content(segment_file_name(16, ".1.damaged")) == dropped);
}

TEST_F(StartMarksTest, DamageAtTheEndOfAClosedSegmentAfterTheRecoveryPointIsLogged) {
  fill_past_checkpoint();
  damage_batch(15);
  EXPECT_THAT(logged_by_start(), ::testing::HasSubstr("is damaged at offset 15"));
  EXPECT_EQ(log_->log_end_offset(), 15);
}

TEST_F(StartMarksTest, AClosedSegmentThatAPowerCutHasTornRaisesNoAlarm) {
  for (const bool keeps_size : {false, true}) {
    fill_past_checkpoint();
    std::string bytes = content(segment(12)).substr(0, 512);
    if (keeps_size) bytes.resize(4 * batch_size_);
    put(segment(12), bytes);
    EXPECT_EQ(logged_by_start(), "");
    EXPECT_LT(log_->log_end_offset(), 16);
  }
}

TEST_F(StartMarksTest, ARaisedOffsetOfTheLastBatch) {
  constexpr size_t kLowByteOfOffset = 7;
  expect_durable_mark(Cause::kLostEnd, 11, [this] { damage_batch(11, kLowByteOfOffset); });
  expect_missing(11, 12);
}

TEST_F(StartMarksTest, AClosedSegmentThatIsCutWhileItsIndexIsRebuilt) {
  for (const bool has_manifest : {true, false}) {
    expect_durable_mark(Cause::kLostSegment, 5, [&] {
      if (!has_manifest) remove(kManifestFile);
      remove_index(4);
      damage_batch(5);
    });
    expect_missing(5, 8);
    ASSERT_TRUE(start());
    expect_missing(5, 8);
  }
}

TEST_F(StartMarksTest, SuchASegmentAfterTheRecoveryPointOfAKill) {
  fill();
  put(kManifestFile);
  remove_index(4);
  damage_batch(7);
  how_.clean_shutdown = false;
  how_.nothing_lost = true;
  how_.recovery_point = 0;
  ASSERT_TRUE(start());
  expect_mark(Cause::kLostSegment, 7);
  expect_missing(7, 8);
}

TEST_F(StartMarksTest, AMarkWhoseNameCannotBeRead) {
  expect_durable_mark(Cause::kWrongState, 0, [this] { put("4-12.suspect"); });
}

TEST_F(StartMarksTest, NoMarkForARebuiltIndexOrForBytesAfterTheRecordsOfAClosedSegment) {
  fill();
  remove_index(0);
  remove_index(4);
  put(segment(4), content(segment(4)) + std::string(100, 'x'));
  ASSERT_TRUE(start());
  EXPECT_THAT(marks(), ::testing::IsEmpty());
  EXPECT_EQ(read_values(*log_, 0).size(), 12U);
}

TEST_F(StartMarksTest, NoMarkForATornWrite) {
  bool is_done = false;
  for (int64_t call = 1; !is_done; ++call) {
    for (int way = 0; way < kWays; ++way) {
      fill();
      ASSERT_TRUE(start());
      files_->plan(Fault::kTear, call);
      is_done = append_segments(3);
      come_back(way, call);
      ASSERT_TRUE(start());
      ASSERT_THAT(marks(), ::testing::IsEmpty()) << "call " << call << ", way " << way;
    }
  }
}

TEST_F(StartMarksTest, ARestartDoesNotResetACopy) {
  for (const wire::Offset lost : {4, 8}) {
    fill();
    remove(segment(lost));
    ASSERT_TRUE(start());
    ASSERT_TRUE(log_->begin_copy(0).ok());
    ASSERT_TRUE(
        log_->append_as_follower(make_batch({.base_offset = lost, .leader_epoch = 0})).ok());
    const auto mark = log_->suspect_mark();
    ASSERT_TRUE(start());
    EXPECT_EQ(log_->suspect_mark(), mark);
    EXPECT_EQ(log_->log_end_offset(), lost + 1);
  }
}

using Format4MarksTest = StartMarksTest;

TEST_F(Format4MarksTest, IncompleteBecomesALostEnd) {
  expect_durable_mark(Cause::kLostEnd, 12, [this] { put("incomplete"); });
}

TEST_F(Format4MarksTest, TheLowestUntrustedOffsetBecomesWrongState) {
  expect_durable_mark(Cause::kWrongState, 5, [this] {
    put("incomplete");
    put("00000000000000000005.untrusted");
    put("00000000000000000009.untrusted");
  });
}

TEST_F(Format4MarksTest, ASwapDoesNotRemoveAnUntrustedOffset) {
  expect_durable_mark(Cause::kWrongState, 5, [this] {
    put("00000000000000000005.untrusted");
    put(segment(4) + ".swap", content(segment(4)));
  });
}

// Format 4 has put an empty file in the place of the segment.
TEST_F(Format4MarksTest, ALostSegmentIsMarkedWithOrWithoutIncomplete) {
  for (const bool is_incomplete : {true, false}) {
    expect_durable_mark(Cause::kLostSegment, 4, [&] {
      put(segment(4));
      if (is_incomplete) put("incomplete");
    });
    expect_missing(4, 8);
  }
}

TEST_F(Format4MarksTest, AnUntrustedOffsetThatWasTruncatedLeavesNoMark) {
  fill();
  put("00000000000000000012.untrusted");
  ASSERT_TRUE(start());
  EXPECT_THAT(marks(), ::testing::IsEmpty());
}

}  // namespace
}  // namespace storage::testing
