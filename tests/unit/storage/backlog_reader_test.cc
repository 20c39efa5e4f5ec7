// Old records of a replicated log are checked once, on a thread, and then served as parts of their files.
#include "storage/log/backlog_reader.h"

#include <optional>
#include <string>
#include <vector>

#include "tests/unit/storage/faulty/faulty_file_system.h"
#include "tests/unit/storage/log_fixture.h"

namespace storage::testing {
namespace {

// The parameter says whether the log directory queues its calls.
class BacklogReaderTest : public ::testing::TestWithParam<bool> {
 protected:
  static constexpr const char* kSegment = "/data/tweets-0/00000000000000000000.log";
  static constexpr int64_t kAll = 1 << 30;

  BacklogReaderTest() {
    CHECK(files_.make_directory("/data").ok());
    files_.lend_descriptors();
    files_.intercept([this](std::string_view operation, const std::string& path) {
      if (operation == "read" && path.ends_with(".log")) ++reads_;
      return wire::Status();
    });
    options_.index_interval_bytes = 200;
  }

  // Batches of two records begin at the offsets.
  void fill(const std::vector<wire::Offset>& offsets, size_t value_size = 0) {
    log_ = std::move(*Log::open(directory_, {.name = {"tweets", 0},
                                             .path = "/data/tweets-0",
                                             .options = std::make_shared<LogOptions>(options_),
                                             .topic_id = wire::Uuid{7, 8}}));
    for (const wire::Offset offset : offsets) append(offset, value_size);
    log_->note_high_watermark(log_->log_end_offset());
    log_->checks().set_listener([this](wire::Offset offset) { damage_ = offset; });
    whole_ = read_file(files_, kSegment)->view();
    directory_.start_queuing();
  }
  static std::vector<wire::Offset> without_gaps(int batches) {
    std::vector<wire::Offset> offsets;
    for (int i = 0; i < batches; ++i) offsets.push_back(2 * i);
    return offsets;
  }
  void append(wire::Offset offset, size_t value_size = 0) {
    const wire::Bytes batch = make_batch(
        {.count = 2, .value_size = value_size, .base_offset = offset, .leader_epoch = 4});
    batch_size_ = static_cast<int64_t>(batch.size());
    CHECK(log_->append_as_follower(batch).ok());
    directory_.watch();
    disk_.run_all();
  }
  void flip(size_t bit) {
    std::string bytes = whole_;
    bytes[bit / 8] = static_cast<char>(bytes[bit / 8] ^ (1 << (bit % 8)));
    CHECK((*files_.open(kSegment, OpenMode::kUpdate))->write(0, wire::Bytes::copy(bytes)).ok());
  }

  static ReadRequest from(wire::Offset offset, int64_t max_bytes = kAll) {
    return {.offset = offset, .max_bytes = max_bytes, .may_wait = false, .may_be_in_file = true};
  }
  bool must_wait(const ReadRequest& request) { return log_->read(request)->cold.has_value(); }
  // As a fetch does it.
  wire::Result<FetchedRecords> fetch(ReadRequest request) {
    for (int round = 0;; ++round) {
      CHECK(round < 8);
      auto fetched = log_->read(request);
      if (!fetched || !fetched->cold) return fetched;
      request.has_waited = false;
      wait_for({&*fetched->cold, 1}, LogDirectory::Patience::kEndless,
               [&] { request.has_waited = true; });
      checks_.run_all();
      disk_.run_all();
      CHECK(request.has_waited);
    }
  }
  // REQUIRES: they are of the first segment.
  std::string bytes_of(const wire::Bytes& records) {
    const auto* place = records.file_place();
    if (place == nullptr) return std::string(records.view());
    return std::string(read_file(files_, kSegment)
                           ->view()
                           .substr(static_cast<size_t>(place->position), records.size()));
  }
  // Until the end of the log, or an error.
  std::string consume(wire::Offset offset, int64_t max_bytes) {
    std::string consumed;
    for (;;) {
      const auto fetched = fetch(from(offset, max_bytes));
      if (!fetched || fetched->records.empty()) return consumed;
      const wire::Bytes bytes = wire::Bytes::adopt(bytes_of(fetched->records));
      consumed += bytes.view();
      for (wire::BatchIterator batches(bytes); batches.next();)
        offset = batches.batch().next_offset();
    }
  }
  void expect_no_turned_bit_served(const std::vector<wire::Offset>& offsets) {
    const auto size = static_cast<size_t>(batch_size_);
    ASSERT_EQ(consume(0, kAll), whole_);
    for (size_t bit = 0; bit < whole_.size() * 8; ++bit) {
      clock_.advance(5'000);
      log_->sweep();
      damage_.reset();
      flip(bit);
      const size_t damaged = bit / 8 / size;
      const size_t first = bit % 2 == 0 ? 0 : damaged;
      const std::string consumed =
          consume(offsets[first], std::array<int64_t, 3>{1, 300, kAll}[bit % 3]);
      ASSERT_TRUE(whole_.substr(first * size, (damaged - first) * size).starts_with(consumed))
          << "bit " << bit;
      ASSERT_TRUE(damage_) << "bit " << bit;
    }
  }

  wire::ManualClock clock_;
  wire::SeededRandom random_{1};
  FaultyFileSystem files_{clock_};
  ManualDiskExecutor disk_;
  ManualDiskExecutor checks_;
  StorageServices services_{.files = files_,
                            .clock = clock_,
                            .random = random_,
                            .disk = disk_,
                            .threads_of =
                                [this](const std::string&) {
                                  return DirectoryThreads{disk_, disk_, checks_};
                                },
                            .queues_calls = GetParam(),
                            .shard_check_bytes_max = 0};
  LogDirectory directory_{services_, "/data"};
  LogOptions options_;
  std::unique_ptr<Log> log_;
  std::string whole_;
  int64_t batch_size_ = 0;
  int reads_ = 0;
  std::optional<wire::Offset> damage_;
};

INSTANTIATE_TEST_SUITE_P(Queued, BacklogReaderTest, ::testing::Bool());

TEST_P(BacklogReaderTest, ReadersShareOneCheckAndTheShardReadsNothing) {
  options_.compact = true;
  fill({0, 6, 8, 20});
  reads_ = 0;
  EXPECT_TRUE(must_wait(from(0)));
  EXPECT_TRUE(must_wait(from(0)));
  EXPECT_EQ(reads_, 0);
  ASSERT_EQ(checks_.jobs(), 1U);
  checks_.run_all();
  clock_.advance(5'000);
  const auto fetched = log_->read(from(0));
  EXPECT_EQ(reads_, 1);
  ASSERT_NE(fetched->records.file_place(), nullptr);
  EXPECT_EQ(bytes_of(fetched->records), whole_);
}

TEST_P(BacklogReaderTest, AnyReadGetsWhatTheShardWouldRead) {
  options_.compact = true;
  options_.index_interval_bytes = 4'096;
  std::vector<wire::Offset> offsets;
  for (wire::Offset offset = 0; offset < 1'000; offset += random_.below(8) == 0 ? 7 : 2)
    offsets.push_back(offset);
  fill(offsets, 500);
  const auto below = [&](uint64_t bound) { return static_cast<int64_t>(random_.below(bound)); };
  for (int i = 0; i < 1'000; ++i) {
    clock_.advance(below(4'000));
    ReadRequest request = from(below(990), below(i % 2 == 0 ? 3'000 : 200'000));
    request.min_one_message = below(2) == 0;
    request.upper_bound_offset = request.offset + below(1'000);
    // The first fetch may end early in the active segment.
    for (int again = 0; again < 8; ++again) ASSERT_TRUE(fetch(request).ok());
    const auto fetched = fetch(request);
    request.may_be_in_file = false;
    const auto expected = fetch(request);
    ASSERT_EQ(fetched->records.size(), expected->records.size()) << i;
    ASSERT_TRUE(bytes_of(fetched->records) == expected->records.view()) << i;
    ASSERT_EQ(fetched->memory_bytes, 0) << i;
  }
}

TEST_P(BacklogReaderTest, NoTurnedBitIsServed) {
  fill(without_gaps(10));
  expect_no_turned_bit_served(without_gaps(10));
}

TEST_P(BacklogReaderTest, NoTurnedBitOfACompactedLogIsServed) {
  options_.compact = true;
  const std::vector<wire::Offset> offsets = {0, 6, 8, 14, 20, 22, 24, 40};
  fill(offsets);
  expect_no_turned_bit_served(offsets);
}

TEST_P(BacklogReaderTest, AChangeOfTheFileVoidsACheckAtOnce) {
  fill(without_gaps(4));
  ASSERT_EQ(consume(0, kAll), whole_);
  flip(70 * 8);
  EXPECT_EQ(fetch(from(0)).error().code, wire::ErrorCode::kKafkaStorageError);
}

TEST_P(BacklogReaderTest, EvictedPagesAreCheckedAgain) {
  fill(without_gaps(4));
  ASSERT_EQ(consume(0, kAll), whole_);
  files_.evict_all();
  EXPECT_TRUE(must_wait(from(0)));
  reads_ = 0;
  checks_.run_all();
  EXPECT_EQ(reads_, 0);  // these threads never wait for the disk
  disk_.run_all();
  EXPECT_EQ(reads_, 1);
  EXPECT_NE(log_->read(from(0))->records.file_place(), nullptr);
}

TEST_P(BacklogReaderTest, APartOnItsWayIsCheckedAgainWhenItIsReloaded) {
  fill(without_gaps(200), 500);
  ASSERT_TRUE(fetch(from(0, 100'000)).ok());  // so the part rests on two checks
  const wire::Bytes part = fetch(from(0))->records;
  const auto size = static_cast<int64_t>(whole_.size());
  ASSERT_EQ(part.size(), whole_.size());
  EXPECT_TRUE(part.file_place()->is_ready(0, size));

  flip(static_cast<size_t>(150 * batch_size_ + 7) * 8);  // in a base offset
  EXPECT_FALSE(part.file_place()->is_ready(0, size));
  EXPECT_EQ(part.file_place()->reload(5, 140 * batch_size_), "");
  EXPECT_TRUE(part.file_place()->is_ready(500, 100 * batch_size_));
  EXPECT_NE(part.file_place()->reload(5, size - 5), "");
}

TEST_P(BacklogReaderTest, PagesThatAnotherReaderHasLoadedAgainAreNotTrusted) {
  fill(without_gaps(4));
  const wire::Bytes part = fetch(from(0))->records;
  files_.evict_all();
  ASSERT_TRUE(fetch(from(0, 1)).ok());
  EXPECT_FALSE(part.file_place()->is_ready(0, batch_size_));
  EXPECT_EQ(part.file_place()->reload(0, batch_size_), "");
  EXPECT_TRUE(part.file_place()->is_ready(0, batch_size_));
  EXPECT_FALSE(part.file_place()->is_ready(batch_size_, batch_size_));
}

TEST_P(BacklogReaderTest, TheCheckOfAnUnsentPartExpires) {
  fill(without_gaps(4));
  const wire::Bytes part = fetch(from(0))->records;
  const auto is_ready_at = [&](wire::DurationMs age_ms) {
    part.file_place()->note_age(age_ms);
    return part.file_place()->is_ready(0, batch_size_);
  };
  EXPECT_TRUE(is_ready_at(2'999));
  EXPECT_FALSE(is_ready_at(3'000));
  EXPECT_EQ(part.file_place()->reload(0, 1), "");
  EXPECT_TRUE(is_ready_at(5'999));
  EXPECT_FALSE(is_ready_at(6'000));
}

TEST_P(BacklogReaderTest, OneEvictionAfterACheckDoesNotLeaveTheLogToTheShard) {
  fill(without_gaps(4));
  ReadRequest request = from(0);
  ASSERT_TRUE(must_wait(request));
  checks_.run_all();
  files_.evict_all();
  request.has_waited = true;
  EXPECT_NE(fetch(request)->records.file_place(), nullptr);
}

TEST_P(BacklogReaderTest, AListingOfACompactedLogSharesTheCheckAndEndsAtDamage) {
  options_.compact = true;
  fill({0, 6, 8, 20, 22});
  flip(static_cast<size_t>(4 * batch_size_ - 5) * 8);
  for (int round = 0; round < 2; ++round) {
    EXPECT_TRUE(log_->list_batches(from(3), 23)->cold);
    checks_.run_all();
  }
  const auto listed = log_->list_batches(from(3), 23);
  ASSERT_EQ(listed->batches.size(), 2U);
  EXPECT_EQ(listed->batches.front().first_offset, 6);
  EXPECT_FALSE(must_wait(from(6, 2 * batch_size_)));
}

TEST_P(BacklogReaderTest, ACheckExpiresSoonerIfTheFileGrows) {
  fill(without_gaps(4));
  ASSERT_TRUE(fetch(from(0, 1)).ok());
  clock_.advance(6'000);
  EXPECT_TRUE(must_wait(from(0, 1)));
  checks_.run_all();
  append(8);
  EXPECT_FALSE(must_wait(from(0, 1)));
  clock_.advance(3'000);
  EXPECT_TRUE(must_wait(from(0, 1)));
}

TEST_P(BacklogReaderTest, ACheckAlsoExpiresForAFetchThatHasWaited) {
  fill(without_gaps(4));
  ReadRequest request = from(0);
  ASSERT_TRUE(fetch(request).ok());
  clock_.advance(6'000);
  request.has_waited = true;
  EXPECT_TRUE(must_wait(request));
}

TEST_P(BacklogReaderTest, AReaderDoesNotRunAfterAppends) {
  fill(without_gaps(4));
  ReadRequest request = from(0);
  ASSERT_TRUE(must_wait(request));
  checks_.run_all();
  append(8);
  request.has_waited = true;
  EXPECT_EQ(log_->read(request)->records.size(), whole_.size());
  EXPECT_EQ(static_cast<int64_t>(fetch(from(0))->records.size()), 5 * batch_size_);
}

TEST_P(BacklogReaderTest, ATruncationVoidsARunningCheckAndItsReaderIsWoken) {
  fill(without_gaps(4));
  log_->note_high_watermark(0);
  bool is_woken = false;
  wait_for({&*log_->read(from(0))->cold, 1}, LogDirectory::Patience::kShort,
           [&] { is_woken = true; });
  for (int reads = 0; reads < 8 && !log_->truncate_to(4); ++reads) disk_.run_all();
  ASSERT_EQ(log_->log_end_offset(), 4);
  checks_.run_all();
  EXPECT_TRUE(is_woken);
  EXPECT_EQ(static_cast<int64_t>(fetch(from(0))->records.size()), 2 * batch_size_);
}

TEST_P(BacklogReaderTest, AGapAtTheEndOfASegmentLeadsToTheNext) {
  options_.compact = true;
  constexpr wire::Offset kFar = wire::Offset{1} << 32;  // beyond the reach of an index
  fill({0, 2, kFar, kFar + 2, kFar + 4});
  ASSERT_EQ(static_cast<int64_t>(fetch(from(0))->records.size()), 2 * batch_size_);
  const auto fetched = fetch(from(4));
  EXPECT_NE(fetched->records.file_place(), nullptr);
  EXPECT_EQ(static_cast<int64_t>(fetched->records.size()), 3 * batch_size_);
}

TEST_P(BacklogReaderTest, SmallReadsAndUncommittedRecordsWaitForNoThread) {
  fill(without_gaps(4));
  log_->note_high_watermark(2);
  ReadRequest of_follower = from(2);
  of_follower.is_for_replica = true;
  EXPECT_FALSE(log_->read(of_follower)->records.empty());
  services_.shard_check_bytes_max = 4 * batch_size_;
  EXPECT_FALSE(log_->read(from(0))->records.empty());
  EXPECT_TRUE(checks_.idle());
}

}  // namespace
}  // namespace storage::testing
