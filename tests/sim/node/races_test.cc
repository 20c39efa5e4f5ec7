// Requests that take effect after their response, on a whole node.

#include "cmd/broker/api/races/races.h"

#include <string>
#include <utility>

#include "cluster/config/releases.h"
#include "cmd/broker/api/races/window_table.h"
#include "gtest/gtest.h"
#include "tests/sim/node/as_version_fixture.h"
#include "wire/api/add_partitions_to_txn.h"
#include "wire/api/delete_topics.h"
#include "wire/api/describe_topic_partitions.h"
#include "wire/api/end_txn.h"
#include "wire/api/init_producer_id.h"
#include "wire/api/list_offsets.h"
#include "wire/api/metadata.h"

namespace api {
namespace {

class Races : public AsVersion {
 protected:
  using ErrorCode = wire::ErrorCode;

  RaceWindows& windows() { return node_->services().race_windows; }
  // With "topic", whose window is over.
  void start_with_topic(const std::string& release) {
    start_anew(release, {{"transaction.state.log.num.partitions", "1"},
                         {"transaction.state.log.replication.factor", "1"},
                         {"transaction.state.log.min.isr", "1"}});
    ASSERT_EQ(create({}), ErrorCode::kNone);
    node_->advance(windows().new_topic_ms);
  }
  static wire::MetadataRequest metadata_request(bool creates) {
    wire::MetadataRequest request;
    request.topics.emplace().emplace_back().name = "topic";
    request.allow_auto_topic_creation = creates;
    return request;
  }
  ErrorCode look_up(bool creates = false) {
    return call<wire::MetadataResponse>(metadata_request(creates), 5).topics.at(0).error_code;
  }
  size_t count_topics() {
    wire::MetadataRequest request;
    request.topics.reset();
    return call<wire::MetadataResponse>(request, 5).topics.size();
  }
  static wire::DeleteTopicsRequest deletion(int32_t timeout_ms = 30'000) {
    wire::DeleteTopicsRequest request;
    request.topic_names = {"topic"};
    request.timeout_ms = timeout_ms;
    return request;
  }
  ErrorCode remove(int32_t timeout_ms = 30'000) {
    return call<wire::DeleteTopicsResponse>(deletion(timeout_ms), 1).responses.at(0).error_code;
  }
  // Commits a transaction without records, whose marker moves the end of "topic".
  void commit() {
    find_coordinator(1);
    wire::InitProducerIdRequest init;
    init.transactional_id = "g";
    init.transaction_timeout_ms = 60'000;
    const auto producer = call_and_wait<wire::InitProducerIdResponse>(init, 0);
    wire::AddPartitionsToTxnRequest add;
    add.v3_and_below_transactional_id = "g";
    add.v3_and_below_producer_id = producer.producer_id;
    add.v3_and_below_producer_epoch = producer.producer_epoch;
    auto& topic = add.v3_and_below_topics.emplace_back();
    topic.name = "topic";
    topic.partitions = {0};
    call_and_wait<wire::AddPartitionsToTxnResponse>(add, 0);
    wire::EndTxnRequest end;
    end.transactional_id = "g";
    end.producer_id = producer.producer_id;
    end.producer_epoch = producer.producer_epoch;
    end.committed = true;
    ASSERT_EQ(call<wire::EndTxnResponse>(end, 0).error_code, ErrorCode::kNone);
  }
  wire::Offset end_offset() {
    wire::ListOffsetsRequest request;
    request.replica_id = -1;
    request.topics.emplace_back().name = "topic";
    request.topics[0].partitions.emplace_back().timestamp = -1;
    return call<wire::ListOffsetsResponse>(request, 2).topics.at(0).partitions.at(0).offset;
  }
};

TEST_F(Races, ABrokerWithoutEmulationHasNone) {
  start_with_topic("");
  EXPECT_EQ(windows(), RaceWindows());
  EXPECT_EQ(look_up(), ErrorCode::kNone);
  commit();
  EXPECT_EQ(end_offset(), 1);
  ASSERT_EQ(remove(), ErrorCode::kNone);
  EXPECT_EQ(look_up(), ErrorCode::kUnknownTopicOrPartition);
  EXPECT_EQ(node_->services().topic_races, nullptr);
}

TEST_F(Races, WithZookeeperADeletedNameStaysTaken) {
  for (const char* release : {"1.1", "3.2"}) {
    SCOPED_TRACE(release);
    start_with_topic(release);
    ASSERT_EQ(remove(), ErrorCode::kNone);
    node_->advance(windows().deleted_topic_ms - 1);
    EXPECT_EQ(look_up(), ErrorCode::kUnknownTopicOrPartition);
    EXPECT_EQ(look_up(true), ErrorCode::kLeaderNotAvailable);
    EXPECT_EQ(create({}), ErrorCode::kTopicAlreadyExists);
    EXPECT_EQ(node_->image().topic("topic"), nullptr);
    node_->advance(1);
    EXPECT_EQ(create({}), ErrorCode::kNone);
    EXPECT_EQ(look_up(), ErrorCode::kNone);
  }
}

TEST_F(Races, WithZookeeperOnlyARequestWithoutTimeLeavesMetadataBehind) {
  start("2.8");
  ASSERT_EQ(create({}, 0), ErrorCode::kRequestTimedOut);
  EXPECT_EQ(look_up(), ErrorCode::kUnknownTopicOrPartition);
  EXPECT_EQ(look_up(true), ErrorCode::kLeaderNotAvailable);
  node_->advance(windows().new_topic_ms);
  ASSERT_EQ(remove(0), ErrorCode::kRequestTimedOut);
  EXPECT_EQ(look_up(), ErrorCode::kNone);
  node_->advance(windows().deleted_topic_ms);
  EXPECT_EQ(look_up(), ErrorCode::kUnknownTopicOrPartition);
}

TEST_F(Races, WithZookeeperAWideWindowOutlastsTheWaitOfCreateTopics) {
  start("2.8");
  windows() = kWideWindows;
  ASSERT_EQ(create({}), ErrorCode::kNone);
  node_->advance(kWideWindows.new_topic_ms - 1);
  EXPECT_EQ(look_up(), ErrorCode::kUnknownTopicOrPartition);
  node_->advance(1);
  EXPECT_EQ(look_up(), ErrorCode::kNone);
}

TEST_F(Races, WithKRaftANewTopicIsUnknownAtFirst) {
  start("3.9");
  ASSERT_EQ(create({}), ErrorCode::kNone);
  node_->advance(windows().new_topic_ms - 1);
  EXPECT_EQ(look_up(true), ErrorCode::kUnknownTopicOrPartition);
  EXPECT_EQ(count_topics(), 0U);
  wire::DescribeTopicPartitionsRequest describe;
  describe.topics.emplace_back().name = "topic";
  EXPECT_EQ(call<wire::DescribeTopicPartitionsResponse>(describe, 0).topics.at(0).error_code,
            ErrorCode::kUnknownTopicOrPartition);
  // A refused request does not prolong the window.
  EXPECT_EQ(create({}), ErrorCode::kTopicAlreadyExists);
  node_->advance(1);
  EXPECT_EQ(look_up(), ErrorCode::kNone);
}

TEST_F(Races, WithKRaftADeletedTopicIsListedAndItsNameIsFree) {
  start_with_topic("3.3");
  ASSERT_EQ(remove(), ErrorCode::kNone);
  EXPECT_EQ(look_up(true), ErrorCode::kNone);
  EXPECT_EQ(count_topics(), 1U);
  node_->advance(windows().deleted_topic_ms);
  EXPECT_EQ(count_topics(), 0U);
  ASSERT_EQ(create({}), ErrorCode::kNone);
  ASSERT_EQ(remove(), ErrorCode::kNone);
  EXPECT_EQ(create({}), ErrorCode::kNone);
}

TEST_F(Races, MarkersFollowTheResponse) {
  for (const char* release : {"0.11", "3.9", "4.4"}) {
    SCOPED_TRACE(release);
    start_with_topic(release);
    commit();
    node_->advance(windows().markers_ms - 1);
    EXPECT_EQ(end_offset(), 0);
    node_->advance(1);
    EXPECT_EQ(end_offset(), 1);
  }
}

TEST_F(Races, AWindowKeepsTheLengthThatItHadForItsRequest) {
  start_with_topic("");
  windows() = kWideWindows;
  commit();
  ASSERT_EQ(remove(), ErrorCode::kNone);
  windows() = {};
  node_->advance(kWideWindows.deleted_topic_ms - 1);
  EXPECT_EQ(look_up(), ErrorCode::kNone);
  node_->advance(1);
  windows() = kWideWindows;
  EXPECT_EQ(look_up(true), ErrorCode::kUnknownTopicOrPartition);
  windows() = {};
  node_->advance(kWideWindows.new_topic_ms - 1);
  EXPECT_EQ(look_up(true), ErrorCode::kUnknownTopicOrPartition);
  node_->advance(1);
  EXPECT_EQ(look_up(), ErrorCode::kNone);
  // The marker was for the deleted topic.
  EXPECT_EQ(end_offset(), 0);
}

TEST_F(Races, OwnClientsOpenNoWindowAndSeeNone) {
  for (const char* own : {"odradek-cli", "odradek-console", "odradek-fixture-3", "adminclient-1"}) {
    SCOPED_TRACE(own);
    start_anew("3.9");
    ASSERT_EQ(create({}), ErrorCode::kNone);
    const auto seen = call_as<wire::MetadataResponse>(own, metadata_request(false), 5);
    EXPECT_EQ(seen.topics.at(0).error_code, ErrorCode::kNone);
    call_as<wire::DeleteTopicsResponse>(own, deletion(), 1);
    EXPECT_EQ(node_->image().topic("topic"), nullptr);
    EXPECT_EQ(look_up(), ErrorCode::kUnknownTopicOrPartition);
    call_as<wire::MetadataResponse>(own, metadata_request(true), 5);
    EXPECT_EQ(look_up(), ErrorCode::kNone);
  }
}

TEST_F(Races, AResetFreesTakenNames) {
  start_with_topic("2.8");
  ASSERT_EQ(remove(), ErrorCode::kNone);
  close_topic_windows(node_->services());
  EXPECT_EQ(create({}), ErrorCode::kNone);
}

}  // namespace
}  // namespace api
