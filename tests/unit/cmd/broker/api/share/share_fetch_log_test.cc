// What ShareFetch makes of the log: start offsets, transactions, gaps, deleted records, cold files.
#include <gtest/gtest.h>

#include "cluster/replica/leader/leader.h"
#include "tests/unit/cmd/broker/api/share/share_fetch_fixture.h"
#include "tests/unit/storage/log_fixture.h"

namespace api {
namespace {

class ShareFetchOfLog : public ShareFetchFixture {
 protected:
  void produce_in_transaction(wire::ProducerId producer, int records, int32_t sequence = 0) {
    wire::BatchOptions options;
    options.producer_id = producer;
    options.producer_epoch = 0;
    options.base_sequence = sequence;
    options.transactional = true;
    produce(records, 0, options);
  }
  void end_transaction(wire::ProducerId producer, bool commits) {
    partition().as_leader()->append_marker(
        {producer, 0, commits, 0}, 0, 1'000,
        [](const auto& outcome) { EXPECT_EQ(outcome.error, ErrorCode::kNone); });
  }
  // As compaction leaves a log: one record at each offset, and nothing between them.
  void append_at(const std::vector<wire::Offset>& offsets) {
    std::string batches;
    for (const wire::Offset offset : offsets)
      batches += storage::testing::make_batch({.base_offset = offset, .leader_epoch = 0}).view();
    ASSERT_TRUE(partition().log()->append_as_follower(wire::Bytes::copy(batches)).ok());
    partition().as_leader()->advance_high_watermark();
  }
};

TEST_F(ShareFetchOfLog, BeginsAtTheLatestOffsetAndStoresIt) {
  stored_.start_offset = -1;
  produce(5);
  EXPECT_EQ(fetch(anna_), "pending");
  EXPECT_EQ(written_, (std::vector<ShareState>{{3, 0, 5, 0, {}}}));
  produce(1);
  EXPECT_EQ(acquired(anna_), "5-5x1");
}

TEST_F(ShareFetchOfLog, BeginsWhereTheGroupsConfigSays) {
  stored_.start_offset = -1;
  produce(5);
  clock_.advance(120'000);
  produce(5);
  set_config("share.auto.offset.reset", "earliest");
  EXPECT_EQ(fetch(anna_), "0-9x1");
  sessions_.on_connection_closed(1);
  set_config("share.auto.offset.reset", "by_duration:PT1M");
  EXPECT_EQ(fetch(ben_), "5-9x1");
}

TEST_F(ShareFetchOfLog, AResetByDurationWaitsForTheDisk) {
  stored_.start_offset = -1;
  storage::Log& log = *replicas_->find(kJobs, 0)->log();
  ASSERT_TRUE(
      log.append_as_leader(storage::testing::make_batch(
                               {.timestamp = clock_.wall_ms() - 120'000, .value_size = 2 << 20}),
                           0)
          .ok());
  log.segments().active().doubt_timestamps(clock_.wall_ms());
  produce(5);
  set_config("share.auto.offset.reset", "by_duration:PT1M");
  EXPECT_EQ(fetch(anna_), "pending");
  disk_.run_all();
  timers_.advance(0);
  EXPECT_EQ(acquired(anna_), "1-5x1");
}

TEST_F(ShareFetchOfLog, ReadCommittedLeavesOutAbortedRecords) {
  set_config("share.isolation.level", "read_committed");
  produce_in_transaction(7, 2);  // 0-1
  produce_in_transaction(8, 2);  // 2-3
  produce_in_transaction(7, 2, 2);
  EXPECT_EQ(fetch(anna_), "pending");
  end_transaction(8, true);  // 6
  EXPECT_EQ(acquired(anna_), "pending");
  end_transaction(7, false);  // 7
  // The member acknowledges the markers as gaps.
  EXPECT_EQ(acquired(anna_), "2-3x1 6-7x1");
  produce_in_transaction(7, 1, 4);
  end_transaction(7, true);
  EXPECT_EQ(fetch(anna_), "8-9x1");
}

TEST_F(ShareFetchOfLog, PassesALongAbortedTransactionInSeveralTurns) {
  set_config("share.isolation.level", "read_committed");
  for (int32_t sequence = 0; sequence < 200; ++sequence) produce_in_transaction(7, 1, sequence);
  end_transaction(7, false);
  EXPECT_EQ(fetch(anna_, 1), "200-200x1");
}

TEST_F(ShareFetchOfLog, PassesCompactedOffsets) {
  stored_.batches = {{3, 4, 0, 1}};
  append_at({10'000, 10'003});
  EXPECT_EQ(fetch(anna_), "10000-10003x1");
}

TEST_F(ShareFetchOfLog, GoesOnAtTheLogStartOffset) {
  produce(10);
  produce(10);
  fetch(anna_, 10);
  ASSERT_TRUE(partition().as_leader()->delete_records_before(15).ok());
  EXPECT_EQ(fetch(ben_), "15-19x1");
  acknowledge(anna_, 0, 9, kAccept);
  EXPECT_EQ(anna_.acknowledged_partition().error_code, ErrorCode::kNone);
  acknowledge(ben_, 15, 19, kAccept);
  EXPECT_EQ(written_.back().start_offset, 15);
}

TEST_F(ShareFetchOfLog, ReadsOneBatchAtLeastAndMaxBytesAtMost) {
  size_t batch_size = 0;
  for (int i = 0; i < 600; ++i) batch_size = produce(1);
  auto request = request_of(anna_);
  request.max_bytes = 1;
  send(anna_, request);
  EXPECT_EQ(acquired(anna_), "0-0x1");
  request = request_of(anna_);
  request.max_bytes = static_cast<int32_t>(401 * batch_size - 1);
  send(anna_, request);
  EXPECT_EQ(acquired(anna_), "1-400x1");
}

TEST_F(ShareFetchOfLog, WaitsForTheDiskAndSendsFromTheFile) {
  files_.lend_descriptors();
  connection_.sends_files = true;
  value_.assign(60'000, 'x');
  const size_t batch_size = produce(1);
  produce(1);
  produce(1);
  files_.evict_all();
  EXPECT_EQ(fetch(anna_, 2), "pending");
  disk_.run_all();
  EXPECT_EQ(acquired(anna_), "0-1x1");
  EXPECT_NE(anna_.partition().records.file_place(), nullptr);
  EXPECT_EQ(anna_.partition().records.size(), 2 * batch_size);
}

TEST_F(ShareFetchOfLog, AcquiresOnlyWhatTheTailReturns) {
  produce(1);
  fetch(anna_);
  value_.assign(70'000, 'x');
  const size_t batch_size = produce(1);
  produce(1);
  EXPECT_EQ(fetch(anna_), "1-1x1");
  EXPECT_EQ(anna_.partition().records.size(), batch_size);
  EXPECT_EQ(fetch(anna_), "2-2x1");
}

}  // namespace
}  // namespace api
