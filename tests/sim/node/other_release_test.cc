// A whole node with odradek.as.version.  `./dev releases compare` has the real releases.

#include <optional>
#include <string>
#include <tuple>

#include "cluster/config/config_layers.h"
#include "cluster/config/releases.h"
#include "cmd/broker/api/api_table.h"
#include "gtest/gtest.h"
#include "tests/sim/node/as_version_fixture.h"
#include "wire/api/delete_topics.h"
#include "wire/api/describe_configs.h"
#include "wire/api/fetch.h"
#include "wire/api/find_coordinator.h"
#include "wire/api/metadata.h"
#include "wire/api/offset_commit.h"
#include "wire/api/offset_fetch.h"
#include "wire/api/produce.h"
#include "wire/base/text.h"
#include "wire/records/record_batch_builder.h"

namespace api {
namespace {

TEST_F(AsVersion, NamesMinorReleases) {
  EXPECT_EQ((*config::find_release("2.8.1"))->name, "2.8");
  EXPECT_EQ((*config::find_release("0.11"))->name, "0.11.0");
  EXPECT_EQ((*config::find_release("0.10.2.2"))->name, "0.10.2");
  for (const char* unknown : {"2.9", "2.80", "2.8.", "2.8.x", "0.9", "0", "latest"}) {
    const auto release = config::find_release(unknown);
    ASSERT_FALSE(release.ok()) << unknown;
    EXPECT_NE(release.error().detail.find("0.10.0, 0.10.1, 0.10.2, 0.11.0, 1.0"),
              std::string::npos);
  }
}

// Fails when the broker moves to a new release and the table does not.
TEST_F(AsVersion, NewestReleaseIsTodays) {
  const config::Release& newest = config::releases().back();
  for (const ApiRow& row : api_table()) {
    if (!contains(row.listeners, ListenerKind::kBroker)) continue;
    EXPECT_TRUE(value_in(newest, &config::Release::apis, wire::api_name(row.key))
                    .ends_with("-" + std::to_string(row.max_version)))
        << wire::api_name(row.key);
  }
  for (const config::Release& release : config::releases()) {
    for (const std::string_view word : wire::split_words(release.defaults, " ")) {
      const auto* row = config::find_config(config::Scope::kBroker, word.substr(0, word.find('=')));
      ASSERT_NE(row, nullptr) << word;
      EXPECT_EQ(row->effect, config::Effect::kYes) << word;
      EXPECT_TRUE(config::parse_value(*row, default_in(&release, *row)).ok()) << word;
      EXPECT_EQ(default_in(&newest, *row), row->default_value);
    }
  }
}

TEST_F(AsVersion, ServesOnlyWhatTheReleaseHas) {
  start("0.10.2");
  EXPECT_EQ(advertised(wire::ApiKey::kFetch), "0-3");
  EXPECT_EQ(advertised(wire::ApiKey::kInitProducerId), "");
  EXPECT_TRUE(send_empty(wire::ApiKey::kMetadata, 2, "app"));
  EXPECT_FALSE(send_empty(wire::ApiKey::kMetadata, 3, "app"));
  EXPECT_FALSE(send_empty(wire::ApiKey::kDeleteGroups, 0, "app"));
  for (const char* own : {"odradek-2", "odradek-cli", "odradek-console"})
    EXPECT_TRUE(send_empty(wire::ApiKey::kMetadata, 3, own)) << own;

  start("4.0");
  EXPECT_EQ(advertised(wire::ApiKey::kFetch), "4-17");
  EXPECT_EQ(advertised(wire::ApiKey::kProduce), "0-12");
  EXPECT_FALSE(send_empty(wire::ApiKey::kProduce, 2, "app"));
}

TEST_F(AsVersion, RefusesNewerApiVersionsInVersionZero) {
  for (const auto& [release, listed] : {std::pair("2.3", 0U), std::pair("2.4", 1U)}) {
    start(release);
    wire::Reader reader(send_empty(wire::ApiKey::kApiVersions, 4, "app").value());
    wire::ApiVersionsResponse response;
    response.decode(reader, 0);
    EXPECT_TRUE(reader.ok());
    EXPECT_EQ(response.error_code, wire::ErrorCode::kUnsupportedVersion);
    EXPECT_EQ(response.api_keys.size(), listed);
  }
}

TEST_F(AsVersion, HidesFeaturesWithoutChangingThem) {
  start("2.8");
  EXPECT_TRUE(api_versions(3).supported_features.empty());
  EXPECT_EQ(level_of("metadata.version"), 0);
  start("4.1");
  EXPECT_EQ(level_of("metadata.version"), 27);
  EXPECT_EQ(level_of("streams.version"), 0);
  start("");
  EXPECT_GT(level_of("metadata.version"), 30);
  EXPECT_GT(level_of("streams.version"), 0);
  EXPECT_GT(level_of("share.version"), 0);
  EXPECT_GT(level_of("transaction.version"), 0);
}

TEST_F(AsVersion, MarksDefaultsInTheFirstDescribeConfigs) {
  start("1.0");
  wire::DescribeConfigsRequest request;
  request.resources.push_back({4, "1", std::vector<std::string>{"message.max.bytes", "broker.id"}});
  const auto response = node_->call<wire::DescribeConfigsResponse>(request, 0).value();
  ASSERT_EQ(response.results.at(0).configs.size(), 2U);
  for (const auto& entry : response.results[0].configs)
    EXPECT_EQ(entry.is_default, entry.name == "message.max.bytes");
}

TEST_F(AsVersion, RefusesConfigsOfLaterResources) {
  const auto describe = [this](int8_t type) {
    wire::DescribeConfigsRequest request;
    request.resources.push_back({type, "name", std::nullopt});
    const auto result = node_->call<wire::DescribeConfigsResponse>(request, 4)->results.at(0);
    EXPECT_EQ(result.resource_type, type);
    EXPECT_EQ(result.resource_name, "name");
    return result.error_code;
  };
  start("3.6");
  EXPECT_EQ(describe(16), wire::ErrorCode::kInvalidRequest);
  start("3.9");
  EXPECT_EQ(describe(16), wire::ErrorCode::kNone);
  EXPECT_EQ(describe(32), wire::ErrorCode::kInvalidRequest);
  start("4.0");
  EXPECT_EQ(describe(32), wire::ErrorCode::kNone);
}

TEST_F(AsVersion, ShowsMinInsyncReplicasAsDynamicOnlyWithEligibleLeaderReplicas) {
  const auto describe = [this](const char* broker) {
    wire::DescribeConfigsRequest request;
    request.resources.push_back({4, broker, std::vector<std::string>{"min.insync.replicas"}});
    request.include_synonyms = true;
    return node_->call<wire::DescribeConfigsResponse>(request, 4)->results.at(0).configs;
  };
  const auto expect_static = [&describe] {
    EXPECT_EQ(config::Source{describe("1").at(0).config_source}, config::Source::kDefault);
    EXPECT_EQ(describe("1").at(0).synonyms.size(), 1U);
    EXPECT_TRUE(describe("").empty());
  };
  start("4.0");
  expect_static();
  start_anew("4.1");
  EXPECT_EQ(config::Source{describe("1").at(0).config_source}, config::Source::kAllBrokers);
  EXPECT_EQ(describe("").size(), 1U);
  start("3.9");  // on data that has the feature
  expect_static();
}

TEST_F(AsVersion, DefaultsYieldToSettingsAndAreNotStored) {
  start("2.4");
  EXPECT_EQ(of_topics("max.message.bytes").value, "1000012");
  EXPECT_EQ(of_topics("max.message.bytes").source, config::Source::kDefault);
  EXPECT_EQ(of_topics("max.message.bytes").synonyms.back().value, "1000012");
  start("2.4", {{"message.max.bytes", "2000000"}});
  EXPECT_EQ(of_topics("max.message.bytes").value, "2000000");
  start("3.9");
  const wire::CreateTopicsResponse created = node_->create("topic", 1);
  std::string limit;
  for (const auto& entry : *created.topics.at(0).configs) {
    if (entry.name == "message.timestamp.after.max.ms") limit = entry.value.value();
  }
  EXPECT_EQ(limit, "9223372036854775807");
  start("");
  EXPECT_EQ(of_topics("max.message.bytes").value, "1048588");
}

TEST_F(AsVersion, TopicsKeepTheValuesOfTheirRelease) {
  const config::Properties old = {{"segment.bytes", "200"},
                                  {"retention.ms", "-2"},
                                  {"message.format.version", "0.10.2"},
                                  {"message.timestamp.difference.max.ms", "5"}};
  start("4.1");
  for (const auto& entry : old) EXPECT_EQ(create({entry}), wire::ErrorCode::kInvalidConfig);
  start("2.1");
  EXPECT_EQ(create({{"segment.bytes", "13"}}), wire::ErrorCode::kInvalidConfig);
  ASSERT_EQ(create(old), wire::ErrorCode::kNone);
  start("3.7");
  EXPECT_EQ(in_force().log.segment_bytes, 200);
  EXPECT_EQ(alter("segment.bytes", "300"), wire::ErrorCode::kNone);
  start("");
  EXPECT_EQ(alter("segment.bytes", "400"), wire::ErrorCode::kInvalidConfig);
  EXPECT_EQ(alter("cleanup.policy", "compact"), wire::ErrorCode::kNone);
  EXPECT_EQ(in_force().log.segment_bytes, 300);
  EXPECT_EQ(in_force().log.retention_ms, -1);
  EXPECT_EQ(in_force().timestamp_before_max_ms, 5);
  EXPECT_EQ(in_force().timestamp_after_max_ms, 5);
}

TEST_F(AsVersion, BrokersTakeTheValuesOfTheirRelease) {
  start("confluentinc/cp-kafka:7.9.1", {{"log.segment.bytes", "200"}});
  EXPECT_EQ(in_force().log.segment_bytes, 200);
  EXPECT_EQ(alter("log.segment.bytes", "300"), wire::ErrorCode::kNone);
  EXPECT_EQ(in_force().log.segment_bytes, 300);
  start("");
  EXPECT_EQ(alter("log.segment.bytes", "400"), wire::ErrorCode::kInvalidRequest);
  EXPECT_EQ(in_force().log.segment_bytes, 1 << 30);
}

TEST_F(AsVersion, ARequestWithoutTimeTakesEffectOnlyWithZookeeper) {
  start("3.3");
  EXPECT_EQ(create({}, 0), wire::ErrorCode::kRequestTimedOut);
  EXPECT_EQ(node_->image().topic("topic"), nullptr);
  start("3.2");
  EXPECT_EQ(create({}, 0), wire::ErrorCode::kRequestTimedOut);
  EXPECT_EQ(create({}, 0), wire::ErrorCode::kTopicAlreadyExists);
  wire::DeleteTopicsRequest request;
  request.topic_names = {"topic"};
  request.timeout_ms = 0;
  EXPECT_EQ(node_->call<wire::DeleteTopicsResponse>(request, 1)->responses.at(0).error_code,
            wire::ErrorCode::kRequestTimedOut);
  EXPECT_EQ(node_->image().topic("topic"), nullptr);
}

TEST_F(AsVersion, OnlyOldClientsWithoutEmulationGetATopicFromTheRequestThatCreatesIt) {
  using wire::ErrorCode;
  const std::tuple<const char*, int16_t, ErrorCode> cases[] = {
      {"", 3, ErrorCode::kNone},
      {"", 4, ErrorCode::kNone},
      {"", 5, ErrorCode::kNone},
      {"", 6, ErrorCode::kLeaderNotAvailable},
      {"", 7, ErrorCode::kNone},
      {"", 8, ErrorCode::kNone},
      {"", 13, ErrorCode::kUnknownTopicOrPartition},
      {"3.2", 9, ErrorCode::kLeaderNotAvailable},
      {"1.1", 1, ErrorCode::kLeaderNotAvailable},
      {"3.3", 6, ErrorCode::kUnknownTopicOrPartition},
      {"4.4", 5, ErrorCode::kUnknownTopicOrPartition},
      {"3.3", 9, ErrorCode::kUnknownTopicOrPartition}};
  for (const auto& [release, version, error] : cases) {
    start(release);
    wire::MetadataRequest request;
    request.topics->emplace_back().name = std::to_string(starts_);
    const auto first = node_->call<wire::MetadataResponse>(request, version).value().topics.at(0);
    EXPECT_EQ(first.error_code, error) << release << " " << version;
    EXPECT_EQ(first.partitions.empty(), error != ErrorCode::kNone);
    if (*release != '\0') {
      EXPECT_EQ(call<wire::MetadataResponse>(request, version).topics.at(0).error_code, error);
      node_->advance(50);
    }
    EXPECT_EQ(node_->call<wire::MetadataResponse>(request, version)->topics.at(0).partitions.size(),
              1U);
  }
}

TEST_F(AsVersion, HasNoGroupCoordinatorForTheRequestThatCreatesItsTopic) {
  const auto find = [this](int8_t key_type) {
    wire::FindCoordinatorRequest request;
    request.key = "key";
    request.key_type = key_type;
    return node_->call<wire::FindCoordinatorResponse>(request, 1).value().error_code;
  };
  start("2.4", {{"transaction.state.log.replication.factor", "1"}});
  EXPECT_EQ(find(0), wire::ErrorCode::kCoordinatorNotAvailable);
  EXPECT_EQ(find(0), wire::ErrorCode::kNone);
  EXPECT_EQ(find(1), wire::ErrorCode::kNone);
}

TEST_F(AsVersion, KeepsOffsetsOfVersion0ApartWithZooKeeper) {
  using wire::ErrorCode;
  const auto commit = [this](int16_t version, wire::Offset offset, const std::string& group = "g") {
    wire::OffsetCommitRequest request;
    request.group_id = group;
    request.topics.emplace_back().name = "topic";
    request.topics[0].partitions.emplace_back().committed_offset = offset;
    return call_and_wait<wire::OffsetCommitResponse>(request, version)
        .topics.at(0)
        .partitions.at(0)
        .error_code;
  };
  const auto fetch = [this](int16_t version, const std::string& group = "g") {
    wire::OffsetFetchRequest request;
    request.group_id = group;
    auto& topic = request.topics->emplace_back();
    topic.name = "topic";
    topic.partition_indexes = {0};
    return call_and_wait<wire::OffsetFetchResponse>(request, version).topics.at(0).partitions.at(0);
  };
  start("2.8");
  ASSERT_EQ(create({}), ErrorCode::kNone);
  EXPECT_EQ(commit(0, 7), ErrorCode::kNone);
  EXPECT_EQ(commit(1, 9), ErrorCode::kNone);
  EXPECT_EQ(commit(0, 7, std::string(INT16_MAX, 'g')), ErrorCode::kUnsupportedVersion);
  start("0.10.0");
  EXPECT_EQ(fetch(0).committed_offset, 7);
  EXPECT_EQ(fetch(1).committed_offset, 9);
  EXPECT_EQ(fetch(0, "other").error_code, ErrorCode::kUnknownTopicOrPartition);
  start("3.3");
  EXPECT_EQ(commit(0, 8), ErrorCode::kUnsupportedVersion);
  EXPECT_EQ(fetch(0).error_code, ErrorCode::kUnsupportedVersion);
}

TEST_F(AsVersion, OldConsumerGetsTheBeginningOfALargeBatchBeforeKafka3) {
  start("2.8");
  ASSERT_EQ(create({}), wire::ErrorCode::kNone);
  wire::RecordBatchBuilder batch(wire::BatchOptions{});
  batch.append(clock_.wall_ms(), "key", std::string(5000, 'x'));
  wire::ProduceRequest produce;
  produce.acks = 1;
  produce.topic_data.emplace_back().name = "topic";
  produce.topic_data[0].partition_data.emplace_back().records = batch.build();
  ASSERT_TRUE(node_->call<wire::ProduceResponse>(produce, 3));
  const auto fetched_bytes = [this](int16_t version, int32_t max_bytes) {
    wire::FetchRequest fetch;
    fetch.topics.emplace_back().topic = "topic";
    fetch.topics[0].partitions.emplace_back().partition_max_bytes = max_bytes;
    const auto response = node_->call<wire::FetchResponse>(fetch, version).value();
    return response.responses.at(0).partitions.at(0).records.value().size();
  };
  EXPECT_EQ(fetched_bytes(0, 5), 5U);
  EXPECT_EQ(fetched_bytes(2, 1000), 1000U);
  EXPECT_EQ(fetched_bytes(2, 0), 0U);
  EXPECT_GT(fetched_bytes(2, 6000), 5000U);
  EXPECT_GT(fetched_bytes(3, 1000), 5000U);
  start("3.0");
  EXPECT_EQ(fetched_bytes(2, 1000), 0U);
}

}  // namespace
}  // namespace api
