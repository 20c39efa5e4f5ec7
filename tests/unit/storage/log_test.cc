#include "storage/log/log.h"

#include <gmock/gmock.h>

#include "storage/segment/segment.h"
#include "tests/unit/storage/faulty/faulty_file_system.h"
#include "tests/unit/storage/log_fixture.h"

namespace storage::testing {

using ::testing::ElementsAre;
using ::testing::IsEmpty;
using wire::ErrorCode;

class LogTest : public LogFixture {};

TEST_F(LogTest, AppendAssignsOffsetsAndEpoch) {
  auto log = open();
  EXPECT_EQ(append(*log, {.count = 3}, 4).last_offset, 2);
  const AppendInfo second = append(*log, {.count = 2}, 5);
  EXPECT_EQ(second.first_offset, 3);
  EXPECT_EQ(second.last_offset, 4);
  EXPECT_EQ(log->log_end_offset(), 5);
  EXPECT_THAT(log->leader_epochs().entries(), ElementsAre(EpochEntry{4, 0}, EpochEntry{5, 3}));
  const auto fetched = log->read({.offset = 4, .max_bytes = 1000});
  ASSERT_TRUE(fetched.ok());
  const auto batch = wire::RecordBatchView::parse(fetched->records);
  ASSERT_TRUE(batch.ok());
  EXPECT_EQ(batch->base_offset(), 3);
  EXPECT_EQ(batch->partition_leader_epoch(), 5);
  EXPECT_TRUE(batch->crc_is_valid());
}

TEST_F(LogTest, ReadsWholeBatchesBelowTheUpperBound) {
  auto log = open();
  for (int i = 0; i < 4; ++i) append(*log, {.count = 2, .tag = std::to_string(i)});
  EXPECT_THAT(read_values(*log, 0, 5), ElementsAre("0-0", "0-1", "1-0", "1-1"));
  EXPECT_THAT(read_values(*log, 3), ElementsAre("1-1", "2-0", "2-1", "3-0", "3-1"));
  EXPECT_THAT(read_values(*log, 8), IsEmpty());
  EXPECT_EQ(log->read({.offset = 9, .max_bytes = 1}).error().code, ErrorCode::kOffsetOutOfRange);
}

// Whatever is asked for, what is answered from the file is what a read would have found.
TEST_F(LogTest, AnswersFromTheFileWhatAReadFinds) {
  FaultyFileSystem files(clock_);
  files.lend_descriptors();
  ASSERT_TRUE(files.make_directory("/data").ok());
  StorageServices services{files, clock_, random_, disk_};
  LogDirectory directory(services, "/data");
  options_.segment_bytes = 600'000;
  auto opened = Log::open(directory, how());
  ASSERT_TRUE(opened.ok());
  const auto log = std::move(*opened);
  for (const size_t value_size :
       std::initializer_list<size_t>{10, 60'000, 900, 900, 5'000, 20'000, 300, 9'000}) {
    for (int i = 0; i < 12; ++i) append(*log, {.value_size = value_size});
  }
  int from_file = 0;
  for (wire::Offset offset = 0; offset < log->log_end_offset(); ++offset) {
    for (const int64_t max_bytes : {1'000, 49'200, 65'536, 100'000, 250'000, 1'000'000}) {
      const wire::Offset upper_bound = offset % 3 == 0 ? offset + max_bytes % 17 : INT64_MAX;
      ReadRequest request{
          .offset = offset, .max_bytes = max_bytes, .upper_bound_offset = upper_bound};
      const auto read = log->read(request);
      request.may_be_in_file = true;
      const auto found = log->read(request);
      ASSERT_TRUE(read.ok() && found.ok());
      EXPECT_EQ(found->records.size(), read->records.size()) << offset << ", " << max_bytes;
      EXPECT_EQ(found->filled, read->filled) << offset << ", " << max_bytes;
      const auto* place = found->records.file_place();
      if (place == nullptr) continue;
      ++from_file;
      const auto* file = static_cast<const File*>(place->file.get());
      std::vector<uint8_t> bytes(found->records.size());
      ASSERT_EQ(*file->read(place->position, bytes), bytes.size());
      EXPECT_EQ(wire::Bytes::unowned(bytes), read->records);
    }
  }
  EXPECT_GT(from_file, 100);
}

TEST_F(LogTest, WithoutRoomALargeBatchOfTheTailIsAnsweredFromTheFile) {
  FaultyFileSystem files(clock_);
  files.lend_descriptors();
  ASSERT_TRUE(files.make_directory("/data").ok());
  StorageServices services{files, clock_, random_, disk_};
  LogDirectory directory(services, "/data");
  const auto log = *Log::open(directory, how());
  (void)log->read({.offset = 0, .max_bytes = 100});  // waits at the end
  append(*log, {.value_size = 100'000});
  const auto is_in_file = [&](int64_t max_bytes) {
    const auto found = log->read({.offset = 0, .max_bytes = max_bytes, .may_be_in_file = true});
    EXPECT_GT(found->records.size(), 100'000u);
    return found->records.file_place() != nullptr;
  };
  EXPECT_FALSE(is_in_file(1 << 20));
  EXPECT_FALSE(is_in_file(100));
  EXPECT_TRUE(is_in_file(0));
}

TEST_F(LogTest, FirstBatchComesEvenIfLargerThanTheLimit) {
  auto log = open();
  append(*log, {.value_size = 5000});
  append(*log, {.value_size = 10});
  const auto big = log->read({.offset = 0, .max_bytes = 100});
  ASSERT_TRUE(big.ok());
  EXPECT_GT(big->records.size(), 5000U);
  const auto none = log->read({.offset = 0, .max_bytes = 100, .min_one_message = false});
  ASSERT_TRUE(none.ok());
  EXPECT_TRUE(none->records.empty());
  EXPECT_TRUE(none->first_batch_too_large);
}

TEST_F(LogTest, ConsumersAtTheEndAreServedFromMemory) {
  auto log = open();
  append(*log);
  (void)log->read({.offset = 1, .max_bytes = 100});  // waits at the end
  for (int i = 0; i < 50; ++i) append(*log, {.count = 1, .tag = "t" + std::to_string(i)});
  append(*log, {.tag = "big", .value_size = 100'000});
  append(*log, {.tag = "last"});
  EXPECT_EQ(read_values(*log, 0).size(), 53U);
  EXPECT_EQ(read_values(*log, 20).size(), 33U);
  EXPECT_GT(services_.tail_cache.used_bytes, 100'000);
  for (int i = 0; i < 10; ++i) log->sweep();
  EXPECT_EQ(services_.tail_cache.used_bytes, 0);
  EXPECT_EQ(read_values(*log, 0).size(), 53U);
}

TEST_F(LogTest, NoDiskIsAskedForWhatTheTailHolds) {
  FaultyFileSystem files(clock_);
  ASSERT_TRUE(files.make_directory("/data").ok());
  StorageServices services{files, clock_, random_, disk_};
  LogDirectory directory(services, "/data");
  auto log = *Log::open(directory, how());
  (void)log->read({.offset = 0, .max_bytes = 100});  // waits at the end
  for (int i = 0; i < 3; ++i) append(*log, {.value_size = 100'000});
  files.evict_all();
  const auto fetched = log->read({.offset = 0, .max_bytes = 1 << 20, .may_wait = false});
  ASSERT_TRUE(fetched.ok());
  EXPECT_FALSE(fetched->cold.has_value());
  EXPECT_GT(fetched->records.size(), 100'000U);
}

TEST_F(LogTest, RollsBySize) {
  options_.segment_bytes = 1000;
  auto log = open();
  for (int i = 0; i < 10; ++i) append(*log, {.tag = std::to_string(i), .value_size = 300});
  EXPECT_GT(log->segments().size(), 3U);
  EXPECT_EQ(read_values(*log, 0).size(), 10U);
  const auto too_large = log->append_as_leader(make_batch({.value_size = 2000}), 0);
  EXPECT_EQ(too_large.error().code, ErrorCode::kRecordListTooLarge);
}

TEST_F(LogTest, RollsByTimeOfTheRecords) {
  options_.segment_ms = 1000;
  auto log = open();
  append(*log, {.timestamp = 1000});
  append(*log, {.timestamp = 1900});
  EXPECT_EQ(log->segments().size(), 1U);
  append(*log, {.timestamp = 2100});
  EXPECT_EQ(log->segments().size(), 2U);
}

TEST_F(LogTest, MaxCompactionLagRollsTheActiveSegmentOfACompactedTopic) {
  options_.max_compaction_lag_ms = 1000;
  for (const bool compact : {false, true}) {
    options_.compact = compact;
    auto log = open();
    append(*log, {.timestamp = 1000});
    append(*log, {.timestamp = 2000});
    EXPECT_EQ(log->segments().size(), 1U);
    append(*log, {.timestamp = 2001});
    EXPECT_EQ(log->segments().size(), compact ? 2U : 1U);
    ASSERT_TRUE(log->truncate_fully_and_start_at(0).ok());
  }
}

TEST_F(LogTest, OnlyTheActiveSegmentKeepsWhatWasPreallocated) {
  options_.preallocate = true;
  options_.segment_bytes = 1 << 20;
  const auto allocated = [&](const char* name) {
    return files_.info("/data/tweets-0/" + std::string(name))->allocated_behind_end > 0;
  };
  auto log = open();
  append(*log);
  ASSERT_TRUE(log->roll().ok());
  append(*log);
  EXPECT_TRUE(allocated("00000000000000000001.log"));
  // It was preallocated, whatever the topic says when it is closed.
  auto changed = options_;
  changed.preallocate = false;
  log->set_options(std::make_shared<LogOptions>(changed));
  ASSERT_TRUE(log->roll().ok());
  append(*log);
  EXPECT_FALSE(allocated("00000000000000000001.log"));

  log->set_options(std::make_shared<LogOptions>(options_));
  ASSERT_TRUE(log->roll().ok());
  append(*log);
  EXPECT_TRUE(allocated("00000000000000000003.log"));
  ASSERT_TRUE(log->close().ok());
  EXPECT_FALSE(allocated("00000000000000000003.log"));
}

TEST_F(LogTest, AStartGivesBackWhatClosedSegmentsWerePreallocated) {
  {
    auto log = open();
    append(*log);
    ASSERT_TRUE(log->roll().ok());
    append(*log);
  }
  const auto file = [&](const char* name) { return "/data/tweets-0/" + std::string(name); };
  for (const char* name : {"00000000000000000000.log", "00000000000000000001.log"}) {
    (*files_.open(file(name), OpenMode::kUpdate))->allocate(0, 1 << 20);
  }
  auto log = open();
  EXPECT_EQ(files_.info(file("00000000000000000000.log"))->allocated_behind_end, 0);
  EXPECT_GT(files_.info(file("00000000000000000001.log"))->allocated_behind_end, 0);
  EXPECT_EQ(read_values(*log, 0).size(), 2U);
}

TEST_F(LogTest, FollowerKeepsOffsetsAndRefusesWhatOverlaps) {
  auto log = open();
  auto first = make_batch({.count = 2, .base_offset = 10, .leader_epoch = 1});
  EXPECT_EQ(log->append_as_follower(first)->last_offset, 11);
  EXPECT_EQ(log->append_as_follower(first).error().code, ErrorCode::kInvalidRecord);
  auto bad = make_batch({.base_offset = 12});
  bad.exclusive_data()[bad.size() - 1] ^= 1;
  EXPECT_EQ(log->append_as_follower(bad).error().code, ErrorCode::kCorruptMessage);
  auto cut = make_batch({.base_offset = 12});
  EXPECT_EQ(log->append_as_follower(cut.slice(0, cut.size() - 1))->first_offset, -1);
  auto last = make_batch({.base_offset = kGreatestBaseOffset + 1});
  EXPECT_EQ(log->append_as_follower(last).error().code, ErrorCode::kInvalidRecord);
  EXPECT_EQ(log->log_end_offset(), 12);
}

// A14: a duplicate is told where it is; what is no duplicate is told that it is out of order.
TEST_F(LogTest, A14_RetryOfAnIdempotentProducerIsAnsweredWithItsFirstOffset) {
  auto log = open();
  const BatchSpec first{.count = 2, .producer_id = 9, .producer_epoch = 0, .base_sequence = 0};
  append(*log, first);
  append(*log, {.count = 3, .producer_id = 9, .producer_epoch = 0, .base_sequence = 2});
  const AppendInfo again = append(*log, first);
  EXPECT_TRUE(again.duplicate);
  EXPECT_EQ(again.first_offset, 0);
  EXPECT_EQ(again.last_offset, 1);
  EXPECT_EQ(again.log_append_time, again.max_timestamp) << "whoever gave it, as Kafka answers";
  EXPECT_EQ(log->log_end_offset(), 5);
  const auto gap = log->append_as_leader(
      make_batch({.producer_id = 9, .producer_epoch = 0, .base_sequence = 7}), 0);
  EXPECT_EQ(gap.error().code, ErrorCode::kOutOfOrderSequenceNumber);
  const auto fenced = [&] {
    append(*log, {.producer_id = 9, .producer_epoch = 1, .base_sequence = 0});
    return log->append_as_leader(
        make_batch({.producer_id = 9, .producer_epoch = 0, .base_sequence = 5}), 0);
  }();
  EXPECT_EQ(fenced.error().code, ErrorCode::kInvalidProducerEpoch);
}

TEST_F(LogTest, A14_EachOfTheLastFiveBatchesIsKnown) {
  auto log = open();
  const auto batch = [](int number) {
    return BatchSpec{
        .count = 2, .producer_id = 9, .producer_epoch = 0, .base_sequence = 2 * number};
  };
  for (int i = 0; i < 7; ++i) append(*log, batch(i));
  log = open();  // after a kill, too
  for (int i = 2; i < 7; ++i) {
    const AppendInfo again = append(*log, batch(i));
    EXPECT_TRUE(again.duplicate) << i;
    EXPECT_EQ(again.first_offset, 2 * i);
  }
  EXPECT_EQ(log->append_as_leader(make_batch(batch(1)), 0).error().code,
            ErrorCode::kOutOfOrderSequenceNumber);
  EXPECT_EQ(log->log_end_offset(), 14);
}

// A7: the offset of a retried batch is known though the batch itself is gone.
TEST_F(LogTest, A7_ARetryIsAnsweredThoughItsFirstWasDeletedMeanwhile) {
  options_.segment_bytes = 1000;
  options_.retention_ms = kUnlimited;
  const BatchSpec first{
      .value_size = 300, .producer_id = 9, .producer_epoch = 0, .base_sequence = 0};
  auto log = open();
  append(*log, {.value_size = 300});
  append(*log, first);
  for (int i = 0; i < 8; ++i) append(*log, {.value_size = 300});
  log->note_high_watermark(log->log_end_offset());
  ASSERT_TRUE(*log->increment_log_start_offset(9));
  sync(*log);
  ASSERT_GT(*log->apply_retention(), 0U);
  ASSERT_GT(log->log_start_offset(), 1);
  EXPECT_TRUE(append(*log, first).duplicate);
  EXPECT_EQ(append(*log, first).first_offset, 1);
  ASSERT_TRUE(log->close().ok());
  log = open(true);
  EXPECT_TRUE(append(*log, first).duplicate) << "the snapshot knows it, too";
  EXPECT_EQ(append(*log, first).first_offset, 1);
}

// A7: and what is replayed from the log gives the same offsets.
TEST_F(LogTest, A7_ARetryAfterAKillIsAnsweredWithItsFirstOffset) {
  const BatchSpec first{.count = 3, .producer_id = 9, .producer_epoch = 0, .base_sequence = 0};
  auto log = open();
  append(*log, {.count = 4});
  append(*log, first);
  log = open();
  const AppendInfo again = append(*log, first);
  EXPECT_TRUE(again.duplicate);
  EXPECT_EQ(again.first_offset, 4);
  EXPECT_EQ(log->log_end_offset(), 7);
}

TEST_F(LogTest, ACloseDoesNotRelyOnASyncThatIsUnderWay) {
  auto log = open();
  append(*log, {}, 4);
  const auto dropped = log->syncs().begin_checkpoint();
  ASSERT_TRUE(dropped.has_value());
  ASSERT_TRUE(log->close().ok());
  log = open(/*clean=*/true, 1);
  EXPECT_THAT(log->leader_epochs().entries(), ElementsAre(EpochEntry{4, 0}));
}

TEST_F(LogTest, ReopensAfterACleanCloseWithoutReading) {
  options_.segment_bytes = 2000;
  options_.index_interval_bytes = 300;
  auto log = open();
  for (int i = 0; i < 20; ++i) {
    append(*log, {.value_size = 100, .producer_id = 5, .producer_epoch = 0, .base_sequence = i});
  }
  ASSERT_TRUE(log->close().ok());
  EXPECT_EQ(log->append_as_leader(make_batch(), 0).error().code, ErrorCode::kKafkaStorageError);
  log = open(true);
  EXPECT_EQ(log->log_end_offset(), 20);
  EXPECT_EQ(log->syncs().flushed_offset(), 20);
  EXPECT_EQ(log->topic_id(), (wire::Uuid{7, 8}));
  EXPECT_EQ(log->producers().find(5)->last_sequence(), 19);
  EXPECT_EQ(log->leader_epochs().latest_epoch(), 0);
  expect_consistent(*log);
  EXPECT_TRUE(append(*log, {.producer_id = 5, .producer_epoch = 0, .base_sequence = 19}).duplicate);
  EXPECT_THAT(names(), ::testing::Contains("00000000000000000020.snapshot"));
}

TEST_F(LogTest, RecoveryCutsATornTailAndGoesOn) {
  options_.segment_bytes = 2000;
  options_.index_interval_bytes = 300;
  auto log = open();
  for (int i = 0; i < 12; ++i) append(*log, {.tag = std::to_string(i), .value_size = 100}, i / 4);
  sync(*log);
  EXPECT_EQ(log->syncs().recovery_point(), 12);
  for (int i = 12; i < 17; ++i) append(*log, {.tag = std::to_string(i), .value_size = 100}, 3);
  const wire::Offset base = log->segments().active().base_offset();
  log.reset();
  auto file =
      *files_.open("/data/tweets-0/" + segment_file_name(base, kLogSuffix), OpenMode::kUpdate);
  ASSERT_TRUE(file->truncate(*file->size() - 30).ok());
  log = open(false, 12);
  EXPECT_EQ(log->log_end_offset(), 16);
  EXPECT_EQ(log->syncs().flushed_offset(), 12);
  EXPECT_EQ(read_values(*log, 0).size(), 16U);
  EXPECT_THAT(log->leader_epochs().entries(),
              ElementsAre(EpochEntry{0, 0}, EpochEntry{1, 4}, EpochEntry{2, 8}, EpochEntry{3, 12}));
  expect_consistent(*log);
  append(*log, {.tag = "new"}, 4);
  EXPECT_EQ(log->log_end_offset(), 17);
  expect_consistent(*log);
}

TEST_F(LogTest, TruncationTakesRecordsEpochsAndProducersWithIt) {
  options_.segment_bytes = 1000;
  options_.index_interval_bytes = 100;
  auto log = open();
  for (int i = 0; i < 12; ++i) {
    append(*log,
           {.tag = std::to_string(i),
            .value_size = 200,
            .producer_id = 1,
            .producer_epoch = 0,
            .base_sequence = i},
           i / 3);
  }
  sync(*log);
  EXPECT_TRUE(*log->truncate_to(7));
  EXPECT_FALSE(*log->truncate_to(7));
  EXPECT_EQ(log->log_end_offset(), 7);
  EXPECT_EQ(log->syncs().recovery_point(), 7);
  EXPECT_EQ(log->leader_epochs().latest_epoch(), 2);
  EXPECT_EQ(log->producers().find(1)->last_sequence(), 6);
  append(*log, {.tag = "new", .producer_id = 1, .producer_epoch = 0, .base_sequence = 7}, 9);
  EXPECT_EQ(read_values(*log, 7), std::vector<std::string>{"new-0"});
  expect_consistent(*log);
  sync(*log);
  ASSERT_TRUE(log->truncate_fully_and_start_at(100).ok());
  EXPECT_EQ(log->log_start_offset(), 100);
  EXPECT_TRUE(log->empty());
  append(*log);
  EXPECT_EQ(log->log_end_offset(), 101);
}

TEST_F(LogTest, RetentionDeletesHeadSegmentsBelowTheHighWatermark) {
  options_.segment_bytes = 1000;
  options_.retention_bytes = 2000;
  options_.retention_ms = kUnlimited;
  auto log = open();
  for (int i = 0; i < 20; ++i) append(*log, {.value_size = 200});
  EXPECT_EQ(*log->apply_retention(), 0U);
  log->note_high_watermark(20);
  EXPECT_GT(*log->apply_retention(), 0U);
  EXPECT_GT(log->log_start_offset(), 0);
  EXPECT_GE(log->size_bytes(), 2000);
  EXPECT_EQ(log->read({.offset = 0, .max_bytes = 1}).error().code, ErrorCode::kOffsetOutOfRange);
  EXPECT_THAT(names(), ::testing::Contains("00000000000000000000.log.deleted"));
  clock_.advance(options_.file_delete_delay_ms);
  log->sweep();
  disk_.run_all();
  EXPECT_THAT(names(), ::testing::Not(::testing::Contains("00000000000000000000.log.deleted")));
  EXPECT_TRUE(*log->increment_log_start_offset(19));
  EXPECT_EQ(log->increment_log_start_offset(21).error().code, ErrorCode::kOffsetOutOfRange);
  EXPECT_GT(*log->apply_retention(), 0U);
  EXPECT_EQ(log->segments().size(), 1U);
}

// Of a file that another program may have written the headers are not believed at once.
TEST_F(LogTest, RetentionReadsTheRecordsOfAFreshFileThatClaimsToBeOld) {
  options_.retention_ms = 60'000;
  for (const bool has_fresh_record : {false, true}) {
    const wire::TimestampMs old = clock_.wall_ms() - 1'000'000;
    auto log = open();
    wire::RecordBatchBuilder builder;
    builder.append(has_fresh_record ? clock_.wall_ms() : old, "key", "value");
    builder.append(old, "key", "value");
    wire::Bytes batch = builder.build();
    wire::set_max_timestamp({batch.exclusive_data(), batch.size()},
                            wire::TimestampType::kCreateTime, old);
    ASSERT_TRUE(log->append_as_leader(std::move(batch), 0).ok());
    ASSERT_TRUE(log->close().ok());
    log = open(true);
    log->note_high_watermark(2);
    EXPECT_EQ(*log->apply_retention(), has_fresh_record ? 0U : 1U);
    EXPECT_EQ(log->offset_for_timestamp(clock_.wall_ms())->has_value(), has_fresh_record);
    clock_.advance(60'001);
    EXPECT_EQ(*log->apply_retention(), has_fresh_record ? 1U : 0U);
    log.reset();
    ASSERT_TRUE(remove_tree(files_, "/data/tweets-0").ok());
  }
}

// As version 1 stored batches of clients that write a wrong header: two records, of which the first is
// the newest, and the header tells the second's time.
void append_misdated(Log& log, wire::TimestampMs newest, wire::TimestampMs in_header) {
  wire::RecordBatchBuilder builder;
  builder.append(newest, "key", "value");
  builder.append(in_header, "key", "value");
  wire::Bytes batch = builder.build();
  wire::set_max_timestamp({batch.exclusive_data(), batch.size()}, wire::TimestampType::kCreateTime,
                          in_header);
  ASSERT_TRUE(log.append_as_leader(std::move(batch), 0).ok());
}

TEST_F(LogTest, ALookUpFindsTheFirstRecordThatHeadersHide) {
  const wire::TimestampMs now = clock_.wall_ms();
  const wire::TimestampMs yesterday = now - 86'400'000;
  for (const bool appends_more : {false, true}) {
    for (const bool rolls : {false, true}) {
      auto log = open();
      append_misdated(*log, now - 3000, yesterday);  // 0, 1
      append_misdated(*log, now - 3500, yesterday);  // 2, 3
      EXPECT_TRUE(!rolls || log->roll().ok());
      append(*log, {.timestamp = now - 2500});       // 4
      append_misdated(*log, now - 2000, yesterday);  // 5, 6
      append_misdated(*log, now - 1000, yesterday);  // 7, 8
      ASSERT_TRUE(log->close().ok());
      log = open(true);
      if (appends_more) append(*log, {.timestamp = now});  // 9
      EXPECT_EQ((*log->offset_of_max_timestamp())->offset, appends_more ? 9 : 7);
      EXPECT_EQ((*log->offset_for_timestamp(yesterday))->offset, 0);
      EXPECT_EQ((*log->offset_for_timestamp(now - 3400))->offset, 0);
      EXPECT_EQ((*log->offset_for_timestamp(now - 2700))->offset, 4);
      EXPECT_EQ((*log->offset_for_timestamp(now - 2400))->offset, 5);
      EXPECT_EQ((*log->offset_for_timestamp(now - 1500))->offset, 7);
      EXPECT_EQ(log->offset_for_timestamp(now - 500)->has_value(), appends_more);
      // What is deleted is not found.
      log->note_high_watermark(log->log_end_offset());
      ASSERT_TRUE(log->increment_log_start_offset(1).ok());
      EXPECT_EQ((*log->offset_for_timestamp(now - 3400))->offset, 4);
      log.reset();
      ASSERT_TRUE(remove_tree(files_, "/data/tweets-0").ok());
    }
  }
}

TEST_F(LogTest, ALookUpReadsTheRecordsOfAFileThatWasWrittenLater) {
  const wire::TimestampMs now = clock_.wall_ms();
  auto log = open();
  append(*log, {.timestamp = now - 3000, .value_size = 2 << 20});  // too much to be read at once
  append_misdated(*log, now - 1000, now - 2000);
  ASSERT_TRUE(log->close().ok());
  log = open(true);
  EXPECT_FALSE(log->offset_for_timestamp(now + 1)->has_value());
  EXPECT_TRUE(disk_.idle());
  EXPECT_EQ(log->offset_for_timestamp(now - 1500).error().code, ErrorCode::kOffsetNotAvailable);
  disk_.run_all();
  EXPECT_EQ((*log->offset_for_timestamp(now - 1500))->offset, 1);
  EXPECT_FALSE(log->offset_for_timestamp(now - 500)->has_value());
}

TEST_F(LogTest, AlsoWhereMoreWasAppendedSince) {
  const wire::TimestampMs now = clock_.wall_ms();
  auto log = open();
  append(*log, {.timestamp = now - 3000, .value_size = 2 << 20});
  append_misdated(*log, now - 1000, now - 2000);
  ASSERT_TRUE(log->close().ok());
  log = open(true);
  clock_.advance(5000);
  append(*log, {.timestamp = now + 5000});
  // Nothing that is hidden can be as new.
  EXPECT_EQ((*log->offset_for_timestamp(now + 1))->offset, 3);
  EXPECT_TRUE(disk_.idle());
  EXPECT_EQ(log->offset_for_timestamp(now - 1500).error().code, ErrorCode::kOffsetNotAvailable);
  disk_.run_all();
  EXPECT_EQ((*log->offset_for_timestamp(now - 1500))->offset, 1);
}

TEST_F(LogTest, RetentionByTimeRollsAnExpiredActiveSegment) {
  options_.retention_ms = 1000;
  auto log = open();
  append(*log, {.timestamp = clock_.wall_ms()});
  log->note_high_watermark(1);
  EXPECT_EQ(*log->apply_retention(), 0U);
  clock_.advance(2000);
  EXPECT_EQ(*log->apply_retention(), 1U);
  EXPECT_EQ(log->log_start_offset(), 1);
  EXPECT_TRUE(log->empty());
}

TEST_F(LogTest, ListsWhereSegmentsBegin) {
  options_.segment_bytes = 500;
  auto log = open();
  using Offsets = std::vector<wire::Offset>;
  EXPECT_EQ(*log->segment_offsets_before(std::nullopt, 9), (Offsets{0}));
  append(*log, {.value_size = 300});
  const wire::TimestampMs first_written = clock_.wall_ms();
  clock_.advance(1000);
  append(*log, {.value_size = 300});
  append(*log, {.value_size = 300});
  EXPECT_EQ(*log->segment_offsets_before(std::nullopt, 9), (Offsets{3, 2, 1, 0}));
  EXPECT_EQ(*log->segment_offsets_before(std::nullopt, 2), (Offsets{3, 2}));
  EXPECT_EQ(*log->segment_offsets_before(first_written, 9), (Offsets{0}));
  EXPECT_EQ(*log->segment_offsets_before(first_written - 1, 9), Offsets{});
  EXPECT_EQ(*log->segment_offsets_before(clock_.wall_ms(), 9), (Offsets{3, 2, 1, 0}));
  ASSERT_TRUE(log->roll().ok());
  // What is empty begins at the log end.
  EXPECT_EQ(*log->segment_offsets_before(std::nullopt, 9), (Offsets{3, 2, 1, 0}));
}

TEST_F(LogTest, FindsOffsetsByTimestamp) {
  options_.segment_bytes = 1500;
  options_.index_interval_bytes = 200;
  auto log = open();
  for (int i = 0; i < 20; ++i)
    append(*log, {.count = 2, .timestamp = 1000 + i * 10, .value_size = 90});
  append(*log, {.timestamp = 1005});
  EXPECT_EQ((*log->offset_for_timestamp(0))->offset, 0);
  EXPECT_EQ((*log->offset_for_timestamp(1001))->offset, 1);
  EXPECT_EQ((*log->offset_for_timestamp(1100))->offset, 20);
  EXPECT_EQ((*log->offset_for_timestamp(1102))->offset, 22);
  EXPECT_EQ((*log->offset_for_timestamp(1102))->timestamp, 1110);
  EXPECT_FALSE(log->offset_for_timestamp(5000)->has_value());
  EXPECT_EQ((*log->offset_of_max_timestamp())->offset, 39);
  EXPECT_EQ((*log->offset_of_max_timestamp())->timestamp, 1191);
}

}  // namespace storage::testing
