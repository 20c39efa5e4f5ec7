// The first batches of an idempotent producer stay in order while a broker becomes the leader.
#include "cmd/broker/api/records/refused_batches.h"

#include <memory>
#include <optional>
#include <utility>

#include <gtest/gtest.h>

#include "cluster/replica/follower/follower.h"
#include "cmd/broker/api/records/produce.h"
#include "tests/unit/cmd/broker/api/replicas_in_memory.h"
#include "tests/unit/wire/records/test_batch.h"
#include "wire/records/record_batch_builder.h"

namespace api {
namespace {

using wire::ErrorCode;

class RefusedBatchesTest : public ReplicasInMemory, public ::testing::WithParamInterface<int16_t> {
 protected:
  static constexpr wire::Uuid kTweets{1, 1};

  RefusedBatchesTest() {
    services_.clock = &clock_;
    publish({});
  }

  void publish_tweets(wire::NodeId leader, std::vector<wire::NodeId> isr = {1, 2}) {
    cluster::metadata::MetadataDelta delta(services_.image);
    if (services_.image->topic(kTweets) == nullptr) {
      wire::TopicRecord topic;
      topic.name = "tweets";
      topic.topic_id = kTweets;
      EXPECT_TRUE(delta.replay({topic, 0}, 0).ok());
    }
    wire::PartitionRecord partition;
    partition.topic_id = kTweets;
    partition.partition_id = 0;
    partition.replicas = {1, 2};
    partition.isr = std::move(isr);
    partition.leader = leader;
    partition.leader_epoch = partition.partition_epoch = ++epoch_;
    EXPECT_TRUE(delta.replay({partition, 0}, 0).ok());
    publish_delta(std::move(delta), services_.image);
    timers_.advance(0);
  }

  wire::Bytes batch(int32_t sequence, wire::ProducerEpoch epoch) {
    wire::BatchOptions options;
    options.producer_id = 7;
    options.producer_epoch = epoch;
    options.base_sequence = sequence;
    options.partition_leader_epoch = epoch_;
    return wire::test_batch(clock_.wall_ms(), options);
  }

  // Appends what another broker has appended as the leader.
  void replicate(int32_t sequence) {
    EXPECT_TRUE(
        replicas_->find("tweets", 0)->as_follower()->apply({.records = batch(sequence, 0)}).ok());
  }

  ErrorCode produce(int32_t sequence, wire::ProducerEpoch epoch = 0, int16_t acks = 1) {
    wire::ProduceRequest request;
    request.acks = acks;
    auto& topic = request.topic_data.emplace_back();
    topic.name = GetParam() < 13 ? "tweets" : "";
    topic.topic_id = GetParam() < 13 ? wire::Uuid() : kTweets;
    topic.partition_data.emplace_back().records = batch(sequence, epoch);
    RequestContext of_request = context(wire::ApiKey::kProduce, GetParam());
    const auto error = std::make_shared<std::optional<ErrorCode>>();
    handle_produce(of_request, request, ProduceReply([error](auto response) {
                     *error = (*response)->responses.at(0).partition_responses.at(0).error_code;
                   }));
    timers_.advance(0);
    return error->value_or(ErrorCode::kNone);  // pending: it was appended
  }

  int32_t epoch_ = 0;
};

INSTANTIATE_TEST_SUITE_P(Versions, RefusedBatchesTest, ::testing::Values(9, 13));

TEST_P(RefusedBatchesTest, A31_ALaterBatchWaitsForTheFirstOfANewTopic) {
  const ErrorCode unknown =
      GetParam() < 13 ? ErrorCode::kUnknownTopicOrPartition : ErrorCode::kUnknownTopicId;
  EXPECT_EQ(produce(0), unknown);
  publish_tweets(1);
  EXPECT_EQ(produce(1), unknown);
  EXPECT_EQ(produce(0), ErrorCode::kNone);
  EXPECT_EQ(produce(1), ErrorCode::kNone);
}

TEST_P(RefusedBatchesTest, A31_ALaterBatchWaitsForTheFirstOfANewLeader) {
  publish_tweets(2);
  EXPECT_EQ(produce(0), ErrorCode::kNotLeaderOrFollower);
  EXPECT_EQ(produce(1), ErrorCode::kNotLeaderOrFollower);
  publish_tweets(1);
  EXPECT_EQ(produce(2), ErrorCode::kNotLeaderOrFollower);
  EXPECT_EQ(produce(1), ErrorCode::kNotLeaderOrFollower);
  EXPECT_EQ(produce(0), ErrorCode::kNone);
  EXPECT_EQ(produce(1), ErrorCode::kNone);
  EXPECT_EQ(produce(2), ErrorCode::kNone);
}

TEST_P(RefusedBatchesTest, A31_ALaterBatchWaitsUntilThereAreEnoughReplicas) {
  cluster::replica::PartitionOptions options;
  options.min_insync_replicas = 2;
  publish_tweets(1, {1});
  replicas_->find("tweets", 0)->set_options(options);
  EXPECT_EQ(produce(0, 0, -1), ErrorCode::kNotEnoughReplicas);
  options.min_insync_replicas = 1;
  replicas_->find("tweets", 0)->set_options(options);
  EXPECT_EQ(produce(1, 0, -1), ErrorCode::kNotEnoughReplicas);
  EXPECT_EQ(produce(0, 0, -1), ErrorCode::kNone);
  EXPECT_EQ(produce(1, 0, -1), ErrorCode::kNone);
}

TEST_P(RefusedBatchesTest, AKnownProducerIsNotCalledOutOfOrder) {
  publish_tweets(1);
  EXPECT_EQ(produce(0), ErrorCode::kNone);
  publish_tweets(2);
  EXPECT_EQ(produce(1), ErrorCode::kNotLeaderOrFollower);
  publish_tweets(1);
  EXPECT_EQ(produce(2), ErrorCode::kNotLeaderOrFollower);
  EXPECT_EQ(produce(1), ErrorCode::kNone);
  EXPECT_EQ(produce(3), ErrorCode::kOutOfOrderSequenceNumber);  // nothing explains this gap
  EXPECT_EQ(produce(2), ErrorCode::kNone);
}

TEST_P(RefusedBatchesTest, ABatchThatAnotherLeaderHasAppendedIsNotWaitedFor) {
  publish_tweets(2);
  EXPECT_EQ(produce(0), ErrorCode::kNotLeaderOrFollower);
  replicate(0);
  publish_tweets(1);
  EXPECT_EQ(produce(1), ErrorCode::kNone);
}

TEST_P(RefusedBatchesTest, AProducerThatGivesABatchUpGoesOn) {
  publish_tweets(2);
  EXPECT_EQ(produce(0), ErrorCode::kNotLeaderOrFollower);
  publish_tweets(1);
  EXPECT_EQ(produce(0, 1), ErrorCode::kNone);  // with its next epoch
  EXPECT_EQ(produce(1, 1), ErrorCode::kNone);
}

TEST_P(RefusedBatchesTest, ABatchThatNeverComesAgainIsForgotten) {
  publish_tweets(2);
  EXPECT_EQ(produce(0), ErrorCode::kNotLeaderOrFollower);
  publish_tweets(1);
  timers_.advance(RefusedBatches::kKeptMs);
  EXPECT_EQ(produce(1), ErrorCode::kNotLeaderOrFollower);
  timers_.advance(1);
  EXPECT_EQ(produce(1), ErrorCode::kNone);
}

TEST(RefusedBatches, AreForgottenTogether) {
  wire::BatchOptions options;
  options.producer_id = 7;
  options.producer_epoch = 0;
  options.base_sequence = 0;
  const wire::Bytes records = wire::test_batch(0, options);
  RefusedBatches refused;
  refused.note({}, RefusedBatches::batch_of(records), ErrorCode::kNotLeaderOrFollower, 5);
  refused.expire(5 + RefusedBatches::kKeptMs);
  EXPECT_FALSE(refused.empty());
  refused.expire(6 + RefusedBatches::kKeptMs);
  EXPECT_TRUE(refused.empty());
}

TEST_P(RefusedBatchesTest, ATopicThatWasCreatedAgainTakesWhatComes) {
  EXPECT_NE(produce(5), ErrorCode::kNone);  // the producer knew the old topic
  publish_tweets(1);
  EXPECT_EQ(produce(5), ErrorCode::kNone);
  EXPECT_EQ(produce(6), ErrorCode::kNone);
}

}  // namespace
}  // namespace api
