#include "storage/scrub/log_scrub.h"

#include <functional>
#include <vector>

#include "tests/unit/storage/scrub_fixture.h"

namespace storage::testing {
namespace {

// Its uncached reads fail where its other reads, which stand for the page cache, do not.
class DiskBelowCache final : public FileSystem {
 public:
  explicit DiskBelowCache(FileSystem& files) : files_(files) {}

  wire::Result<std::shared_ptr<ReadableFile>> open_uncached(const std::string& path) override {
    if (lacks_descriptors) return file_failure("open", path, kNoDescriptorAdvice);
    auto file = files_.open_uncached(path);
    if (!file) return file;
    const auto sectors = std::make_shared<Sectors>();
    sectors->file = *file;
    if (path == bad_file) sectors->bad_position = bad_position;
    opened.push_back(sectors);
    return std::shared_ptr<ReadableFile>(sectors);
  }
  void drop_cached_pages(const std::string& path) override { evicted.push_back(path); }

  wire::Result<std::shared_ptr<File>> open(const std::string& path, OpenMode mode) override {
    ++cached_opens;
    return files_.open(path, mode);
  }
  bool exists(const std::string& path) override { return files_.exists(path); }
  wire::Result<FileInfo> info(const std::string& path) override { return files_.info(path); }
  wire::Status rename(const std::string& from, const std::string& to) override {
    return files_.rename(from, to);
  }
  wire::Status remove(const std::string& path) override { return files_.remove(path); }
  wire::Result<std::vector<DirectoryEntry>> list(const std::string& path) override {
    return files_.list(path);
  }
  wire::Status make_directory(const std::string& path) override {
    return files_.make_directory(path);
  }
  wire::Status remove_directory(const std::string& path) override {
    return files_.remove_directory(path);
  }
  wire::Status sync_directory(const std::string& path) override {
    return files_.sync_directory(path);
  }
  wire::Result<std::unique_ptr<FileLock>> lock(const std::string& path) override {
    return files_.lock(path);
  }
  std::string boot_id() override { return files_.boot_id(); }

  std::string bad_file;
  int64_t bad_position = 0;
  bool lacks_descriptors = false;
  std::vector<std::string> evicted;
  std::vector<std::weak_ptr<ReadableFile>> opened;
  int cached_opens = 0;

 private:
  struct Sectors final : ReadableFile {
    wire::Result<size_t> read(int64_t position, std::span<uint8_t> into) const override {
      if (position <= bad_position && bad_position < position + std::ssize(into))
        return file_failure("read", "segment", "Input/output error");
      return file->read(position, into);
    }

    std::shared_ptr<ReadableFile> file;
    int64_t bad_position = -1;
  };

  FileSystem& files_;
};

class LogScrubTest : public ScrubFixture {
 protected:
  using Offsets = std::vector<wire::Offset>;

  // Calls `meanwhile` with the number of each step, between its plan and its work.
  Offsets scrub(
      wire::Offset from = 0, const std::function<void(int)>& meanwhile = [](int) {}) {
    Offsets found;
    LogScrub range(from, INT64_MAX);
    for (int step = 0; step < 1'000; ++step) {
      const auto segment = range.begin_step(*log_);
      if (segment == nullptr) return found;
      meanwhile(step);
      segment->run(40 * batch_bytes_);
      read_bytes_ += segment->last_step().read_bytes;
      for (const auto& file : below_.opened) EXPECT_TRUE(file.expired());
      below_.opened.clear();
      if (const auto finding = range.complete_step(*log_)) {
        found.push_back(finding->offset);
        last_ = *finding;
      }
    }
    ADD_FAILURE() << "the scrub does not end";
    return found;
  }
  void expect_no_alarm_beside(const std::function<void()>& change) {
    for (int changed_step = 0; changed_step < 8; ++changed_step) {
      log_ = filled_log(scrubbed_, "changed" + std::to_string(changed_step), 250);
      const auto meanwhile = [&](int step) {
        if (step == changed_step) change();
      };
      EXPECT_EQ(scrub(0, meanwhile), Offsets{}) << changed_step << ": " << last_.description;
    }
  }

  DiskBelowCache below_{files_};
  StorageServices scrubbed_services_{below_, clock_, random_, disk_};
  LogDirectory scrubbed_{scrubbed_services_, "/data"};
  std::unique_ptr<Log> log_ = filled_log(scrubbed_, "tweets", 250);
  ScrubFinding last_;
  int64_t read_bytes_ = 0;
};

TEST_F(LogScrubTest, ReadsAWholeLogOnceAndPastTheCache) {
  log_->sweep();
  log_->sweep();
  below_.cached_opens = 0;
  EXPECT_EQ(scrub(), Offsets{});
  EXPECT_GE(read_bytes_, log_->size_bytes());
  EXPECT_LT(read_bytes_, log_->size_bytes() * 11 / 10);
  EXPECT_EQ(below_.cached_opens, 0);
  EXPECT_TRUE(below_.evicted.empty());
}

TEST_F(LogScrubTest, GoesOnAfterEachFinding) {
  const Offsets damaged = {0, 40, 99, 100, 210, 249};
  for (const wire::Offset offset : damaged) flip(*log_, offset);
  EXPECT_EQ(scrub(), damaged);
  EXPECT_FALSE(last_.is_lost);
  EXPECT_EQ(scrub(60), (Offsets{99, 100, 210, 249}));
}

TEST_F(LogScrubTest, FindsDamageInEachByteOfAHeader) {
  for (int64_t byte = 0; byte < int64_t{wire::kBatchHeaderSize}; ++byte) {
    flip(*log_, 140, byte);
    EXPECT_EQ(scrub(100), Offsets{140}) << byte;
    flip(*log_, 140, byte);
  }
}

TEST_F(LogScrubTest, NeedsNoSoundIndex) {
  flip(*log_, 160);
  const std::string index = path_of(*log_, 160, kOffsetIndexSuffix);
  for (int64_t byte = 0; byte < files_.info(index)->size; ++byte) {
    flip_byte(index, byte);
    EXPECT_EQ(scrub(150), Offsets{160}) << byte;
    flip_byte(index, byte);
  }
  ASSERT_TRUE(files_.remove(index).ok());
  EXPECT_EQ(scrub(150), Offsets{160});
}

TEST_F(LogScrubTest, FindsFilesThatHaveVanishedOrShrunk) {
  ASSERT_TRUE(
      (*files_.open(path_of(*log_, 0), OpenMode::kUpdate))->truncate(30 * batch_bytes_).ok());
  EXPECT_EQ(scrub(), Offsets{30});
  EXPECT_TRUE(last_.is_lost);
  ASSERT_TRUE(files_.remove(path_of(*log_, 200)).ok());
  EXPECT_EQ(scrub(), (Offsets{30, 200}));
  EXPECT_TRUE(last_.is_lost);
  EXPECT_EQ(last_.end_offset, 250);
}

TEST_F(LogScrubTest, FindsABadSectorAndEvictsItOnlyIfAnotherReplicaHasIt) {
  below_.bad_file = path_of(*log_, 100);
  below_.bad_position = 40 << 10;
  const Offsets damaged = {100 + below_.bad_position / batch_bytes_};
  EXPECT_EQ(scrub(), damaged);
  EXPECT_TRUE(last_.description.ends_with("Input/output error")) << last_.description;
  EXPECT_TRUE(below_.evicted.empty());
  log_->checks().set_listener([](wire::Offset) {});
  EXPECT_EQ(scrub(), damaged);
  EXPECT_EQ(below_.evicted, std::vector{below_.bad_file});
}

TEST_F(LogScrubTest, WaitsForADescriptor) {
  flip(*log_, 10);
  EXPECT_EQ(scrub(0, [this](int step) { below_.lacks_descriptors = step < 5; }), Offsets{10});
}

TEST_F(LogScrubTest, IgnoresDeletedRecords) {
  ASSERT_TRUE(files_.remove(path_of(*log_, 0)).ok());
  flip(*log_, 110);
  ASSERT_TRUE(log_->increment_log_start_offset(150).ok());
  EXPECT_EQ(scrub(), Offsets{});
}

TEST_F(LogScrubTest, DoesNotChaseAProducer) {
  EXPECT_EQ(scrub(0, [this](int) { fill(*log_, 50); }), Offsets{});
}

TEST_F(LogScrubTest, RaisesNoAlarmBesideTruncation) {
  expect_no_alarm_beside([this] {
    ASSERT_TRUE(log_->truncate_to(120).ok());
    for (int i = 0; i < 200; ++i) append(*log_, {}, 1);
    sync(*log_);
    sync(*log_);
  });
}

TEST_F(LogScrubTest, RaisesNoAlarmBesideRetention) {
  options_.retention_bytes = 1;
  expect_no_alarm_beside([this] { EXPECT_EQ(*log_->apply_retention(), 2U); });
}

TEST_F(LogScrubTest, RaisesNoAlarmBesideCompaction) {
  expect_no_alarm_beside([this] {
    auto cleaned = std::move(*log_->swaps().create_cleaned(0));
    const wire::Bytes kept = make_batch({.base_offset = 170, .leader_epoch = 0});
    ASSERT_TRUE(cleaned->write(kept).ok());
    cleaned->note_batch({.last_offset = 170, .size = static_cast<int64_t>(kept.size())}, 4'096);
    ASSERT_TRUE(cleaned->rename(kSwapSuffix).ok());
    ASSERT_TRUE(log_->swaps().swap_in(std::move(cleaned), 2).ok());
    ASSERT_TRUE(log_->swaps().finish(0).ok());
  });
}

TEST_F(LogScrubTest, RaisesNoAlarmBesideARenameOfTheFolder) {
  expect_no_alarm_beside(
      [this] { ASSERT_TRUE(log_->rename_directory(log_->path() + ".moved").ok()); });
}

}  // namespace
}  // namespace storage::testing
