// No checksum covers the offset and the epoch of a batch, so a follower compares its last batch with the leader's.
#include <memory>
#include <string>

#include "cluster/replica/follower/follower.h"
#include "tests/unit/cluster/replica/replication_fixture.h"
#include "tests/unit/storage/log_fixture.h"

namespace cluster::replica {
namespace {

class LastBatchTest : public ReplicationTest {
 protected:
  // Both brokers have three records in a sealed segment.
  void SetUp() override {
    ReplicationTest::SetUp();
    for (int i = 0; i < 3; ++i) append(1);
    for (const wire::NodeId id : {1, 2}) {
      ASSERT_TRUE(broker(id).partition->log()->roll().ok());
      broker(id).restart();
    }
    elect(1);
  }

  int64_t size(wire::NodeId id) { return broker(id).partition->log()->size_bytes(); }
};

TEST_F(LastBatchTest, AFollowerDropsAnUncommittedBatchThatHasTurnedIntoItsLeadersEpoch) {
  cut_ = {2};
  elect(1, {1});
  append(1);
  const wire::Bytes turned = storage::testing::make_batch(
      {.value_size = 500, .base_offset = 3, .leader_epoch = image_.leader_epoch});
  ASSERT_TRUE(broker(2).partition->log()->append_as_follower(turned).ok());
  broker(2).restart();
  cut_.clear();
  elect(1, {1});
  settle(1'000);
  EXPECT_EQ(size(2), size(1));
}

TEST_F(LastBatchTest, SoDoesAFollowerThatIsStillInSync) {
  cut_ = {2};
  elect(1);
  append(1, /*acks=*/1);
  const wire::Bytes turned = storage::testing::make_batch(
      {.value_size = 500, .base_offset = 3, .leader_epoch = image_.leader_epoch});
  ASSERT_TRUE(broker(2).partition->log()->append_as_follower(turned).ok());
  broker(2).restart();
  cut_.clear();
  elect(1);
  settle(1'000);
  EXPECT_EQ(size(2), size(1));
}

// By the next one, what was read may have left the memory again.
TEST_F(LastBatchTest, AFollowerThatWaitsForItsDiskDropsALastBatchWithoutAnotherResponse) {
  append(1);
  cut_ = {2};
  elect(1, {1});
  const wire::Bytes uncommitted =
      storage::testing::make_batch({.base_offset = 4, .leader_epoch = image_.leader_epoch});
  ASSERT_TRUE(broker(2).partition->log()->append_as_follower(uncommitted).ok());
  broker(2).restart();
  cut_.clear();
  broker(2).files.intercept([this](std::string_view operation, const std::string& path) {
    const bool is_cold = operation == "read" && path.ends_with("3.log") && cut_.insert(2).second;
    return is_cold ? wire::Status(storage::being_read(path)) : wire::Status();
  });
  elect(1, {1});
  settle(1'000);
  broker(2).files.intercept(nullptr);
  EXPECT_TRUE(cut_.contains(2));
  EXPECT_EQ(broker(2).end(), 4);
}

TEST_F(LastBatchTest, AnEligibleFollowerEndsItsComparisonIfItsLeaderLacksTheOffset) {
  storage::Log& log = *broker(2).partition->log();
  log.checks().set_unconfirmed({{.fetch_offset = 2, .base_offset = 2, .log_end_offset = 3}});
  Follower& follower = *broker(2).partition->as_follower();
  follower.compare_last_batch(/*is_eligible=*/true);
  ASSERT_TRUE(follower.is_comparing());
  ASSERT_TRUE(follower.reset(3, INT64_MAX).ok());
  EXPECT_FALSE(log.checks().unconfirmed().has_value()) << "a move would wait for it";
}

TEST_F(LastBatchTest, AFollowerKeepsALastBatchThatItsLeaderHasToo) {
  append(1);
  broker(2).restart();
  const storage::Log& log = *broker(2).partition->log();
  elect(1, {1});
  EXPECT_EQ(log.segments().truncations(), 0U);
  EXPECT_EQ(image_.isr.size(), 2U);
}

TEST_F(LastBatchTest, AFollowerKeepsItsLastRecordsWhicheverBitIsTurnedInItsLeadersCopy) {
  append(1);
  const wire::Bytes whole = wire::Bytes::copy(
      broker(1).partition->log()->read({.offset = 3, .max_bytes = 999})->records.span());
  const auto batch = wire::RecordBatchView::trusted(whole);
  storage::Log& log = *broker(2).partition->log();
  Follower& follower = *broker(2).partition->as_follower();
  for (size_t bit = 0; bit < whole.size() * 8; ++bit) {
    // A lower epoch is taken over with the records, and nothing is asked after that.
    if (bit / 8 == 15 && (batch.partition_leader_epoch() >> (bit % 8)) % 2 == 1) continue;
    log.checks().set_unconfirmed({{.fetch_offset = 3,
                                   .base_offset = 3,
                                   .epoch = batch.partition_leader_epoch(),
                                   .crc = batch.crc(),
                                   .log_end_offset = 4}});
    follower.compare_last_batch(/*is_eligible=*/false);
    ASSERT_TRUE(follower.is_comparing());
    std::string turned(whole.view());
    turned[bit / 8] = static_cast<char>(turned[bit / 8] ^ (1 << (bit % 8)));
    wire::FetchResponse::PartitionData response;
    response.records = wire::Bytes::adopt(std::move(turned));
    ASSERT_TRUE(follower.receive(std::move(response)).ok());
    ASSERT_EQ(log.log_end_offset(), 4) << bit;
  }
}

TEST_F(LastBatchTest, AFollowerThatEndsWithinABatchOfItsLeaderDropsItsLastBatch) {
  const auto copy = [this](wire::NodeId id, int count) {
    const wire::Bytes batch = storage::testing::make_batch(
        {.count = count, .base_offset = 3, .leader_epoch = image_.leader_epoch});
    return broker(id).partition->log()->append_as_follower(batch).ok();
  };
  ASSERT_TRUE(copy(1, 2) && copy(2, 1));
  elect(1);
  EXPECT_EQ(size(2), size(1));
}

class CompactedLastBatchTest : public LastBatchTest {
 protected:
  // An eligible follower ends with offset 3 in `own_epoch`.  Its leader has compacted that batch, and
  // gives offset 5 in `next_epoch`.
  const storage::Log& compare(wire::Epoch own_epoch, wire::Epoch next_epoch) {
    storage::Log& log = *broker(2).partition->log();
    log.set_options(std::make_shared<storage::LogOptions>(storage::LogOptions{.compact = true}));
    const wire::Bytes own =
        storage::testing::make_batch({.base_offset = 3, .leader_epoch = own_epoch});
    EXPECT_TRUE(log.append_as_follower(own).ok());
    log.checks().set_unconfirmed(
        {{.fetch_offset = 3, .base_offset = 3, .epoch = own_epoch, .log_end_offset = 4}});
    Follower& follower = *broker(2).partition->as_follower();
    follower.compare_last_batch(/*is_eligible=*/true);
    wire::FetchResponse::PartitionData response;
    response.high_watermark = 6;
    response.records = storage::testing::make_batch({.base_offset = 5, .leader_epoch = next_epoch});
    EXPECT_TRUE(follower.receive(std::move(response)).ok());
    return log;
  }
};

TEST_F(CompactedLastBatchTest, IsDroppedIfTheLeadersNextBatchHasAnEarlierEpoch) {
  EXPECT_EQ(compare(1 << 23, image_.leader_epoch).log_end_offset(), 3);
}

TEST_F(CompactedLastBatchTest, IsCommittedIfTheLeadersNextBatchHasItsEpoch) {
  EXPECT_EQ(compare(image_.leader_epoch, image_.leader_epoch).noted_high_watermark(), 4);
}

TEST_F(CompactedLastBatchTest, StaysUncommittedIfTheLeadersNextBatchHasALaterEpoch) {
  const storage::Log& log = compare(image_.leader_epoch - 1, image_.leader_epoch);
  EXPECT_EQ(log.log_end_offset(), 4);
  EXPECT_EQ(log.noted_high_watermark(), 3);
}

}  // namespace
}  // namespace cluster::replica
