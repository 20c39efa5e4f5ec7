// The rules of an emulated release for topics, records, groups and ACLs, on a whole node.

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "cluster/groups/group_records.h"
#include "cluster/replica/replica_set.h"
#include "gtest/gtest.h"
#include "tests/sim/node/as_version_fixture.h"
#include "wire/api/create_acls.h"
#include "wire/api/delete_topics.h"
#include "wire/api/describe_configs.h"
#include "wire/api/describe_groups.h"
#include "wire/api/fetch.h"
#include "wire/api/init_producer_id.h"
#include "wire/api/join_group.h"
#include "wire/api/leave_group.h"
#include "wire/api/list_groups.h"
#include "wire/api/metadata.h"
#include "wire/api/offset_commit.h"
#include "wire/api/offset_delete.h"
#include "wire/api/offset_fetch.h"
#include "wire/api/produce.h"
#include "wire/api/sync_group.h"
#include "wire/records/message_set_builder.h"
#include "wire/records/record.h"
#include "wire/records/record_batch_builder.h"

namespace api {
namespace {

class ReleaseRules : public AsVersion {
 protected:
  using ErrorCode = wire::ErrorCode;

  // With the topic "topic", and the coordinator of the group "g".
  void start_with_group(const std::string& release, config::Properties properties = {}) {
    properties.insert(
        {{"offsets.topic.num.partitions", "1"}, {"group.initial.rebalance.delay.ms", "0"}});
    start_anew(release, std::move(properties));
    call_and_wait<wire::MetadataResponse>(metadata_of("topic"), 1);
    ASSERT_EQ(find_coordinator().error_code, ErrorCode::kNone);
  }
  static wire::MetadataRequest metadata_of(const char* topic) {
    wire::MetadataRequest request;
    request.topics.emplace().emplace_back().name = topic;
    return request;
  }
  wire::ProduceRequest produce_request(int16_t acks, std::optional<std::string_view> key,
                                       const std::vector<wire::RecordHeader>& headers,
                                       const wire::BatchOptions& options) {
    wire::RecordBatchBuilder batch(options);
    batch.append(clock_.wall_ms(), key, "value", headers);
    wire::ProduceRequest request;
    request.acks = acks;
    request.timeout_ms = 1'000;
    request.topic_data.emplace_back().name = "topic";
    request.topic_data[0].partition_data.emplace_back().records = batch.build();
    return request;
  }
  ErrorCode produce(int16_t acks, std::optional<std::string_view> key = "key",
                    const std::vector<wire::RecordHeader>& headers = {},
                    const wire::BatchOptions& options = {}) {
    return call<wire::ProduceResponse>(produce_request(acks, key, headers, options), 3)
        .responses.at(0)
        .partition_responses.at(0)
        .error_code;
  }
  wire::FetchResponse::PartitionData fetch(int16_t version) {
    wire::FetchRequest request;
    request.topics.emplace_back().topic = "topic";
    request.topics[0].partitions.emplace_back().partition_max_bytes = 1 << 20;
    return call<wire::FetchResponse>(request, version).responses.at(0).partitions.at(0);
  }
  std::string join() {
    wire::JoinGroupRequest request;
    request.group_id = "g";
    request.session_timeout_ms = 300'000;
    request.protocol_type = "consumer";
    request.protocols.emplace_back().name = "range";
    return call_and_wait<wire::JoinGroupResponse>(request, 0).member_id;
  }
  // Of a stable group.
  std::string join_and_commit() {
    wire::SyncGroupRequest sync;
    sync.group_id = "g";
    sync.generation_id = 1;
    sync.member_id = join();
    EXPECT_EQ(call_and_wait<wire::SyncGroupResponse>(sync, 0).error_code, ErrorCode::kNone);
    EXPECT_EQ(commit(2, sync.member_id), ErrorCode::kNone);
    return sync.member_id;
  }
  ErrorCode commit(int16_t version, const std::string& member, int32_t generation = 1) {
    wire::OffsetCommitRequest request;
    request.group_id = "g";
    request.member_id = member;
    request.generation_id_or_member_epoch = generation;
    request.topics.emplace_back().name = "topic";
    request.topics[0].partitions.emplace_back().committed_offset = 7;
    return call_and_wait<wire::OffsetCommitResponse>(request, version)
        .topics.at(0)
        .partitions.at(0)
        .error_code;
  }
  void leave(const std::string& member) {
    wire::LeaveGroupRequest request;
    request.group_id = "g";
    request.member_id = member;
    EXPECT_EQ(call_and_wait<wire::LeaveGroupResponse>(request, 0).error_code, ErrorCode::kNone);
  }
  wire::Offset committed() {
    wire::OffsetFetchRequest request;
    request.group_id = "g";
    auto& topic = request.topics.emplace().emplace_back();
    topic.name = "topic";
    topic.partition_indexes = {0};
    return call_and_wait<wire::OffsetFetchResponse>(request, 1)
        .topics.at(0)
        .partitions.at(0)
        .committed_offset;
  }
  wire::ListGroupsResponse list_groups() {
    return call_and_wait<wire::ListGroupsResponse>(wire::ListGroupsRequest(), 0);
  }
  ErrorCode delete_topic() {
    wire::DeleteTopicsRequest request;
    request.topic_names = {"topic"};
    request.timeout_ms = 1'000;
    return call_and_wait<wire::DeleteTopicsResponse>(request, 1).responses.at(0).error_code;
  }
  static int leading_number(const std::optional<wire::Bytes>& bytes) {
    return bytes ? wire::load_big_endian<int16_t>(bytes->data()) : -1;
  }
  // The version of the last value in an internal topic, by the type of its key.  Releases before 0.11
  // have no Fetch for batches, so this reads the log.
  std::map<int, int> value_versions(const char* topic) {
    cluster::replica::FetchPartition asked;
    asked.max_bytes = 1 << 20;
    cluster::replica::ReadLimits limits;
    limits.max_bytes = 1 << 20;
    limits.may_wait = true;
    wire::Bytes rest = node_->services()
                           .records.replicas->find(topic, 0)
                           ->read(asked, limits)
                           .records.value_or(wire::Bytes());
    std::map<int, int> versions;
    while (!rest.empty()) {
      const size_t size =
          wire::kLogOverhead + wire::load_big_endian<uint32_t>(rest.data() + wire::kBatchLengthAt);
      const auto records =
          wire::read_records(wire::RecordBatchView::parse(rest.slice(0, size)).value());
      for (const wire::Record& record : records.value())
        versions[leading_number(record.key)] = leading_number(record.value);
      rest = rest.slice(size);
    }
    return versions;
  }
};

TEST_F(ReleaseRules, OffsetsAndGroupsHaveTheRecordVersionsOfTheReleaseAndLoadWithoutIt) {
  const std::vector<std::tuple<const char*, int, int>> cases = {
      {"0.10.0", 1, 0}, {"2.0", 1, 1}, {"2.2", 3, 2}, {"4.0", 3, 3}, {"4.1", 4, 3}, {"", 4, 3}};
  for (const auto& [release, offset, group] : cases) {
    SCOPED_TRACE(release);
    start_with_group(release);
    const std::string member = join_and_commit();
    EXPECT_EQ(value_versions("__consumer_offsets"), (std::map<int, int>{{1, offset}, {2, group}}));
    start("", {{"offsets.topic.num.partitions", "1"}});
    find_coordinator();
    EXPECT_EQ(committed(), 7);
    EXPECT_EQ(commit(2, member), ErrorCode::kNone);
  }
}

TEST_F(ReleaseRules, TransactionsHaveTheRecordVersionOfTheRelease) {
  for (const auto& [release, version] :
       {std::pair("3.9", 0), std::pair("4.0", 1), std::pair("1.1", 0), std::pair("", 1)}) {
    start(release, {{"transaction.state.log.num.partitions", "1"},
                    {"transaction.state.log.replication.factor", "1"},
                    {"transaction.state.log.min.isr", "1"}});
    find_coordinator(1);
    wire::InitProducerIdRequest request;
    request.transactional_id = "g";
    request.transaction_timeout_ms = 1'000;
    ASSERT_EQ(call_and_wait<wire::InitProducerIdResponse>(request, 0).error_code, ErrorCode::kNone);
    EXPECT_EQ(value_versions("__transaction_state").at(0), version) << release;
  }
}

TEST_F(ReleaseRules, OffsetsOfARunningConsumerExpireBeforeKafka21) {
  for (const auto& [release, offset] : {std::pair("2.0", -1), std::pair("2.1", 7)}) {
    start_with_group(release, {{"offsets.retention.minutes", "1"},
                               {"offsets.retention.check.interval.ms", "30000"}});
    join_and_commit();
    node_->advance(40'000);
    EXPECT_EQ(committed(), 7) << release;
    node_->advance(60'000);
    EXPECT_EQ(committed(), offset) << release;
  }
}

TEST_F(ReleaseRules, TheRetentionOfKafka11SparesTheOffsetsOfEarlierStarts) {
  constexpr wire::DurationMs kDayMs = 86'400'000;
  start_with_group("");
  leave(join_and_commit());
  start("1.1",
        {{"offsets.topic.num.partitions", "1"}, {"offsets.retention.check.interval.ms", "1000"}});
  clock_.advance(3 * kDayMs);
  node_->advance(5'000);
  EXPECT_EQ(committed(), 7);
  clock_.advance(5 * kDayMs);
  node_->advance(5'000);
  EXPECT_EQ(committed(), -1);
}

TEST_F(ReleaseRules, AnEmptyGroupGoesWithItsLastOffsetBeforeKafka4) {
  for (const auto& [release, left] : {std::pair("3.9", 0U), std::pair("4.0", 1U)}) {
    start_with_group(release);
    leave(join_and_commit());
    ASSERT_EQ(delete_topic(), ErrorCode::kNone);
    EXPECT_EQ(list_groups().groups.size(), left) << release;

    start_with_group(release);
    leave(join_and_commit());
    wire::OffsetDeleteRequest request;
    request.group_id = "g";
    request.topics.emplace_back().name = "topic";
    request.topics[0].partitions.emplace_back();
    ASSERT_EQ(call_and_wait<wire::OffsetDeleteResponse>(request, 0).error_code, ErrorCode::kNone);
    EXPECT_EQ(list_groups().groups.size(), left) << release;
  }
}

TEST_F(ReleaseRules, AGroupWithMembersOutlivesItsTopic) {
  start_with_group("3.9");
  join_and_commit();
  ASSERT_EQ(delete_topic(), ErrorCode::kNone);
  EXPECT_EQ(committed(), -1);
  EXPECT_EQ(list_groups().groups.size(), 1U);
}

TEST_F(ReleaseRules, GroupsAreDescribedInTheWordsOfTheRelease) {
  wire::DescribeGroupsRequest request;
  request.groups = {"g"};
  request.include_authorized_operations = true;
  for (const auto& [release, state] :
       {std::pair("1.0", "AwaitingSync"), std::pair("1.1", "CompletingRebalance")}) {
    start_with_group(release);
    join();
    EXPECT_EQ(call_and_wait<wire::DescribeGroupsResponse>(request, 0).groups.at(0).group_state,
              state);
  }
  start_with_group("3.9");
  EXPECT_EQ(commit(9, "stranger"), ErrorCode::kIllegalGeneration);
  EXPECT_EQ(
      call_and_wait<wire::DescribeGroupsResponse>(request, 5).groups.at(0).authorized_operations,
      328);
}

TEST_F(ReleaseRules, GroupsInZookeeperAreNotListed) {
  start_with_group("2.8");
  ASSERT_EQ(commit(0, ""), ErrorCode::kNone);
  EXPECT_TRUE(list_groups().groups.empty());
}

TEST_F(ReleaseRules, AZstdTopicNeedsFetch10BeforeKafka4) {
  start("3.9");
  ASSERT_EQ(create({{"compression.type", "zstd"}}), ErrorCode::kNone);
  ASSERT_EQ(produce(1), ErrorCode::kNone);
  for (const int16_t version : std::vector<int16_t>{2, 4, 9})
    EXPECT_EQ(fetch(version).error_code, ErrorCode::kUnsupportedCompressionType) << version;
  EXPECT_EQ(fetch(10).high_watermark, 1);
  start("4.0");
  EXPECT_EQ(fetch(4).high_watermark, 1);
}

TEST_F(ReleaseRules, ARecordWithoutKeyIsCorruptBeforeKafka24) {
  start("2.3");
  ASSERT_EQ(create({{"cleanup.policy", "compact"}}), ErrorCode::kNone);
  EXPECT_EQ(produce(1, std::nullopt), ErrorCode::kCorruptMessage);
  start("2.4");
  EXPECT_EQ(produce(1, std::nullopt), ErrorCode::kInvalidRecord);
}

TEST_F(ReleaseRules, ACompressedMessageMayHaveNeighboursBeforeKafka24) {
  std::string set;
  for (const auto codec : {wire::CompressionType::kNone, wire::CompressionType::kGzip}) {
    wire::MessageSetOptions options;
    options.codec = codec;
    wire::MessageSetBuilder builder(options);
    builder.append(0, clock_.wall_ms(), "key", "value");
    set += builder.build().view();
  }
  auto request = produce_request(1, "key", {}, {});
  request.topic_data[0].partition_data[0].records = wire::Bytes::copy(set);
  for (const auto& [release, error] :
       {std::pair("2.3", ErrorCode::kNone), std::pair("2.4", ErrorCode::kInvalidRecord)}) {
    start_with_group(release);
    const auto response = call<wire::ProduceResponse>(request, 2);
    EXPECT_EQ(response.responses.at(0).partition_responses.at(0).error_code, error) << release;
  }
}

TEST_F(ReleaseRules, SuccessHasANullMessageInEarlierReleases) {
  wire::DescribeConfigsRequest request;
  request.resources.emplace_back().resource_type = 2;
  request.resources[0].resource_name = "topic";
  const auto message = [&] {
    return call<wire::DescribeConfigsResponse>(request, 1).results.at(0).error_message;
  };
  start_with_group("2.6");
  EXPECT_EQ(message(), std::nullopt);
  start_with_group("2.7");
  EXPECT_EQ(message(), "");
}

TEST_F(ReleaseRules, AnOldMessageFormatHoldsNoHeadersAndProducerIdsBeforeKafka3) {
  const std::vector<wire::RecordHeader> headers = {{"trace", "7"}};
  wire::BatchOptions idempotent;
  idempotent.producer_id = idempotent.producer_epoch = 0;
  idempotent.base_sequence = 0;
  start("2.8", {{"log.message.format.version", "0.10.2"}});
  ASSERT_EQ(create({}), ErrorCode::kNone);
  EXPECT_EQ(produce(1), ErrorCode::kNone);
  EXPECT_EQ(produce(1, "key", headers), ErrorCode::kUnknownServerError);
  EXPECT_EQ(produce(-1, "key", {}, idempotent), ErrorCode::kUnsupportedForMessageFormat);
  ASSERT_EQ(alter("message.format.version", "0.11.0"), ErrorCode::kNone);
  EXPECT_EQ(produce(1, "key", headers), ErrorCode::kNone);
  ASSERT_EQ(alter("message.format.version", "0.9.0"), ErrorCode::kNone);
  EXPECT_EQ(produce(1, "key", headers), ErrorCode::kUnknownServerError);
  start("3.0");
  EXPECT_EQ(produce(1, "key", headers), ErrorCode::kNone);
}

TEST_F(ReleaseRules, MinInsyncReplicasMayExceedTheReplicasBeforeKafka37) {
  start("3.6");
  ASSERT_EQ(create({{"min.insync.replicas", "2"}}), ErrorCode::kNone);
  EXPECT_EQ(produce(-1), ErrorCode::kNotEnoughReplicas);
  EXPECT_EQ(produce(1), ErrorCode::kNone);
  EXPECT_EQ(fetch(4).high_watermark, 1);
  start("3.7");
  EXPECT_EQ(produce(-1), ErrorCode::kNone);
  start_with_group("3.6", {{"min.insync.replicas", "2"}});
  EXPECT_EQ(commit(2, "", -1), ErrorCode::kCoordinatorNotAvailable);
}

TEST_F(ReleaseRules, OwnCommandsFillATopicThatApplicationsCannot) {
  start("2.8", {{"min.insync.replicas", "2"}, {"log.message.format.version", "0.10.2"}});
  call_as<wire::MetadataResponse>("odradek-cli", metadata_of("topic"), 9);
  EXPECT_EQ(call<wire::MetadataResponse>(metadata_of("topic"), 9).topics.at(0).error_code,
            ErrorCode::kNone);
  const auto request = produce_request(-1, "key", {{"trace", "7"}}, {});
  EXPECT_EQ(call_as<wire::ProduceResponse>("odradek-cli", request, 9)
                .responses.at(0)
                .partition_responses.at(0)
                .error_code,
            ErrorCode::kNone);
  EXPECT_EQ(produce(-1), ErrorCode::kNotEnoughReplicas);
}

TEST_F(ReleaseRules, TheOffsetsTopicHasAtMostAReplicaForEachBrokerBeforeKafka011) {
  start("0.11.0", {{"offsets.topic.replication.factor", "3"}});
  EXPECT_EQ(find_coordinator().error_code, ErrorCode::kCoordinatorNotAvailable);
  start("0.10.2", {{"offsets.topic.replication.factor", "3"}});
  EXPECT_EQ(find_coordinator().error_code, ErrorCode::kNone);
}

TEST_F(ReleaseRules, MinInsyncReplicasKeepsTodaysRuleOnDataWithEligibleLeaderReplicas) {
  start("");
  ASSERT_EQ(create({{"min.insync.replicas", "2"}}), ErrorCode::kNone);
  start("3.6");
  EXPECT_EQ(produce(-1), ErrorCode::kNone);
}

TEST_F(ReleaseRules, CreateTopicsHasNoDefaultSizesBeforeKafka24) {
  wire::CreateTopicsRequest request;
  for (const auto& [name, partitions, replicas] :
       {std::tuple("a", 1, 1), std::tuple("b", -1, -1), std::tuple("c", 1, -1)}) {
    auto& topic = request.topics.emplace_back();
    topic.name = name;
    topic.num_partitions = partitions;
    topic.replication_factor = static_cast<int16_t>(replicas);
  }
  const auto errors = [&] {
    std::vector<ErrorCode> codes;
    for (const auto& topic : call<wire::CreateTopicsResponse>(request, 3).topics)
      codes.push_back(topic.error_code);
    return codes;
  };
  start("2.3");
  EXPECT_EQ(errors(), (std::vector{ErrorCode::kNone, ErrorCode::kInvalidPartitions,
                                   ErrorCode::kInvalidReplicationFactor}));
  start_anew("2.4");
  EXPECT_EQ(errors(), std::vector(3, ErrorCode::kNone));
}

TEST_F(ReleaseRules, ADisabledDeletionTimesOutBeforeKafka21) {
  start("0.11.0");
  EXPECT_EQ(delete_topic(), ErrorCode::kUnknownTopicOrPartition);
  ASSERT_EQ(create({}), ErrorCode::kNone);
  EXPECT_EQ(delete_topic(), ErrorCode::kRequestTimedOut);
  start("2.1", {{"delete.topic.enable", "false"}});
  EXPECT_EQ(delete_topic(), ErrorCode::kInvalidRequest);
  EXPECT_NE(node_->image().topic("topic"), nullptr);
}

TEST_F(ReleaseRules, MetadataSaysWhyATopicWasNotCreatedOnlyWithZookeeper) {
  for (const auto& [release, error] : {std::pair("3.2", ErrorCode::kInvalidReplicationFactor),
                                       std::pair("3.3", ErrorCode::kUnknownTopicOrPartition)}) {
    start(release, {{"default.replication.factor", "3"}});
    EXPECT_EQ(call<wire::MetadataResponse>(metadata_of("topic"), 4).topics.at(0).error_code, error);
  }
}

TEST_F(ReleaseRules, EarlierReleasesNeedRightsOnTheCluster) {
  const config::Properties secured = {
      {"authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer"},
      {"super.users", "User:admin"}};
  start("", secured);
  wire::CreateAclsRequest acls;
  acls.creations.push_back({.resource_type = 2,
                            .resource_name = "topic",
                            .resource_pattern_type = 3,
                            .principal = "User:ANONYMOUS",
                            .host = "*",
                            .operation = 2,
                            .permission_type = 3});  // allows all operations on that topic
  node_->network().request<wire::CreateAclsResponse>({.principal = "User:admin"}, acls, 1,
                                                     [](const auto&) {});
  node_->settle();
  const auto init_producer = [this] {
    wire::InitProducerIdRequest request;
    request.transactional_id.reset();
    return call_and_wait<wire::InitProducerIdResponse>(request, 0).error_code;
  };
  start("0.11.0", secured);
  EXPECT_EQ(call<wire::MetadataResponse>(metadata_of("other"), 4).topics.at(0).error_code,
            ErrorCode::kUnknownTopicOrPartition);
  start("1.1", secured);
  EXPECT_EQ(call<wire::MetadataResponse>(metadata_of("other"), 4).topics.at(0).error_code,
            ErrorCode::kTopicAuthorizationFailed);
  EXPECT_EQ(create({}), ErrorCode::kClusterAuthorizationFailed);
  EXPECT_EQ(call<wire::MetadataResponse>(metadata_of("topic"), 4).topics.at(0).error_code,
            ErrorCode::kTopicAuthorizationFailed);
  start("2.0", secured);
  EXPECT_EQ(create({}), ErrorCode::kNone);
  EXPECT_EQ(list_groups().error_code, ErrorCode::kClusterAuthorizationFailed);
  start("2.7", secured);
  EXPECT_EQ(list_groups().error_code, ErrorCode::kNone);
  EXPECT_EQ(init_producer(), ErrorCode::kClusterAuthorizationFailed);
  start("2.8", secured);
  EXPECT_EQ(init_producer(), ErrorCode::kNone);
}

}  // namespace
}  // namespace api
