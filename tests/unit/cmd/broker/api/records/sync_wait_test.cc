// A producer with acks=1 has its response, and the disk has not synced the records yet: what consumers
// ask for next must have them, as with Apache Kafka.
#include "cmd/broker/api/records/sync_wait.h"

#include <optional>

#include <gtest/gtest.h>

#include "cluster/replica/fetch/fetch_session.h"
#include "cmd/broker/api/records/handlers.h"
#include "tests/unit/cmd/broker/api/replicas_in_memory.h"
#include "tests/unit/wire/records/test_batch.h"
#include "wire/api/delete_records.h"
#include "wire/api/fetch.h"
#include "wire/api/list_offsets.h"

namespace api {
namespace {

using wire::ErrorCode;

class SyncWaitTest : public ReplicasInMemory {
 protected:
  static constexpr wire::Uuid kTweets{1, 1};

  SyncWaitTest() : ReplicasInMemory(true) {
    services_.clock = &clock_;
    services_.timers = &timers_;
    services_.records.fetch_sessions = &sessions_;
    publish({{"tweets", kTweets}});
    bool done = false;
    partition().append(wire::test_batch(clock_.wall_ms()), {.required_acks = 1},
                       [&](const cluster::replica::AppendOutcome&) { done = true; });
    EXPECT_TRUE(done);
  }
  // A fetch that still waits and its partition hold each other.
  ~SyncWaitTest() override { replicas_->shut_down(); }

  cluster::replica::Partition& partition() { return *replicas_->find(kTweets, 0); }

  auto delete_before(wire::Offset offset) {
    wire::DeleteRecordsRequest request;
    auto& topic = request.topics.emplace_back();
    topic.name = "tweets";
    topic.partitions.emplace_back().offset = offset;
    return begin_call(handle_delete_records, std::move(request), 2);
  }
  auto fetch(int32_t max_wait_ms, int32_t min_bytes) {
    wire::FetchRequest request;
    request.max_wait_ms = max_wait_ms;
    request.min_bytes = min_bytes;
    request.max_bytes = 1 << 20;
    request.session_epoch = -1;
    auto& topic = request.topics.emplace_back();
    topic.topic_id = kTweets;
    topic.partitions.emplace_back().partition_max_bytes = 1 << 20;
    return begin_call(handle_fetch, std::move(request), 13);
  }
  auto list_latest() {
    wire::ListOffsetsRequest request;
    request.replica_id = -1;
    auto& topic = request.topics.emplace_back();
    topic.name = "tweets";
    topic.partitions.emplace_back().timestamp = cluster::replica::kLatestTimestamp;
    return begin_call(handle_list_offsets, std::move(request), 5);
  }

  cluster::replica::FetchSessionCache sessions_{10, clock_, random_};
};

TEST_F(SyncWaitTest, RecordsAreDeletedUpToTheLast) {
  for (const wire::Offset offset : {1, -1}) {
    const auto response = delete_before(offset);
    if (offset == 1) {
      EXPECT_FALSE(response->has_value());
      disk_.run_all();
    }
    ASSERT_TRUE(response->has_value());
    const auto& result = (*response)->topics.at(0).partitions.at(0);
    EXPECT_EQ(result.error_code, ErrorCode::kNone);
    EXPECT_EQ(result.low_watermark, 1);
  }
}

TEST_F(SyncWaitTest, AnOffsetThatIsVisibleIsDeletedAtOnce) {
  const auto response = delete_before(0);
  ASSERT_TRUE(response->has_value());
  EXPECT_EQ((*response)->topics.at(0).partitions.at(0).low_watermark, 0);
}

TEST_F(SyncWaitTest, AFetchThatMustNotWaitFindsTheLastRecord) {
  const auto without_patience = fetch(0, 1);
  const auto without_minimum = fetch(500, 0);
  EXPECT_FALSE(without_patience->has_value() || without_minimum->has_value());
  disk_.run_all();
  for (const auto& response : {without_patience, without_minimum}) {
    ASSERT_TRUE(response->has_value());
    EXPECT_GT((*response)->responses.at(0).partitions.at(0).records->size(), 0u);
  }
}

TEST_F(SyncWaitTest, NobodyWaitsForLongerThanASecond) {
  const auto response = fetch(0, 1);
  timers_.advance(1'000);
  ASSERT_TRUE(response->has_value());
  EXPECT_EQ((*response)->responses.at(0).partitions.at(0).records->size(), 0u);
}

TEST_F(SyncWaitTest, TheEndOfTheLogIsListedWithIt) {
  const auto response = list_latest();
  EXPECT_FALSE(response->has_value());
  disk_.run_all();
  ASSERT_TRUE(response->has_value());
  EXPECT_EQ((*response)->topics.at(0).partitions.at(0).offset, 1);
}

// KIP-966: no sync makes the records visible.
TEST_F(SyncWaitTest, BelowMinInsyncReplicasThereIsNothingToWaitFor) {
  cluster::replica::PartitionOptions options;
  options.min_insync_replicas = 2;
  partition().set_options(options);
  cluster::metadata::PartitionImage image;
  image.replicas = {1, 2};
  image.isr = {1};
  image.leader = 1;
  image.leader_epoch = partition().leader_epoch();
  image.partition_epoch = 1;
  ASSERT_TRUE(partition().lead(image).ok());
  const auto response = list_latest();
  ASSERT_TRUE(response->has_value());
  EXPECT_EQ((*response)->topics.at(0).partitions.at(0).offset, 0);
}

}  // namespace
}  // namespace api
