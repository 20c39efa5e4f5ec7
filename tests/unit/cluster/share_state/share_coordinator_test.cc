#include "cluster/share_state/share_coordinator.h"

#include <memory>
#include <string>
#include <vector>

#include "tests/unit/cluster/share_state/state_fixture.h"

namespace cluster::share_state {
namespace {

using enum Operation;

class ShareCoordinatorTest : public StateFixture {
 protected:
  ShareCoordinatorTest() {
    add_topic(kStateTopic, kStateTopicId, 1, 1);
    elect();
  }

  ErrorCode call(Operation operation, const ShareState& state = {}, int32_t partition = 0) {
    results_.clear();
    coordinator_->handle(operation, key(partition), state, collect());
    EXPECT_EQ(results_.size(), 1U);
    return last_error();
  }
  ShareState read(int32_t partition = 0, wire::Epoch leader_epoch = 0) {
    EXPECT_EQ(call(kRead, {.leader_epoch = leader_epoch}, partition), ErrorCode::kNone);
    return *results_.back();
  }
  // Acknowledges every other record, so that no batches are joined.
  void acknowledge(int count, int32_t partition = 0) {
    for (wire::Offset i = 1; i <= count; ++i) {
      EXPECT_EQ(call(kWrite, {.start_offset = 0, .batches = {{2 * i, 2 * i, 2, 1}}}, partition),
                ErrorCode::kNone);
    }
  }
  void restart_without_rows() {
    coordinator_.reset();
    store_ = std::make_unique<storage::MemoryStore>();
    make_coordinator();
    elect();
  }
  // S: snapshot, U: update, T: tombstone.
  std::string log() {
    std::string kinds;
    for (const wire::Record& record : partitions_.records(0))
      kinds += !record.value ? 'T' : record.key->view()[1] == 0 ? 'S' : 'U';
    return kinds;
  }
};

TEST_F(ShareCoordinatorTest, RefusesWhatIsNotInitializedOrDoesNotExist) {
  EXPECT_EQ(call(kRead), ErrorCode::kInvalidRequest);
  EXPECT_EQ(call(kWrite), ErrorCode::kInvalidRequest);
  EXPECT_EQ(call(kInitialize, {}, -1), ErrorCode::kInvalidRequest);
  EXPECT_EQ(call(kInitialize, {}, 3), ErrorCode::kUnknownTopicOrPartition);
  EXPECT_EQ(call(kDelete), ErrorCode::kNone);
  EXPECT_EQ(call(kSummarize), ErrorCode::kNone);
  EXPECT_EQ(results_.back()->start_offset, -1);
  EXPECT_EQ(log(), "");
}

TEST_F(ShareCoordinatorTest, FencesEarlierLeadersAndStates) {
  call(kInitialize, {.state_epoch = 2});
  EXPECT_EQ(call(kRead, {.leader_epoch = 5}), ErrorCode::kNone);
  EXPECT_EQ(call(kRead, {.leader_epoch = 5}), ErrorCode::kNone);
  EXPECT_EQ(log(), "SU");
  EXPECT_EQ(call(kInitialize, {.state_epoch = 3, .start_offset = 9}), ErrorCode::kNone);
  restart_without_rows();
  EXPECT_EQ(call(kRead, {.leader_epoch = 4}), ErrorCode::kFencedLeaderEpoch);
  EXPECT_EQ(call(kWrite, {.state_epoch = 3, .leader_epoch = 4}), ErrorCode::kFencedLeaderEpoch);
  EXPECT_EQ(call(kWrite, {.state_epoch = 2, .leader_epoch = 5}), ErrorCode::kFencedStateEpoch);
  EXPECT_EQ(call(kInitialize, {.state_epoch = 2}), ErrorCode::kFencedStateEpoch);
  EXPECT_EQ(call(kRead, {.leader_epoch = -1}), ErrorCode::kInvalidRequest);
  EXPECT_EQ(call(kWrite, {.state_epoch = 3, .leader_epoch = -1}), ErrorCode::kInvalidRequest);
  EXPECT_EQ(call(kWrite, {.state_epoch = -1, .leader_epoch = 5}), ErrorCode::kInvalidRequest);
  EXPECT_EQ(call(kInitialize, {.state_epoch = -1}), ErrorCode::kInvalidRequest);
  EXPECT_EQ(read(0, 5).start_offset, 9);
  call(kDelete);
  EXPECT_EQ(call(kInitialize, {.state_epoch = 1}), ErrorCode::kNone);
}

TEST_F(ShareCoordinatorTest, RowsAndLogHoldAllUpdates) {
  call(kInitialize);
  acknowledge(6);
  EXPECT_EQ(log(), "SUUUSUU");
  const ShareState state = read();
  EXPECT_EQ(state.batches.size(), 6U);
  make_coordinator();
  elect();
  EXPECT_TRUE(read() == state);
  restart_without_rows();
  EXPECT_TRUE(read() == state);
  acknowledge(2);
  EXPECT_EQ(log(), "SUUUSUUUS");
}

TEST_F(ShareCoordinatorTest, WritesWithItsCodecAndLoadsWithASmallBuffer) {
  options_.compression.type = wire::CompressionType::kLz4;
  options_.load_buffer_size = 1;
  restart_without_rows();
  call(kInitialize);
  acknowledge(2);
  const auto batch = wire::RecordBatchView::trusted(partitions_.log(0).batches.back());
  EXPECT_EQ(batch.compression(), wire::CompressionType::kLz4);
  const int reads = partitions_.reads;
  restart_without_rows();
  EXPECT_EQ(read().batches.size(), 2U);
  EXPECT_GE(partitions_.reads - reads, 3);
}

TEST_F(ShareCoordinatorTest, AFollowerHasTheStateBeforeItIsElected) {
  call(kInitialize);
  acknowledge(2);
  const ShareState state = read();
  coordinator_.reset();
  store_ = std::make_unique<storage::MemoryStore>();
  make_coordinator();
  coordinator_->on_replicated(0);
  timers_.advance(1'000);
  EXPECT_EQ(call(kSummarize), ErrorCode::kNotCoordinator);
  const int reads = partitions_.reads;
  elect();
  EXPECT_TRUE(read() == state);
  EXPECT_EQ(partitions_.reads, reads);
}

TEST_F(ShareCoordinatorTest, RespondsOnlyWithWhatIsCommitted) {
  call(kInitialize);
  partitions_.commit_at_once = false;
  results_.clear();
  coordinator_->handle(kWrite, key(), {.batches = {{1, 1, 2, 1}}}, collect());
  coordinator_->handle(kWrite, key(), {.batches = {{3, 3, 2, 1}}}, collect());
  coordinator_->handle(kRead, key(), {}, collect());
  EXPECT_TRUE(results_.empty());
  partitions_.commit(0, 2);
  ASSERT_EQ(results_.size(), 1U);
  coordinator_->on_resigned(0);
  ASSERT_EQ(results_.size(), 3U);
  EXPECT_EQ(last_error(), ErrorCode::kNotCoordinator);
  partitions_.truncate_to_high_watermark(0);
  elect();
  EXPECT_EQ(read().batches.size(), 1U);
}

TEST_F(ShareCoordinatorTest, AFailedWriteChangesNothing) {
  call(kInitialize);
  partitions_.refuse_appends = wire::Error{ErrorCode::kNotEnoughReplicas, ""};
  EXPECT_EQ(call(kWrite, {.start_offset = 5}), ErrorCode::kCoordinatorNotAvailable);
  EXPECT_EQ(read().start_offset, -1);
}

TEST_F(ShareCoordinatorTest, ColdSnapshotsLetTheLogBePruned) {
  call(kInitialize, {}, 1);
  acknowledge(1, 1);
  call(kInitialize);
  acknowledge(5);
  const ShareState cold = read(1);
  const ShareState warm = read();
  timers_.advance(3 * options_.prune_interval_ms);
  // All are cold after one round, so there is no second one.
  EXPECT_EQ(log(), "SUSUUUSUSS");
  EXPECT_EQ(partitions_.log(0).start, 8);
  restart_without_rows();
  EXPECT_TRUE(read(1) == cold);
  EXPECT_TRUE(read() == warm);
}

TEST_F(ShareCoordinatorTest, PrunesUpToTheOldestSnapshotInUse) {
  options_.prune_interval_ms = 1'000;
  restart_without_rows();
  call(kInitialize);
  acknowledge(1);
  call(kInitialize, {.start_offset = 7}, 1);
  timers_.advance(1'000);
  EXPECT_EQ(partitions_.log(0).start, 0);
  acknowledge(3);
  timers_.advance(1'000);
  EXPECT_EQ(partitions_.log(0).start, 2);
  // The log begins with updates whose snapshot is gone.
  restart_without_rows();
  EXPECT_EQ(read().batches.size(), 3U);
  EXPECT_EQ(read(1).start_offset, 7);
}

TEST_F(ShareCoordinatorTest, DeletesTheStateOfDeletedTopicsInSlices) {
  constexpr wire::Uuid kWide{3, 3};
  add_topic("wide", kWide, 300, 1);
  call(kInitialize);
  for (int32_t i = 0; i < 300; ++i)
    coordinator_->handle(kInitialize, {"group", kWide, i}, {}, collect());
  publish({wire::RemoveTopicRecord{kWide}, 0});
  timers_.run_due();
  EXPECT_EQ(log(), std::string(301, 'S') + std::string(300, 'T'));
  // While nobody leads.
  coordinator_->on_resigned(0);
  publish({wire::RemoveTopicRecord{kTopicId}, 0});
  elect();
  EXPECT_EQ(log(), std::string(301, 'S') + std::string(301, 'T'));
}

TEST(ShareCoordinatorKey, HasAGroupATopicIdAndAPartition) {
  const wire::Uuid id{1, 2};
  const std::string topic = id.to_string();
  EXPECT_TRUE(parse_coordinator_key("a:b:" + topic + ":7") == ShareKey({"a:b", id, 7}));
  for (const std::string& text : {std::string("group"), topic + ":7", " :" + topic + ":7",
                                  "a:" + topic + ":7x", std::string("a:topic:7")}) {
    EXPECT_FALSE(parse_coordinator_key(text)) << text;
  }
}

}  // namespace
}  // namespace cluster::share_state
