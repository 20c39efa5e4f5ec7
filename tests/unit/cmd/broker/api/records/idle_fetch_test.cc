// Fetches of a session in which most partitions have nothing new.
#include <optional>

#include <gtest/gtest.h>

#include "cluster/replica/fetch/fetch_session.h"
#include "cmd/broker/api/records/handlers.h"
#include "tests/unit/cmd/broker/api/replicas_in_memory.h"
#include "tests/unit/wire/records/test_batch.h"
#include "wire/api/fetch.h"

namespace api {
namespace {

using wire::ErrorCode;

class IdleFetchTest : public ReplicasInMemory {
 protected:
  static constexpr wire::Uuid kQuiet{1, 1};
  static constexpr wire::Uuid kTweets{1, 2};
  using Response = std::shared_ptr<std::optional<wire::FetchResponse>>;

  IdleFetchTest() {
    services_.clock = &clock_;
    services_.timers = &timers_;
    services_.records.fetch_sessions = &sessions_;
    publish({{"quiet", kQuiet}, {"tweets", kTweets}});
    wire::FetchRequest opening;
    opening.session_epoch = 0;
    for (const wire::Uuid& id : {kQuiet, kTweets}) {
      auto& topic = opening.topics.emplace_back();
      topic.topic_id = id;
      topic.partitions.emplace_back().partition_max_bytes = 1 << 20;
    }
    session_id_ = (*call(opening))->session_id;
  }
  // A fetch that still waits and its partition hold each other.
  ~IdleFetchTest() override { replicas_->shut_down(); }

  Response call(wire::FetchRequest request) {
    request.min_bytes = 1;
    request.max_bytes = 1 << 20;
    return begin_call(handle_fetch, std::move(request), 13);
  }
  // What is new in the session, within half a second.
  Response fetch_news() {
    wire::FetchRequest request;
    request.replica_id = replica_id_;
    request.session_id = session_id_;
    request.session_epoch = ++epoch_;
    request.max_wait_ms = 500;
    return call(std::move(request));
  }
  void produce(wire::Uuid topic) {
    replicas_->find(topic, 0)->append(wire::test_batch(clock_.wall_ms()), {.required_acks = 1},
                                      [](const cluster::replica::AppendOutcome&) {});
  }

  cluster::replica::FetchSessionCache sessions_{10, clock_, random_};
  int32_t session_id_ = 0;
  int32_t epoch_ = 0;
  wire::NodeId replica_id_ = wire::kNoNode;
};

TEST_F(IdleFetchTest, WaitsAndNamesNothing) {
  const Response response = fetch_news();
  EXPECT_FALSE(response->has_value());
  timers_.advance(500);
  ASSERT_TRUE(response->has_value());
  EXPECT_EQ((*response)->session_id, session_id_);
  EXPECT_TRUE((*response)->responses.empty());
}

TEST_F(IdleFetchTest, HearsOfTheOnePartitionThatGetsRecords) {
  const Response response = fetch_news();
  produce(kTweets);
  ASSERT_TRUE(response->has_value());
  ASSERT_EQ((*response)->responses.size(), 1U);
  EXPECT_EQ((*response)->responses[0].topic_id, kTweets);
  EXPECT_GT((*response)->responses[0].partitions.at(0).records->size(), 0U);
}

TEST_F(IdleFetchTest, HearsOfATopicThatIsDeleted) {
  const Response response = fetch_news();
  cluster::metadata::MetadataDelta delta(services_.image);
  wire::RemoveTopicRecord removal;
  removal.topic_id = kTweets;
  ASSERT_TRUE(delta.replay({removal, 0}, 0).ok());
  publish_delta(std::move(delta));
  ASSERT_TRUE(response->has_value());
  ASSERT_EQ((*response)->responses.size(), 1U);
  EXPECT_EQ((*response)->responses[0].partitions.at(0).error_code,
            ErrorCode::kUnknownTopicOrPartition);
}

TEST_F(IdleFetchTest, AFollowerHearsOfRecordsAfterAnyNumberOfIdleFetches) {
  replica_id_ = 2;
  cluster::metadata::PartitionImage image;
  image.replicas = image.isr = {1, 2};
  image.leader = 1;
  image.leader_epoch = 0;
  image.partition_epoch = 1;
  for (const wire::Uuid& topic : {kQuiet, kTweets})
    ASSERT_TRUE(replicas_->find(topic, 0)->lead(image).ok());
  for (int idle_fetches = 0; idle_fetches < 20; ++idle_fetches) {
    const Response response = fetch_news();
    ASSERT_FALSE(response->has_value());
    timers_.advance(500);
    ASSERT_TRUE(response->has_value());
    EXPECT_EQ((*response)->session_id, session_id_);
    EXPECT_EQ((*response)->error_code, ErrorCode::kNone);
    EXPECT_TRUE((*response)->responses.empty());
  }
  const Response response = fetch_news();
  produce(kTweets);
  ASSERT_TRUE(response->has_value());
  ASSERT_EQ((*response)->responses.size(), 1U);
  EXPECT_GT((*response)->responses[0].partitions.at(0).records->size(), 0U);
  // And of those that come between two fetches.
  produce(kQuiet);
  EXPECT_TRUE(fetch_news()->has_value());
}

TEST_F(IdleFetchTest, OnlyAFollowerThatAsksGetsTheTime) {
  wire::FetchRequest request;
  request.odradek_include_time = true;
  EXPECT_EQ(call(request)->value().odradek_time_ms, -1);
  request.replica_id = 2;
  EXPECT_EQ(call(request)->value().odradek_time_ms, clock_.wall_ms());
  request.odradek_include_time = false;
  EXPECT_EQ(call(request)->value().odradek_time_ms, -1);
}

TEST_F(IdleFetchTest, CountsForEachPartitionOnce) {
  const uint64_t before = replicas_->find(kQuiet, 0)->traffic().fetches;
  const Response response = fetch_news();
  timers_.advance(500);
  ASSERT_TRUE(response->has_value());
  timers_.advance(5'000);
  fetch_news();
  EXPECT_EQ(replicas_->find(kQuiet, 0)->traffic().fetches, before + 1);
}

}  // namespace
}  // namespace api
