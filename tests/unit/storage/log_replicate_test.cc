// A follower accepts whatever a leader can hold.
#include <string>
#include <vector>

#include <gmock/gmock.h>

#include "storage/segment/segment.h"
#include "tests/unit/storage/compaction_fixture.h"
#include "wire/records/down_conversion.h"

namespace storage::testing {

namespace {

using ::testing::ElementsAre;

constexpr wire::Offset kFar = 3'000'000'000;

wire::Bytes joined(const std::vector<wire::Bytes>& parts) {
  std::string all;
  for (const wire::Bytes& part : parts) all.append(part.view());
  return wire::Bytes::adopt(std::move(all));
}

wire::Bytes batch_at(wire::Offset offset, int count = 1, wire::Epoch epoch = 0) {
  return make_batch(
      {.count = count, .value_size = 200, .base_offset = offset, .leader_epoch = epoch});
}

// Three messages, or a wrapper around them.
wire::Bytes old_messages(int8_t magic, wire::CompressionType codec, wire::Offset offset,
                         const std::vector<KeyValue>& records = {
                             {"a", "1"}, {"b", "2"}, {"c", "3"}}) {
  wire::BatchOptions options;
  options.base_offset = offset;
  options.compression.type = codec;
  return *wire::down_convert(make_keyed_batch(records, options), {.to_magic = magic,
                                                                  .first_offset = offset,
                                                                  .bytes_wanted = 1 << 20,
                                                                  .bytes_max = 1 << 20,
                                                                  .inflate_limit = 1 << 20});
}

class LogReplicateTest : public CompactionFixture {
 protected:
  LogReplicateTest() { options_.compact = false; }

  // All bytes, as the next follower would fetch them.
  static std::string bytes_of(Log& log) {
    std::string all;
    for (wire::Offset offset = log.log_start_offset(); offset < log.log_end_offset();) {
      const auto fetched = log.read({.offset = offset, .max_bytes = 1});
      if (!fetched.ok() || fetched->records.empty()) break;
      const LogEntry entry = **read_log_entry(fetched->records.span(), 0);
      all.append(fetched->records.view().substr(0, static_cast<size_t>(entry.size)));
      offset = entry.last_offset + 1;
    }
    return all;
  }
  // It has these bytes now, and after a recovery from its start.
  void expect_copied(std::unique_ptr<Log> log, const wire::Bytes& bytes) {
    EXPECT_EQ(bytes_of(*log), bytes.view());
    const wire::Offset start = log->log_start_offset();
    const wire::Offset end = log->log_end_offset();
    log.reset();
    log = open();
    EXPECT_EQ(log->log_start_offset(), start);
    EXPECT_EQ(log->log_end_offset(), end);
    EXPECT_EQ(bytes_of(*log), bytes.view());
  }
  void start_again() { ASSERT_TRUE(remove_tree(files_, "/data/tweets-0").ok()); }
  static std::string path(wire::Offset base, std::string_view suffix) {
    return "/data/tweets-0/" + segment_file_name(base, suffix);
  }
};

TEST_F(LogReplicateTest, TakesOldMessageFormats) {
  for (const int8_t magic : {int8_t{0}, int8_t{1}}) {
    for (const auto codec : {wire::CompressionType::kNone, wire::CompressionType::kGzip}) {
      auto log = open();
      const auto bytes = joined({old_messages(magic, codec, 0), old_messages(magic, codec, 3),
                                 batch_at(6, 1, 4), old_messages(magic, codec, kFar)});
      const auto info = log->append_as_follower(bytes);
      ASSERT_TRUE(info.ok()) << info.error().detail;
      EXPECT_EQ(info->first_offset, 0);
      EXPECT_EQ(info->last_offset, kFar + 2);
      EXPECT_EQ(info->size_bytes, static_cast<int64_t>(bytes.size()));
      EXPECT_EQ(log->segments().active().base_offset(), kFar);
      EXPECT_TRUE(log->leader_epochs().empty()) << "the last messages have no epoch";
      expect_copied(std::move(log), bytes);
      start_again();
    }
  }
}

TEST_F(LogReplicateTest, ChecksTheChecksumsOfOldMessages) {
  auto log = open();
  const auto good = old_messages(1, wire::CompressionType::kNone, 0);
  std::string bad(good.view());
  bad.back() ^= 1;
  EXPECT_EQ(log->append_as_follower(wire::Bytes::copy(bad)).error().code,
            wire::ErrorCode::kCorruptMessage);
  EXPECT_EQ(log->log_end_offset(), 0);
  log.reset();
  ASSERT_TRUE(replace_file(files_, path(0, kLogSuffix), wire::Bytes::copy(bad)).ok());
  EXPECT_EQ(open()->log_end_offset(), 2);
}

TEST_F(LogReplicateTest, TakesGapsBeyondTheReachOfAnIndex) {
  // At the start, between batches, within reach of the log end only, and across the limit.
  const std::vector<wire::Bytes> parts = {batch_at(kFar),
                                          batch_at(kFar + 1),
                                          batch_at(2 * kFar),
                                          batch_at(2 * kFar + 2'000'000'000),
                                          batch_at(2 * kFar + 4'000'000'000),
                                          batch_at(2 * kFar + 4'000'000'000 + INT32_MAX, 5)};
  for (const bool at_once : {true, false}) {
    auto log = open();
    for (const auto& bytes : at_once ? std::vector{joined(parts)} : parts) {
      ASSERT_TRUE(log->append_as_follower(bytes).ok());
    }
    EXPECT_EQ(log->log_start_offset(), 0);
    // A gap before an append starts a segment also within that reach.
    EXPECT_EQ(log->segments().size(), at_once ? 5U : 6U);
    expect_copied(std::move(log), joined(parts));
    start_again();
  }
}

TEST_F(LogReplicateTest, CompactsAcrossSuchGaps) {
  options_.compact = true;
  auto log = open();
  wire::BatchOptions options;
  for (const wire::Offset offset : {wire::Offset{0}, kFar, 2 * kFar}) {
    options.base_offset = offset;
    const auto batch = make_keyed_batch({{std::to_string(offset), "v"}, {"same", "v"}}, options);
    ASSERT_TRUE(log->append_as_follower(batch).ok());
  }
  seal(*log);
  ASSERT_TRUE(compact(*log, {.map_bytes = 1 << 16})->result().ok());
  log = open();
  EXPECT_THAT(contents(*log), ElementsAre("0=v@0", "3000000000=v@3000000000",
                                          "6000000000=v@6000000000", "same=v@6000000001"));
}

TEST_F(LogReplicateTest, KeepsASegmentWhoseOffsetsAnotherVersionLetOverflow) {
  constexpr wire::Offset kWrapped = (wire::Offset{1} << 32) + 5;
  const auto bytes = joined({batch_at(0), batch_at(kWrapped), batch_at(kWrapped + 1)});
  std::string index(OffsetIndexEntry::kSize, '\0');
  OffsetIndexEntry{.relative_offset = 6, .position = static_cast<int32_t>(bytes.size() / 3 * 2)}
      .encode(reinterpret_cast<uint8_t*>(index.data()));
  for (const bool clean : {true, false}) {
    ASSERT_TRUE(open()->close().ok());
    ASSERT_TRUE(replace_file(files_, path(0, kLogSuffix), bytes).ok());
    ASSERT_TRUE(replace_file(files_, path(0, kOffsetIndexSuffix), wire::Bytes::copy(index)).ok());
    auto log = open(clean);
    EXPECT_EQ(log->log_end_offset(), kWrapped + 2);
    expect_copied(std::move(log), bytes);
    start_again();
  }
}

TEST_F(LogReplicateTest, TakesTheBatchInWhichTheLogStarts) {
  for (const auto& bytes : {batch_at(13, 3), old_messages(1, wire::CompressionType::kGzip, 13)}) {
    auto log = open();
    ASSERT_TRUE(log->truncate_fully_and_start_at(15).ok());
    sync(*log);
    ASSERT_TRUE(log->append_as_follower(bytes).ok());
    EXPECT_EQ(log->segments()[0].base_offset(), 13);
    EXPECT_EQ(log->log_start_offset(), 15) << "deleted records stay deleted";
    EXPECT_EQ(log->noted_high_watermark(), 15);
    EXPECT_EQ(log->log_end_offset(), 16);
    expect_copied(std::move(log), bytes);
    start_again();
  }
}

TEST_F(LogReplicateTest, RefusesABatchThatOverlapsRecordsOrEndsBelowTheStart) {
  auto log = open();
  ASSERT_TRUE(log->truncate_fully_and_start_at(15).ok());
  EXPECT_EQ(log->append_as_follower(batch_at(10, 5)).error().code, wire::ErrorCode::kInvalidRecord);
  ASSERT_TRUE(log->append_as_follower(batch_at(15, 5)).ok());
  EXPECT_EQ(log->append_as_follower(joined({batch_at(20), batch_at(20, 5)})).error().code,
            wire::ErrorCode::kInvalidRecord);
  EXPECT_EQ(log->log_end_offset(), 20);
}

TEST_F(LogReplicateTest, TakesBatchesAndResponsesAboveTheLimitsOfTheTopic) {
  options_.segment_bytes = 1000;
  options_.max_message_bytes = 100;
  auto log = open();
  const auto bytes = joined({batch_at(0), batch_at(1), batch_at(2, 20), batch_at(22), batch_at(23),
                             batch_at(24), batch_at(25)});
  ASSERT_TRUE(log->append_as_follower(bytes).ok());
  EXPECT_EQ(log->segments().size(), 4U);
  EXPECT_EQ(log->append_as_leader(batch_at(0, 20), 0).error().code,
            wire::ErrorCode::kRecordListTooLarge);
  expect_copied(std::move(log), bytes);
}

TEST_F(LogReplicateTest, TakesEmptyBatchesAndMarkersThatEndNothing) {
  const auto leftover = [](wire::Offset offset, bool control, bool with_record) {
    wire::BatchOptions options = of_producer(7, control ? wire::kNoSequence : 0);
    options.base_offset = offset;
    options.transactional = options.control = control;
    wire::RecordBatchBuilder builder(options);
    // The key of an abort marker, without a value.
    if (with_record) builder.append(1, std::string_view("\0\0\0\0", 4), std::nullopt);
    builder.override_last_offset(offset + 1);
    return builder.build();
  };
  auto log = open();
  const auto bytes =
      joined({leftover(0, false, false), leftover(5, true, false), leftover(9, true, true)});
  ASSERT_TRUE(log->append_as_follower(bytes).ok());
  EXPECT_FALSE(log->first_unstable_offset().has_value());
  EXPECT_EQ(log->producers().find(7)->last_sequence(), 1);
  expect_copied(std::move(log), bytes);
}

TEST_F(LogReplicateTest, LeavesOutWhatALaterLeaderWrote) {
  auto log = open();
  const auto info =
      log->append_as_follower(joined({batch_at(0, 1, 3), batch_at(1, 1, 5), batch_at(2, 1, 3)}), 4);
  EXPECT_EQ(info->last_offset, 0);
  EXPECT_EQ(log->log_end_offset(), 1);
}

TEST_F(LogReplicateTest, SkipsToTheEndOfAGap) {
  auto log = open();
  append(*log, {}, 3);
  ASSERT_TRUE(log->skip_to(40).ok());
  log = open();
  EXPECT_EQ(log->log_end_offset(), 40);
  EXPECT_THAT(read_values(*log, 0), ElementsAre("v-0"));
  EXPECT_EQ(log->leader_epochs().entries().size(), 1U);
}

TEST_F(LogReplicateTest, CompactionOfOldMessagesKeepsTheLastOffset) {
  options_.compact = true;
  auto log = open();
  wire::RecordBatchBuilder keyless;
  keyless.append_at(1, 1, std::nullopt, "v");
  const auto last = wire::down_convert(
      keyless.build(), {.bytes_wanted = 1000, .bytes_max = 1000, .inflate_limit = 1000});
  ASSERT_TRUE(
      log->append_as_follower(
             joined({old_messages(1, wire::CompressionType::kNone, 0, {{"a", "1"}}), *last}))
          .ok());
  seal_and_compact(*log);
  EXPECT_THAT(contents(*log), ElementsAre("a=1@0"));
  EXPECT_EQ(batches(*log).back().next_offset(), log->log_end_offset());
}

}  // namespace

}  // namespace storage::testing
