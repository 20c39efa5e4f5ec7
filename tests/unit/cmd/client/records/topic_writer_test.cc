#include "cmd/client/records/topic_writer.h"

#include <atomic>
#include <mutex>

#include <fmt/core.h>
#include <gmock/gmock.h>

#include "cmd/client/records/leader_slots.h"
#include "cmd/client/records/producer.h"
#include "tests/unit/cmd/broker/server/peers/fake_node.h"
#include "tests/unit/cmd/client/test_caller.h"
#include "wire/api/init_producer_id.h"
#include "wire/api/metadata.h"
#include "wire/api/produce.h"

namespace client {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using wire::ErrorCode;

// One broker that leads all partitions of a topic. It refuses each batch with the value "x".
class TopicWriting : public testing::Test {
 protected:
  // Each letter of `values` is a record.
  static wire::Bytes batch_of(std::string_view values) {
    wire::RecordBatchBuilder builder;
    for (size_t at = 0; at < values.size(); ++at)
      builder.append(0, std::nullopt, values.substr(at, 1));
    return builder.build();
  }

  static std::string values_of(const wire::Bytes& batch) {
    std::string values;
    const auto add = [&](const wire::RecordView& record) {
      values += record.value.value_or("");
      return true;
    };
    EXPECT_TRUE(wire::for_each_record_view(wire::RecordBatchView::trusted(batch),
                                           wire::kDefaultInflateLimit, add));
    return values;
  }

  // Returns the values and the result of each batch or part.
  std::vector<std::string> write(TopicWriter::Batches batches, int pauses = 0) {
    std::vector<std::string> results;
    const auto on_result = [&](wire::PartitionIndex, const wire::Bytes& batch,
                               const wire::Result<TopicWriter::Appended>& result) {
      const ErrorCode code = result.ok() ? ErrorCode::kNone : result.error().code;
      results.push_back(fmt::format("{} {}", values_of(batch), wire::error_name(code)));
      return wire::Status();
    };
    EXPECT_TRUE(writer_.open());
    EXPECT_TRUE(writer_.write(std::move(batches), on_result,
                              [&](const wire::Error&) { return pauses-- > 0; }));
    return results;
  }

  std::vector<std::string> requests() {
    const std::lock_guard lock(mutex_);
    return requests_;
  }

  std::vector<wire::Bytes> respond(const wire::RequestHeader& header, wire::Reader& body) {
    using server::FakeNode;
    using wire::ApiKey;
    const ApiKey key{header.request_api_key};
    if (key == ApiKey::kProduce) return FakeNode::frame(header, append(header, body));
    if (key == ApiKey::kInitProducerId)
      return FakeNode::frame(
          header, wire::InitProducerIdResponse{.producer_id = ++producers_, .producer_epoch = 0});
    if (key == ApiKey::kApiVersions) {
      wire::ApiVersionsResponse versions;
      for (const ApiKey served : {ApiKey::kMetadata, ApiKey::kProduce, ApiKey::kInitProducerId})
        versions.api_keys.push_back({static_cast<int16_t>(served), 0, 4});
      return FakeNode::frame(header, versions);
    }
    wire::MetadataResponse metadata;
    auto& broker = metadata.brokers.emplace_back();
    broker.node_id = 1;
    broker.host = "127.0.0.1";
    broker.port = node_.port();
    auto& topic = metadata.topics.emplace_back();
    topic.name = "t";
    for (int32_t index = 0; index < partitions_; ++index) {
      topic.partitions.emplace_back().partition_index = index;
      topic.partitions.back().leader_id = 1;
    }
    return FakeNode::frame(header, metadata);
  }

  // Notes each batch as PRODUCER.SEQUENCE:VALUES.
  wire::ProduceResponse append(const wire::RequestHeader& header, wire::Reader& body) {
    wire::ProduceRequest request;
    request.decode(body, header.request_api_version);
    wire::ProduceResponse response;
    auto& results = response.responses.emplace_back().partition_responses;
    const std::lock_guard lock(mutex_);
    std::string& noted = requests_.emplace_back();
    for (const auto& partition : request.topic_data.front().partition_data) {
      const wire::Bytes batch = partition.records.value_or(wire::Bytes());
      const auto view = wire::RecordBatchView::trusted(batch);
      const std::string values = values_of(batch);
      noted += fmt::format("{}{}.{}:{}", noted.empty() ? "" : " ", view.producer_id(),
                           view.base_sequence(), values);
      const bool is_invalid = values.find('x') != std::string::npos;
      results.emplace_back().index = partition.index;
      results.back().error_code =
          is_invalid ? ErrorCode::kInvalidRecord : next_error_.exchange(ErrorCode::kNone);
    }
    return response;
  }

  std::atomic<int32_t> partitions_ = 2;
  std::atomic<ErrorCode> next_error_ = ErrorCode::kNone;
  std::atomic<int64_t> producers_ = 0;
  std::mutex mutex_;
  std::vector<std::string> requests_;
  const server::FakeNode node_{std::bind_front(&TopicWriting::respond, this)};
  Caller caller_{test_hooks(), manual_time()};
  const std::unique_ptr<Client> client_ =
      Client::connect({.bootstrap = fmt::format("127.0.0.1:{}", node_.port())}, caller_).value();
  LeaderSlots slots_{1, 1'000, std::chrono::milliseconds(0)};
  TopicWriter writer_{*client_,
                      {.topic = "t",
                       .is_idempotent = true,
                       .isolates_invalid_records = true,
                       .leader_slots = &slots_}};
};

TEST_F(TopicWriting, AnInvalidRecordFailsAloneAndALeaderGetsOneRequestForItsPartitions) {
  EXPECT_THAT(write({{0, {batch_of("axb")}}, {1, {batch_of("c")}}}),
              ElementsAre("c NONE", "a NONE", "x INVALID_RECORD", "b NONE"));
  EXPECT_THAT(requests(), ElementsAre("1.0:axb 1.0:c", "1.0:a", "1.1:xb", "1.1:x", "1.1:b"));
}

TEST_F(TopicWriting, SendsNothingToALeaderThatHoldsUpAllItsSlots) {
  ASSERT_TRUE(writer_.open());
  const wire::NodeId leader = client_->brokers().value().front();
  std::optional<LeaderSlots::Slot> held(std::in_place, slots_, leader);
  EXPECT_THAT(write({{0, {batch_of("a")}}}), ElementsAre("a THROTTLING_QUOTA_EXCEEDED"));
  EXPECT_THAT(requests(), testing::IsEmpty());

  held.emplace(slots_, leader + 1);
  EXPECT_THAT(write({{0, {batch_of("b")}}}), ElementsAre("b NONE"));
}

TEST(LeaderSlots, ALeaderThatHoldsManyBytesGetsNoMore) {
  LeaderSlots slots(10, 1'000, std::chrono::milliseconds(0));
  const LeaderSlots::Slot large(slots, 1, 5'000);
  std::optional<LeaderSlots::Slot> held(std::in_place, slots, 1, 1'000);
  EXPECT_TRUE(held->is_taken());
  EXPECT_FALSE(LeaderSlots::Slot(slots, 1, 1).is_taken());
  EXPECT_TRUE(LeaderSlots::Slot(slots, 2, 1).is_taken());
  held.reset();
  EXPECT_TRUE(LeaderSlots::Slot(slots, 1, 1).is_taken());
}

TEST_F(TopicWriting, ARetryKeepsItsSequenceAndAnAbandonedBatchEndsTheProducerId) {
  next_error_ = ErrorCode::kRequestTimedOut;
  EXPECT_THAT(write({{0, {batch_of("a")}}}, /*pauses=*/1), ElementsAre("a NONE"));
  next_error_ = ErrorCode::kRequestTimedOut;
  EXPECT_THAT(write({{0, {batch_of("b"), batch_of("c")}}}),
              ElementsAre("b REQUEST_TIMED_OUT", "c REQUEST_TIMED_OUT"));
  EXPECT_THAT(write({{0, {batch_of("d")}}}), ElementsAre("d NONE"));
  EXPECT_THAT(requests(), ElementsAre("1.0:a", "1.0:a", "1.1:b", "2.0:d"));
}

TEST_F(TopicWriting, AProducerMovesTheRecordsOfALostPartitionAndStopsAtAnInvalidOne) {
  const auto producer = Producer::open(*client_, {.topic = "t", .first_partition = 1}).value();
  ASSERT_TRUE(producer->add({std::nullopt, "a", {}}));
  partitions_ = 1;
  next_error_ = ErrorCode::kUnknownTopicOrPartition;
  ASSERT_TRUE(producer->flush());
  ASSERT_TRUE(producer->add({std::nullopt, "b", {}}));
  ASSERT_TRUE(producer->add({std::nullopt, "x", {}}));
  EXPECT_THAT(producer->flush().error().detail, HasSubstr("INVALID_RECORD"));
  EXPECT_EQ(producer->written(), 1U);
  EXPECT_THAT(requests(), ElementsAre("-1.-1:a", "-1.-1:a", "-1.-1:bx"));
}

}  // namespace
}  // namespace client
