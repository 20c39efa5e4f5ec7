// A suspect log under the crash matrix: it never passes for whole before it is, loses no sound batch
// meanwhile, and can finish its cure after any crash.
#include <algorithm>
#include <tuple>

#include "storage/manager/log_directories.h"
#include "tests/unit/storage/crash_harness.h"
#include "tests/unit/storage/log_fixture.h"
#include "wire/base/log.h"
#include "wire/records/control_record.h"

namespace storage::testing {
namespace {

enum class SuspectStory : uint8_t {
  kCopyLostSegment,
  kCopyCompacted,  // all of it
  kCopyLateStart,  // marked while it runs; the log start goes down
  kAcceptLostSegment,
};

class SuspectWorkload final : public CrashWorkload {
 public:
  SuspectWorkload(SuspectStory story, bool queues_calls)
      : story_(story), queues_calls_(queues_calls) {}

  bool prepare(FaultyFileSystem& files) {
    if (!start(files)) return false;
    const auto created = directories_->create({"tweets", 0}, wire::Uuid{1, 1}, options());
    if (!created) return false;
    log_ = *created;
    if (starts_late() && !log_->truncate_fully_and_start_at(kSegment)) return false;
    const std::string lost = log_->folder().path_of(kSegment, kLogSuffix);
    if (!fetch_all() || !directories_->shut_down(1)) return false;
    end_process();
    const auto manifest = files.open("/a/tweets-0/manifest", OpenMode::kUpdate);
    return manifest && (*manifest)->sync() && (starts_late() || files.remove(lost)) &&
           files.sync_directory(kFolder);
  }

  void run(FaultyFileSystem& files) override {
    ASSERT_TRUE(prepare(files));
    is_cured_ = start(files) && cure();
    end_process();
  }

  void check(FaultyFileSystem& files) override {
    ASSERT_TRUE(start(files));
    // A power cut may undo the drop but not its checkpoint.  The start then ends the log at the gap.
    const std::string bytes = bytes_of(files, kLogSuffix) + bytes_of(files, kKeptSuffix) +
                              bytes_of(files, kDamagedSuffix);
    for (wire::Offset offset = 0; offset < kEnd; ++offset)
      EXPECT_TRUE(was_lost(offset) || bytes.find(batch(offset).view()) != std::string::npos)
          << offset;
    EXPECT_FALSE(is_cured_ && log_->suspect_mark());
    is_cured_ = cure();
    ASSERT_TRUE(is_cured_);
    EXPECT_EQ(bytes_of(files, kKeptSuffix), "");
    for (wire::Offset offset = 0; offset < kEnd; ++offset) {
      if (story_ != SuspectStory::kAcceptLostSegment || !was_lost(offset)) check_batch(offset);
    }
    end_process();
  }

 private:
  static constexpr char kFolder[] = "/a/tweets-0";
  // A segment has three batches.  The second is a transaction that the third aborts.
  static constexpr wire::Offset kSegment = 3;
  static constexpr wire::Offset kEnd = 4 * kSegment;

  static wire::Bytes batch(wire::Offset offset) {
    if (offset % kSegment == 0) return make_batch({.base_offset = offset, .leader_epoch = 0});
    if (offset % kSegment == 2)
      return wire::build_end_transaction_batch(
          {.producer_id = offset - 1, .producer_epoch = 0, .committed = false}, 0, offset, 0);
    return make_batch({.producer_id = offset,
                       .producer_epoch = 0,
                       .base_sequence = 0,
                       .transactional = true,
                       .base_offset = offset,
                       .leader_epoch = 0});
  }
  static std::string bytes_of(FileSystem& files, std::string_view suffix) {
    std::string bytes;
    for (const DirectoryEntry& entry : std::vector(*files.list(kFolder))) {
      if (entry.name.ends_with(suffix))
        bytes += read_file(files, join_path(kFolder, entry.name))->view();
    }
    return bytes;
  }
  bool starts_late() const { return story_ == SuspectStory::kCopyLateStart; }
  bool was_lost(wire::Offset offset) const { return offset / kSegment == (starts_late() ? 0 : 1); }
  std::shared_ptr<LogOptions> options() const {
    auto options = std::make_shared<LogOptions>();
    options->verify_transactions = false;
    options->retention_ms = -1;
    options->compact = story_ == SuspectStory::kCopyCompacted;
    return options;
  }

  bool start(FaultyFileSystem& files) {
    services_.reset(new StorageServices{files, clock_, random_, disk_});
    services_->queues_calls = queues_calls_;
    auto opened = LogDirectories::open(
        *services_,
        {.paths = {"/a"}, .cluster_id = "cluster", .node_id = 1, .metadata_directory = {}});
    if (!opened) return false;
    directories_ = std::move(*opened);
    if (!directories_->load([this](const std::string&) { return options(); })) return false;
    log_ = directories_->find({"tweets", 0});
    if (log_ != nullptr) log_->checks().set_listener([](wire::Offset) {});
    return directories_->all().front()->online();
  }
  void end_process() {
    directories_.reset();
    disk_.run_all();
  }
  bool settle() {
    for (int i = 0; i < 4; ++i) {
      directories_->checkpoint();
      disk_.run_all();
    }
    return directories_->all().front()->online();
  }
  bool fetch_all() {
    for (wire::Offset offset = log_->log_end_offset(); offset < kEnd; ++offset) {
      if (offset % kSegment == 0 && !log_->roll()) return false;
      if (!log_->append_as_follower(batch(offset))) return false;
    }
    log_->note_high_watermark(kEnd);
    return settle();
  }

  // Leaves a log without a mark as it is.
  bool cure() {
    if (log_ == nullptr) return false;
    if (story_ == SuspectStory::kAcceptLostSegment) return log_->accept_damage() && settle();
    if (starts_late() && !log_->suspect_mark() && log_->log_start_offset() > 0) {
      EXPECT_FALSE(is_cured_);
      EXPECT_EQ(log_->log_end_offset(), kEnd);
      log_->mark_suspect(SuspectMark::Cause::kLateStart, 0);
    }
    if (!log_->suspect_mark()) return settle();
    wire::Status begun = log_->begin_copy(0);
    for (; !begun && is_being_read(begun.error()); begun = log_->begin_copy(0)) disk_.run_all();
    return begun && fetch_all() && log_->end_copy(KeptFiles::kDelete) && settle();
  }

  wire::Result<FetchedRecords> read(wire::Offset offset) {
    for (;; disk_.run_all()) {
      auto fetched = log_->read({.offset = offset, .max_bytes = 1, .with_aborted = true});
      if (!fetched || !fetched->cold) return fetched;
      wait_for({&*fetched->cold, 1}, LogDirectory::Patience::kEndless, [] {});
    }
  }
  void check_batch(wire::Offset offset) {
    SCOPED_TRACE(offset);
    const auto fetched = read(offset);
    ASSERT_TRUE(fetched.ok()) << fetched.error().detail;
    EXPECT_TRUE(fetched->records.view() == batch(offset).view());
    EXPECT_EQ(std::ranges::count(fetched->aborted, offset, &AbortedTransaction::first_offset),
              offset % kSegment == 1 ? 1 : 0);
  }

  const SuspectStory story_;
  const bool queues_calls_;
  wire::ManualClock clock_;
  wire::SeededRandom random_{1};
  ManualDiskExecutor disk_;
  std::unique_ptr<StorageServices> services_;
  std::unique_ptr<LogDirectories> directories_;
  Log* log_ = nullptr;
  bool is_cured_ = false;
};

class SuspectCrashTest : public ::testing::TestWithParam<std::tuple<SuspectStory, bool>> {};

TEST_P(SuspectCrashTest, TheCureIsSafeAtEveryCall) {
  const auto make = [] {
    return std::make_unique<SuspectWorkload>(std::get<0>(GetParam()), std::get<1>(GetParam()));
  };
  const wire::ManualClock clock;
  FaultyFileSystem prepared(clock);
  ASSERT_TRUE(make()->prepare(prepared));
  wire::log::set_level(wire::log::Level::kOff);
  const int64_t calls = CrashMatrix{.make = make, .first = prepared.calls() + 1}.run();
  wire::log::set_level(wire::log::Level::kInfo);
  EXPECT_GE(calls - prepared.calls(), 20);
}

INSTANTIATE_TEST_SUITE_P(Stories, SuspectCrashTest,
                         ::testing::Combine(::testing::Values(SuspectStory::kCopyLostSegment,
                                                              SuspectStory::kCopyCompacted,
                                                              SuspectStory::kCopyLateStart,
                                                              SuspectStory::kAcceptLostSegment),
                                            ::testing::Bool()));

}  // namespace
}  // namespace storage::testing
