// Faults and taps in front of the handlers of a whole node.
#include <gmock/gmock.h>

#include "cmd/broker/testing/intercept/faults.h"
#include "cmd/broker/testing/intercept/taps.h"
#include "storage/fs/memory_file_system.h"
#include "tests/sim/node/single_node.h"
#include "wire/api/fetch.h"
#include "wire/api/find_coordinator.h"
#include "wire/api/incremental_alter_configs.h"
#include "wire/api/metadata.h"
#include "wire/api/offset_commit.h"
#include "wire/api/offset_fetch.h"
#include "wire/api/produce.h"
#include "wire/records/record_batch_builder.h"

namespace server {
namespace {

using testing::HasSubstr;
using testing::Not;
using wire::ApiKey;
using wire::ErrorCode;

class InterceptTest : public testing::Test {
 protected:
  InterceptTest() {
    node_.start();
    node_.create("tweets", 2);
    topic_id_ = node_.image().topic("tweets")->id;
  }

  api::Faults& faults() { return *node_.services().clients.faults; }
  void add(api::Fault fault) { ASSERT_TRUE(faults().add(std::move(fault)).ok()); }

  wire::ProduceRequest to_both_partitions(int16_t acks = 1) {
    wire::ProduceRequest request;
    request.acks = acks;
    auto& topic = request.topic_data.emplace_back();
    topic.name = "tweets";
    topic.topic_id = topic_id_;
    for (const int32_t index : {0, 1}) {
      wire::RecordBatchBuilder batch;
      batch.append(clock_.wall_ms(), "key", "private words");
      topic.partition_data.push_back({index, batch.build()});
    }
    return request;
  }

  // "offset or error" of partitions 0 and 1; "closed" without a response.
  std::string produce(int16_t version = 13, int16_t acks = 1) {
    const auto response = node_.call<wire::ProduceResponse>(to_both_partitions(acks), version);
    if (!response) return "closed";
    EXPECT_EQ(response->responses.size(), 1U);
    std::string results[2];
    for (const auto& entry : response->responses.at(0).partition_responses) {
      results[entry.index] += entry.error_code == ErrorCode::kNone
                                  ? std::to_string(entry.base_offset)
                                  : std::string(wire::error_name(entry.error_code));
    }
    return results[0] + " " + results[1];
  }

  void send_produce(uint64_t connection, int& responses, int& closings) {
    node_.network().request<wire::ProduceResponse>(
        {.connection = connection}, to_both_partitions(), 13,
        [&](std::optional<wire::ProduceResponse> response) {
          ++(response ? responses : closings);
        });
    node_.settle();
  }

  std::string read(int64_t tap) {
    std::string json;
    taps_->read(tap, 0, [&json](std::string text) { json = std::move(text); });
    return json;
  }

  wire::ManualClock clock_;
  storage::MemoryFileSystem files_{clock_};
  int responses_ = 0;
  int closings_ = 0;
  SingleNode node_{files_, clock_, 1};
  std::shared_ptr<api::Taps> taps_ = std::make_shared<api::Taps>(node_.services());
  wire::Uuid topic_id_;
};

TEST_F(InterceptTest, FailsOnePartitionAndServesTheOther) {
  add({.api = ApiKey::kProduce,
       .selector = {.topic = "tweets", .partition = 1},
       .skip = 1,
       .times = 2,
       .error = ErrorCode::kNotEnoughReplicas});
  EXPECT_EQ(produce(), "0 0");
  EXPECT_EQ(produce(13), "1 NOT_ENOUGH_REPLICAS");
  EXPECT_EQ(produce(3), "2 NOT_ENOUGH_REPLICAS");
  EXPECT_EQ(produce(), "3 1");
  EXPECT_EQ(faults().find("1")->struck, 2);
  EXPECT_EQ(faults().clear(), 1U);
  EXPECT_EQ(node_.services().clients.hook, nullptr);
}

TEST_F(InterceptTest, WritesTheRecordsOnlyAfterAppend) {
  add({.api = ApiKey::kProduce, .times = 1, .error = ErrorCode::kCorruptMessage});
  add({.api = ApiKey::kProduce, .times = 1, .is_after_append = true});
  add({.api = ApiKey::kProduce, .times = 1, .drops_connection = true, .is_after_append = true});
  add({.api = ApiKey::kProduce, .client_id = "another", .drops_connection = true});
  add({.selector = {.topic = "other"}, .drops_connection = true});
  EXPECT_EQ(produce(), "CORRUPT_MESSAGE CORRUPT_MESSAGE");
  EXPECT_EQ(produce(), "REQUEST_TIMED_OUT REQUEST_TIMED_OUT");
  EXPECT_EQ(produce(), "closed");
  EXPECT_EQ(produce(), "2 2");
}

TEST_F(InterceptTest, ClosesTheConnectionOfAProducerWithoutAcks) {
  add({.api = ApiKey::kProduce,
       .selector = {.topic = "tweets", .partition = 0},
       .times = 1,
       .error = ErrorCode::kNotLeaderOrFollower});
  const int64_t tap = *taps_->open({});
  produce(13, 0);
  EXPECT_THAT(read(tap), HasSubstr(R"("direction":"closed")"));
  produce(13, 0);
  EXPECT_THAT(read(tap), Not(HasSubstr(R"("direction":"closed")")));
  EXPECT_EQ(produce(), "1 2");
}

TEST_F(InterceptTest, DelaysAResponseUntilItsTimeOrUntilTheFaultIsCleared) {
  add({.api = ApiKey::kProduce, .delay_ms = 2000});
  send_produce(1, responses_, closings_);
  node_.advance(1999);
  send_produce(1, responses_, closings_);
  EXPECT_EQ(responses_, 0);
  node_.advance(1);
  EXPECT_EQ(responses_, 1);
  faults().clear("1");
  EXPECT_EQ(responses_, 2);
  add({.api = ApiKey::kProduce, .delay_ms = 60'000});
  send_produce(1, responses_, closings_);
  taps_.reset();
  node_.begin_stop();
  node_.advance(10'000);
  EXPECT_TRUE(node_.stopped());
  EXPECT_EQ(closings_, 1);
}

TEST_F(InterceptTest, ServesNothingBehindADroppedRequest) {
  add({.api = ApiKey::kProduce, .times = 1, .drops_connection = true, .delay_ms = 100});
  send_produce(1, responses_, closings_);
  send_produce(1, responses_, closings_);
  EXPECT_EQ(produce(), "0 0");
  EXPECT_EQ(closings_, 0);
  node_.advance(100);
  EXPECT_EQ(closings_, 2);
}

TEST_F(InterceptTest, StrikesAPartitionThatAFetchSessionRemembers) {
  produce();
  wire::FetchRequest full;
  full.session_epoch = 0;
  full.topics.emplace_back().topic_id = topic_id_;
  for (const int32_t index : {0, 1}) {
    full.topics[0].partitions.emplace_back().partition = index;
    full.topics[0].partitions.back().partition_max_bytes = 1000;
  }
  wire::FetchRequest incremental;
  incremental.session_id = node_.call<wire::FetchResponse>(full)->session_id;
  incremental.session_epoch = 1;
  add({.api = ApiKey::kFetch,
       .selector = {.topic = "tweets", .partition = 0},
       .times = 1,
       .error = ErrorCode::kOffsetOutOfRange});
  EXPECT_EQ(node_.call<wire::FetchResponse>(incremental)->error_code,
            ErrorCode::kInvalidFetchSessionEpoch);
  const auto response = *node_.call<wire::FetchResponse>(full);
  EXPECT_EQ(response.session_id, 0);
  const auto& partitions = response.responses.at(0).partitions;
  ASSERT_EQ(partitions.size(), 2U);
  EXPECT_EQ(partitions[0].partition_index, 1);
  EXPECT_FALSE(partitions[0].records->empty());
  EXPECT_EQ(partitions[1].error_code, ErrorCode::kOffsetOutOfRange);
  EXPECT_EQ(partitions[1].high_watermark, -1);
  EXPECT_NE(node_.call<wire::FetchResponse>(full)->session_id, 0);
}

TEST_F(InterceptTest, StrikesOneGroupOfSeveral) {
  add({.selector = {.group = "b"}, .error = ErrorCode::kCoordinatorLoadInProgress});
  wire::FindCoordinatorRequest find;
  find.coordinator_keys = {"b", "a"};
  const auto found = node_.call<wire::FindCoordinatorResponse>(find)->coordinators;
  ASSERT_EQ(found.size(), 2U);
  EXPECT_EQ(found[0].key, "a");
  EXPECT_NE(found[0].error_code, ErrorCode::kCoordinatorLoadInProgress);
  EXPECT_EQ(found[1].key, "b");
  EXPECT_EQ(found[1].error_code, ErrorCode::kCoordinatorLoadInProgress);

  wire::OffsetCommitRequest commit;
  commit.group_id = "b";
  commit.topics.emplace_back().name = "tweets";
  commit.topics[0].partitions.emplace_back().partition_index = 1;
  const auto refused = node_.call<wire::OffsetCommitResponse>(commit, 8)->topics.at(0);
  EXPECT_EQ(refused.name, "tweets");
  EXPECT_EQ(refused.partitions.at(0).partition_index, 1);
  EXPECT_EQ(refused.partitions.at(0).error_code, ErrorCode::kCoordinatorLoadInProgress);

  wire::OffsetFetchRequest fetch;
  fetch.group_id = "b";
  EXPECT_EQ(node_.call<wire::OffsetFetchResponse>(fetch, 7)->error_code,
            ErrorCode::kCoordinatorLoadInProgress);
  EXPECT_EQ(produce(), "0 0");
}

TEST_F(InterceptTest, KeepsTheBrokersInMetadata) {
  add({.api = ApiKey::kMetadata,
       .selector = {.topic = "tweets", .partition = 1},
       .error = ErrorCode::kLeaderNotAvailable});
  wire::MetadataRequest all;
  all.topics.reset();
  const auto response = *node_.call<wire::MetadataResponse>(all);
  EXPECT_EQ(response.brokers.size(), 1U);
  const auto& partitions = response.topics.at(0).partitions;
  EXPECT_EQ(partitions.at(0).leader_id, SingleNode::kId);
  EXPECT_EQ(partitions.at(1).leader_id, -1);
  EXPECT_EQ(partitions.at(1).error_code, ErrorCode::kLeaderNotAvailable);
}

TEST_F(InterceptTest, SparesNodesAndCommands) {
  api::ConnectionInfo connection;
  const auto strikes = [&](const api::Fault& fault, const char* client_id) {
    return fault.may_strike(
        {node_.services(), connection, {}, 0, ApiKey::kFetch, 12, 1, client_id, ""});
  };
  EXPECT_TRUE(strikes({}, "odradek-fan"));
  for (const char* own : {"odradek-2", "odradek-console", "odradek-control", "odradek-cli"})
    EXPECT_FALSE(strikes({}, own)) << own;
  EXPECT_TRUE(strikes({.api = ApiKey::kFetch}, "odradek-cli"));
  EXPECT_TRUE(strikes({.client_id = "odradek-2"}, "odradek-2"));
}

TEST_F(InterceptTest, RefusesAFaultThatCouldNeverStrike) {
  EXPECT_FALSE(faults().add({.api = ApiKey::kProduce}).ok());
  EXPECT_FALSE(faults().add({.selector = {.partition = 0}, .delay_ms = 1}).ok());
  EXPECT_THAT(faults()
                  .add({.api = ApiKey::kFetch, .selector = {.group = "g"}, .delay_ms = 1})
                  .error()
                  .detail,
              HasSubstr("Fetch requests name no group"));
  EXPECT_EQ(node_.services().clients.hook, nullptr);
}

TEST_F(InterceptTest, TapShowsBothDirectionsAndNoRecords) {
  const int64_t tap = *taps_->open({.api_keys = {0}});
  const int64_t other = *taps_->open({.selector = {.topic = "other"}});
  add({.id = "mine", .api = ApiKey::kProduce, .error = ErrorCode::kInvalidRecord});
  node_.create("letters", 1);
  produce();
  const std::string events = read(tap);
  EXPECT_THAT(events, HasSubstr(R"("summary":"acks=1 tweets-0{records=1 bytes=84} tweets-1{)"));
  EXPECT_THAT(events, HasSubstr(R"("errors":["INVALID_RECORD"],"fault":"mine")"));
  EXPECT_THAT(events, Not(HasSubstr("letters")));
  EXPECT_THAT(events, Not(HasSubstr("private")));
  EXPECT_EQ(read(other), R"({"events":[],"dropped":0})");
}

TEST_F(InterceptTest, TapHidesSecretsAndEscapesControls) {
  const int64_t tap = *taps_->open({});
  wire::IncrementalAlterConfigsRequest request;
  auto& resource = request.resources.emplace_back();
  resource.resource_type = 4;
  resource.resource_name = "\x1b[2J\xc2\x9b";
  resource.configs = {{"listener.name.a.ssl.key.password", 0, "hunter2"},
                      {"my.plugin.secret", 0, "hunter2"},
                      {"log.retention.ms", 0, "4711"}};
  node_.call<wire::IncrementalAlterConfigsResponse>(request);
  const std::string events = read(tap);
  EXPECT_THAT(events, Not(HasSubstr("hunter2")));
  EXPECT_THAT(events, HasSubstr(R"("value":"4711")"));
  EXPECT_THAT(events, HasSubstr(R"*("errorMessage":"(hidden)")*"));
  EXPECT_THAT(events, HasSubstr(R"("resourceName":"\u001b[2J\u009b")"));
  EXPECT_EQ(events.find_first_of("\x1b\x9b"), std::string::npos);
}

TEST_F(InterceptTest, TapDropsTheOldestAndClosesWhenNobodyReads) {
  const int64_t tap = *taps_->open({.idle_ms = 3000});
  wire::OffsetFetchRequest large;
  large.groups.resize(100);
  for (auto& group : large.groups) group.group_id = std::string(1000, 'g');
  for (int i = 0; i < 25; ++i) node_.call<wire::OffsetFetchResponse>(large);
  const std::string events = read(tap);
  EXPECT_LT(events.size(), api::Taps::kQueueBytesMax + 100);
  EXPECT_THAT(events, Not(HasSubstr(R"("dropped":0)")));
  node_.advance(3000);
  EXPECT_TRUE(taps_->has(tap));
  node_.advance(1000);
  EXPECT_FALSE(taps_->has(tap));
  EXPECT_EQ(node_.services().clients.hook, nullptr);
}

}  // namespace
}  // namespace server
