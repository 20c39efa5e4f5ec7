// A precheck saves work, and changes neither a response nor a stored byte.
#include "cmd/broker/api/records/produce_precheck.h"

#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "cmd/client/client.h"
#include "tests/unit/cmd/broker/server/node/broker_thread.h"
#include "tests/unit/cmd/client/test_caller.h"
#include "wire/api/create_topics.h"
#include "wire/api/produce.h"
#include "wire/base/big_endian.h"
#include "wire/frame.h"
#include "wire/records/batch_validation.h"
#include "wire/records/record_batch_builder.h"

namespace api {
namespace {

using wire::CompressionType;
using wire::ErrorCode;

class ProducePrecheck : public testing::Test {
 protected:
  static constexpr wire::TimestampMs kThen = 1'700'000'000'000;

  static wire::Bytes batch_at(wire::TimestampMs time,
                              CompressionType codec = CompressionType::kNone,
                              size_t value_size = 1000) {
    wire::BatchOptions options;
    options.compression.type = codec;
    wire::RecordBatchBuilder builder(options);
    for (const int delay : {0, 7, 3})
      builder.append(time + delay, std::nullopt, std::string(value_size, 'v'));
    return builder.build();
  }
  static wire::Bytes with_wrong_checksum(wire::Bytes batch) {
    batch.exclusive_data()[batch.size() - 2] ^= 1;
    return batch;
  }
  template <typename Field>
  static wire::Bytes with_changed(wire::Bytes batch, size_t at, Field value) {
    wire::store_big_endian(batch.exclusive_data() + at, value);
    wire::store_big_endian(batch.exclusive_data() + wire::kBatchCrcAt,
                           wire::RecordBatchView::trusted(batch).computed_crc());
    return batch;
  }
  static wire::ProduceRequest request_of(const std::vector<wire::Bytes>& batches) {
    wire::ProduceRequest request;
    request.acks = -1;
    request.timeout_ms = 10'000;
    auto& topic = request.topic_data.emplace_back();
    topic.name = "tweets";
    for (const wire::Bytes& batch : batches) {
      auto& data = topic.partition_data.emplace_back();
      data.index = static_cast<int32_t>(topic.partition_data.size() - 1);
      data.records = batch;
    }
    return request;
  }
  static wire::Bytes frame_with(const std::vector<wire::Bytes>& batches, int16_t version = 9) {
    wire::Writer writer = wire::begin_request_frame(wire::ApiKey::kProduce, version, 1, "client");
    request_of(batches).encode(writer, version);
    std::string frame;
    for (const wire::Bytes& chunk : wire::finish_frame(writer)) frame += chunk.view();
    return wire::Bytes::copy(frame).slice(sizeof(int32_t));
  }
};

TEST_F(ProducePrecheck, PassesOnlyIfEveryBatchIsSound) {
  for (const CompressionType codec : {CompressionType::kNone, CompressionType::kZstd}) {
    const auto passes = [](const wire::Bytes& last) {
      return precheck_produce(frame_with({batch_at(kThen), last}));
    };
    EXPECT_TRUE(passes(batch_at(kThen, codec)));
    EXPECT_FALSE(passes(with_wrong_checksum(batch_at(kThen, codec))));
    EXPECT_FALSE(
        passes(with_changed(batch_at(kThen, codec), wire::kBatchMaxTimestampAt, kThen + 3)));
    EXPECT_FALSE(
        passes(with_changed(batch_at(kThen, codec), wire::kBatchRecordCountAt, int32_t{4})));
    EXPECT_FALSE(passes(wire::Bytes()));
  }
}

TEST_F(ProducePrecheck, LeavesOtherFramesAlone) {
  const wire::Bytes frame = frame_with({batch_at(kThen)});
  EXPECT_TRUE(precheck_produce(frame));
  EXPECT_FALSE(precheck_produce(frame.slice(0, frame.size() - 10)));
  EXPECT_FALSE(precheck_produce(frame.slice(0, 1)));
  EXPECT_FALSE(precheck_produce(frame_with({batch_at(kThen)}, 2)));
}

TEST_F(ProducePrecheck, DecompressesLittle) {
  EXPECT_FALSE(precheck_produce(
      frame_with({batch_at(kThen), batch_at(kThen, CompressionType::kZstd, 100'000)})));
  const wire::Bytes small = batch_at(kThen, CompressionType::kZstd);
  EXPECT_TRUE(precheck_produce(frame_with(std::vector(1024, small))));
  EXPECT_FALSE(precheck_produce(frame_with(std::vector(1025, small))));
}

TEST_F(ProducePrecheck, TheValidationDoesNotReadThePrecheckedBytesAgain) {
  wire::ValidationOptions options;
  options.now = kThen;
  options.is_prechecked = true;
  for (const CompressionType codec : {CompressionType::kNone, CompressionType::kZstd})
    EXPECT_TRUE(
        wire::validate_produced_batch(with_wrong_checksum(batch_at(kThen, codec)), options).ok());
}

TEST_F(ProducePrecheck, TheRulesOfTheTopicStillHold) {
  std::vector<wire::ValidationOptions> topics(8);
  topics[1].compacted = true;
  topics[2].timestamp_type = wire::TimestampType::kLogAppendTime;
  topics[3].timestamp_before_max_ms = 1000;
  topics[4].inflate_limit = 100;
  topics[5].max_inflated_record_bytes = 100;
  topics[6].max_message_bytes = 70;
  topics[7].target_compression = wire::Compression{CompressionType::kLz4, std::nullopt};
  for (wire::ValidationOptions& options : topics) {
    options.now = kThen;
    for (const CompressionType codec : {CompressionType::kNone, CompressionType::kZstd}) {
      for (const wire::TimestampMs time : {kThen, kThen - 1'000'000, kThen + 100'000'000}) {
        int inflations_left = 1;
        ASSERT_TRUE(wire::precheck_batch(batch_at(time, codec), inflations_left));
        options.is_prechecked = false;
        const auto plain = wire::validate_produced_batch(batch_at(time, codec), options);
        options.is_prechecked = true;
        const auto quick = wire::validate_produced_batch(batch_at(time, codec), options);
        EXPECT_EQ(quick.refused.code, plain.refused.code);
        EXPECT_EQ(quick.refused.message, plain.refused.message);
        EXPECT_EQ(quick.refused.record_errors, plain.refused.record_errors);
        EXPECT_EQ(quick.accepted.value_or(wire::ValidatedBatch()).batch,
                  plain.accepted.value_or(wire::ValidatedBatch()).batch);
      }
    }
  }
}

// The requests share a connection, so a slot that was prechecked serves a damaged request next.
TEST_F(ProducePrecheck, OneShardAndThreeRespondAlike) {
  for (const char* shards : {"1", "3"}) {
    const server::BrokerThread broker(cluster::config::Properties{{"odradek.shards", shards}});
    ASSERT_EQ(broker.failure(), "");
    const auto client = client::connect_for_test(broker.bootstrap());
    ASSERT_TRUE(client.ok()) << client.error().detail;
    wire::CreateTopicsRequest create;
    create.timeout_ms = 10'000;
    auto& topic = create.topics.emplace_back();
    topic.name = "tweets";
    topic.num_partitions = 2;
    topic.replication_factor = 1;
    ASSERT_TRUE((*client)->any().call<wire::CreateTopicsResponse>(create).ok());

    using Outcomes = std::vector<std::pair<ErrorCode, wire::Offset>>;
    const auto produce = [&client](const std::vector<wire::Bytes>& batches) {
      const auto response = (*client)->any().call<wire::ProduceResponse>(request_of(batches), 9);
      Outcomes outcomes;
      if (!response.ok()) return outcomes;
      for (const auto& entry : response->responses.at(0).partition_responses)
        outcomes.emplace_back(entry.error_code, entry.base_offset);
      return outcomes;
    };
    EXPECT_EQ(produce({batch_at(kThen), batch_at(kThen, CompressionType::kZstd)}),
              (Outcomes{{ErrorCode::kNone, 0}, {ErrorCode::kNone, 0}}));
    EXPECT_EQ(produce({batch_at(kThen), with_wrong_checksum(batch_at(kThen))}),
              (Outcomes{{ErrorCode::kNone, 3}, {ErrorCode::kCorruptMessage, -1}}));
    EXPECT_EQ(produce({batch_at(kThen * 2), batch_at(kThen), batch_at(kThen)}),
              (Outcomes{{ErrorCode::kInvalidTimestamp, -1},
                        {ErrorCode::kNone, 3},
                        {ErrorCode::kUnknownTopicOrPartition, -1}}));
    EXPECT_EQ(produce({with_wrong_checksum(batch_at(kThen, CompressionType::kNone, 10))}),
              (Outcomes{{ErrorCode::kCorruptMessage, -1}}));
  }
}

}  // namespace
}  // namespace api
