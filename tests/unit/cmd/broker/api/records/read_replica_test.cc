// Fetch from the nearest replica (KIP-392): brokers 1 and 3 are in rack "a", 2 is in rack "b"; 1 answers.
#include <optional>
#include <string>

#include <gtest/gtest.h>

#include "cluster/replica/fetch/fetch_session.h"
#include "cluster/replica/follower/follower.h"
#include "cmd/broker/api/records/handlers.h"
#include "tests/unit/cluster/metadata/test_records.h"
#include "tests/unit/cmd/broker/api/replicas_in_memory.h"
#include "tests/unit/wire/records/test_batch.h"
#include "wire/api/fetch.h"
#include "wire/records/record_batch_builder.h"

namespace api {
namespace {

using wire::ErrorCode;

class FetchByRack : public ReplicasInMemory {
 protected:
  static constexpr wire::Uuid kTweets{1, 1};

  FetchByRack() {
    services_.clock = &clock_;
    services_.timers = &timers_;
    services_.records.fetch_sessions = &sessions_;
    services_.records.selects_by_rack = true;
    connection_.view = std::make_shared<AdvertisedView>(AdvertisedView{"CLIENTS", {}});
  }
  ~FetchByRack() override { replicas_->shut_down(); }

  void publish(wire::NodeId leader, std::vector<wire::NodeId> isr = {1, 2}, wire::Epoch epoch = 0) {
    cluster::metadata::MetadataDelta delta(std::make_shared<cluster::metadata::MetadataImage>());
    for (const wire::NodeId id : {1, 2, 3}) {
      wire::RegisterBrokerRecord broker;
      broker.broker_id = id;
      broker.fenced = id == fenced_;
      broker.rack = id == 2 ? "b" : "a";
      broker.end_points.push_back({"CLIENTS", "node-" + std::to_string(id), 9092, 0});
      EXPECT_TRUE(delta.replay({broker, 0}, 0).ok());
    }
    add_topic(delta, "tweets", kTweets, 1, {{1, 2}, std::move(isr), leader, epoch});
    publish_delta(std::move(delta));
  }

  cluster::replica::Partition& partition() { return *replicas_->find(kTweets, 0); }
  wire::Bytes batch() { return wire::test_batch(clock_.wall_ms()); }
  void append() {
    partition().append(batch(), {.required_acks = 1}, [](const auto&) {});
  }
  // As broker 2 does it.
  void copy_to_follower(wire::Offset end) {
    cluster::replica::FetchPartition request;
    request.fetch_offset = end;
    request.log_start_offset = 0;
    request.max_bytes = 1 << 20;
    cluster::replica::ReadLimits limits{.max_bytes = 1 << 20, .replica_id = 2};
    EXPECT_EQ(partition().read(request, limits).error_code, ErrorCode::kNone);
  }

  using Data = wire::FetchResponse::PartitionData;
  std::optional<Data> fetch(wire::Offset offset, const std::string& rack, int16_t version = 13,
                            wire::DurationMs max_wait_ms = 0) {
    wire::FetchRequest request;
    request.max_wait_ms = static_cast<int32_t>(max_wait_ms);
    request.min_bytes = 1;
    request.max_bytes = 1 << 20;
    request.session_epoch = -1;
    request.rack_id = rack;
    auto& topic = request.topics.emplace_back();
    topic.topic = "tweets";
    topic.topic_id = kTweets;
    auto& asked = topic.partitions.emplace_back();
    asked.fetch_offset = offset;
    asked.partition_max_bytes = 1 << 20;
    RequestContext of_request = context(wire::FetchRequest::kApiKey, version);
    response_.reset();
    handle_fetch(of_request, std::move(request),
                 wire::Reply<wire::FetchResponse>([this](std::optional<wire::FetchResponse> given) {
                   response_ = std::move(given);
                 }));
    return data();
  }
  std::optional<Data> data() const {
    return response_ ? std::optional(response_->responses.at(0).partitions.at(0)) : std::nullopt;
  }

  wire::NodeId fenced_ = wire::kNoNode;
  cluster::replica::FetchSessionCache sessions_{10, clock_, random_};
  std::optional<wire::FetchResponse> response_;
};

class FetchFromTheLeader : public FetchByRack {
 protected:
  FetchFromTheLeader() {
    publish(1);
    append();
    append();
    copy_to_follower(2);
  }
};

TEST_F(FetchFromTheLeader, NamesTheReplicaInTheConsumersRack) {
  const auto sent = fetch(1, "b");
  EXPECT_EQ(sent->preferred_read_replica, 2);
  EXPECT_EQ(sent->error_code, ErrorCode::kNone);
  EXPECT_EQ(sent->high_watermark, 2);
  EXPECT_TRUE(sent->records->empty());
}

TEST_F(FetchFromTheLeader, NeverWaitsWithThatResponse) {
  EXPECT_TRUE(fetch(2, "b", 13, 500));
  EXPECT_FALSE(fetch(2, "a", 13, 500));
}

TEST_F(FetchFromTheLeader, ServesItselfWhoIsNearOrHasNobodyNear) {
  for (const char* rack : {"a", "", "c"}) {
    const auto read = fetch(0, rack);
    EXPECT_EQ(read->preferred_read_replica, wire::kNoNode) << rack;
    EXPECT_FALSE(read->records->empty()) << rack;
  }
  EXPECT_EQ(fetch(0, "b", 10)->preferred_read_replica, wire::kNoNode);
  services_.records.selects_by_rack = false;
  EXPECT_EQ(fetch(0, "b")->preferred_read_replica, wire::kNoNode);
}

TEST_F(FetchFromTheLeader, DoesNotNameAReplicaThatLacksTheOffset) {
  append();
  append();
  EXPECT_EQ(fetch(2, "b")->preferred_read_replica, 2);
  EXPECT_EQ(fetch(3, "b")->preferred_read_replica, wire::kNoNode);
}

TEST_F(FetchFromTheLeader, DoesNotNameAReplicaThatIsNotInSyncOrFenced) {
  publish(1, {1}, 1);
  copy_to_follower(2);
  EXPECT_EQ(fetch(1, "b")->preferred_read_replica, wire::kNoNode);
  fenced_ = 2;
  publish(1, {1, 2}, 2);
  copy_to_follower(2);
  EXPECT_EQ(fetch(1, "b")->preferred_read_replica, wire::kNoNode);
}

class FetchFromAFollower : public FetchByRack {
 protected:
  // Two records, of which the leader has told the high watermark 1.
  FetchFromAFollower() {
    publish(2);
    copy();
    copy();
    EXPECT_TRUE(partition().as_follower()->apply({.high_watermark = 1}).ok());
  }
  void copy() {
    wire::BatchOptions options;
    options.base_offset = partition().log()->log_end_offset();
    EXPECT_TRUE(partition()
                    .as_follower()
                    ->apply({.records = wire::test_batch(clock_.wall_ms(), options)})
                    .ok());
  }
};

TEST_F(FetchFromAFollower, GetsWhatIsCommitted) {
  const auto read = fetch(0, "a");
  EXPECT_EQ(read->error_code, ErrorCode::kNone);
  EXPECT_EQ(read->high_watermark, 1);
  EXPECT_FALSE(read->records->empty());
  // Where nothing is committed yet there is nothing, but no error either.
  EXPECT_EQ(fetch(2, "a")->error_code, ErrorCode::kNone);
  EXPECT_TRUE(fetch(2, "a")->records->empty());
  EXPECT_EQ(fetch(3, "a")->error_code, ErrorCode::kOffsetOutOfRange);
}

TEST_F(FetchFromAFollower, IsForConsumersThatKnowOfFollowers) {
  EXPECT_EQ(fetch(0, "", 11)->error_code, ErrorCode::kNone);
  EXPECT_EQ(fetch(0, "", 10)->error_code, ErrorCode::kNotLeaderOrFollower);
}

TEST_F(FetchFromAFollower, WaitsForTheHighWatermark) {
  EXPECT_FALSE(fetch(1, "a", 13, 500));
  copy();
  EXPECT_FALSE(data());
  ASSERT_TRUE(partition().as_follower()->apply({.high_watermark = 2}).ok());
  ASSERT_TRUE(data());
  EXPECT_FALSE(data()->records->empty());
}

TEST_F(FetchFromAFollower, HearsAtOnceThatAnotherBrokerLeads) {
  EXPECT_FALSE(fetch(1, "a", 13, 500));
  publish(1, {1, 2}, 1);
  EXPECT_TRUE(data());
}

}  // namespace
}  // namespace api
