// A whole broker, spoken to by the command line's own client.
#include "cmd/broker/server/node/node.h"

#include <filesystem>
#include <fstream>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cmd/client/client.h"
#include "tests/unit/cmd/broker/server/node/broker_thread.h"
#include "tests/unit/cmd/client/test_caller.h"
#include "tests/unit/cmd/temporary_folder.h"
#include "tests/unit/wire/records/test_batch.h"
#include "wire/api/api_versions.h"
#include "wire/api/fetch.h"
#include "wire/api/init_producer_id.h"
#include "wire/api/metadata.h"
#include "wire/api/produce.h"
#include "wire/records/record.h"

namespace server {
namespace {

using wire::ErrorCode;

wire::ErrorCode produce(client::BrokerConnection& broker, const std::string& topic,
                        std::string_view value) {
  const auto request =
      wire::test_produce(topic, wire::test_batch(1'700'000'000'000, {}, value), -1);
  const auto response = broker.call<wire::ProduceResponse>(request, 9);
  if (!response.ok()) return response.error().code;
  return response->responses.at(0).partition_responses.at(0).error_code;
}

void produce_first_record(BrokerThread& broker) {
  ASSERT_EQ(broker.failure(), "");
  auto client = client::connect_for_test(broker.bootstrap());
  ASSERT_TRUE(client.ok());
  ASSERT_TRUE((*client)->partitions("tweets", client::Client::Create::kYes).ok());
  ASSERT_EQ(produce((*client)->any(), "tweets", "one"), ErrorCode::kNone);
}

std::vector<std::string> consume(client::BrokerConnection& broker, const std::string& topic) {
  wire::FetchRequest request;
  request.max_wait_ms = 10'000;  // right after a start the records are still being synced
  request.min_bytes = 1;
  auto& asked = request.topics.emplace_back();
  asked.topic = topic;
  asked.partitions.emplace_back().partition_max_bytes = 1 << 20;
  const auto response = broker.call<wire::FetchResponse>(request, 12);
  std::vector<std::string> values;
  if (!response.ok()) return values;
  wire::BatchIterator batches(
      response->responses.at(0).partitions.at(0).records.value_or(wire::Bytes()));
  while (batches.next()) {
    EXPECT_TRUE(
        wire::for_each_record_view(batches.batch(), 1 << 20, [&](const wire::RecordView& record) {
          values.emplace_back(record.value.value_or(""));
          return true;
        }).ok());
  }
  return values;
}

// Asking for a topic makes it.
wire::Result<wire::MetadataResponse> ask_for(client::BrokerConnection& broker,
                                             const std::string& topic) {
  wire::MetadataRequest request;
  request.topics->emplace_back().name = topic;
  return broker.call<wire::MetadataResponse>(request);
}

TEST(Node, OwnCommandsGetAnAutomaticTopicWithoutAPause) {
  BrokerThread broker;
  ASSERT_EQ(broker.failure(), "");
  client::Caller caller(client::test_hooks(), client::manual_time());
  auto client = client::Client::connect({.bootstrap = broker.bootstrap()}, caller);
  ASSERT_TRUE(client.ok()) << client.error().detail;
  const auto begin_ms = caller.awake_ms();
  EXPECT_TRUE((*client)->partitions("tweets", client::Client::Create::kYes).ok());
  EXPECT_EQ(caller.awake_ms(), begin_ms);
}

TEST(Node, KafkaPythonGetsAnAutomaticTopicAtOnce) {
  BrokerThread broker;
  ASSERT_EQ(broker.failure(), "");
  for (const std::string software : {"kafka-python", "apache-kafka-java"}) {
    auto client = client::connect_for_test(broker.bootstrap());
    ASSERT_TRUE(client.ok()) << client.error().detail;
    wire::ApiVersionsRequest greeting;
    greeting.client_software_name = software;
    greeting.client_software_version = "1";
    ASSERT_TRUE((*client)->any().call<wire::ApiVersionsResponse>(greeting, 3).ok());
    EXPECT_EQ(ask_for((*client)->any(), software).value().topics.at(0).partitions.empty(),
              software == "apache-kafka-java");
  }
}

TEST(Node, CreatesATopicThatMetadataAsksForAndServesIt) {
  BrokerThread broker;
  ASSERT_EQ(broker.failure(), "");
  auto client = client::connect_for_test(broker.bootstrap());
  ASSERT_TRUE(client.ok()) << client.error().detail;
  ASSERT_TRUE(ask_for((*client)->any(), "tweets").ok());
  const auto metadata = ask_for((*client)->any(), "tweets");
  ASSERT_TRUE(metadata.ok()) << metadata.error().detail;
  ASSERT_EQ(metadata->topics.size(), 1u);
  EXPECT_EQ(metadata->topics[0].error_code, ErrorCode::kNone);
  ASSERT_EQ(metadata->topics[0].partitions.size(), 1u);
  EXPECT_EQ(metadata->topics[0].partitions[0].leader_id, 1);
  EXPECT_EQ(metadata->brokers.at(0).port, broker.port());

  EXPECT_EQ(produce((*client)->any(), "tweets", "hello"), ErrorCode::kNone);
  EXPECT_THAT(consume((*client)->any(), "tweets"), testing::ElementsAre("hello"));
}

// Some come from memory, some from their file, some converted: the consumer is not to know.
TEST(Node, ServesLargeBatchesAsTheyWereProduced) {
  BrokerThread broker;
  ASSERT_EQ(broker.failure(), "");
  auto client = client::connect_for_test(broker.bootstrap());
  ASSERT_TRUE(client.ok()) << client.error().detail;
  ASSERT_TRUE(ask_for((*client)->any(), "tweets").ok());
  std::vector<std::string> values;
  for (const char letter : {'a', 'b', 'c'}) {
    values.emplace_back(100'000, letter);
    ASSERT_EQ(produce((*client)->any(), "tweets", values.back()), ErrorCode::kNone);
  }
  for (int round = 0; round < 3; ++round) {
    EXPECT_EQ(consume((*client)->any(), "tweets"), values);
    values.emplace_back("small");
    ASSERT_EQ(produce((*client)->any(), "tweets", values.back()), ErrorCode::kNone);
  }
}

TEST(Node, OpensNoSecureListenerWithoutKeysOrMechanism) {
  const std::pair<const char*, const char*> missing[] = {{"SSL", "ssl.keystore.location"},
                                                         {"SASL_PLAINTEXT", "no Krb5LoginModule"},
                                                         {"SASL_SSL", "ssl.keystore.location"}};
  for (const auto& [protocol, reason] : missing) {
    const cluster::config::Properties secured = {
        {"listener.security.protocol.map",
         std::string("PLAINTEXT:") + protocol + ",CONTROLLER:PLAINTEXT"}};
    BrokerThread broker(secured);
    EXPECT_THAT(broker.failure(), testing::HasSubstr(reason));
  }
}

TEST(Node, RefusesTopicNamesThatKafkaRefuses) {
  BrokerThread broker;
  ASSERT_EQ(broker.failure(), "");
  auto client = client::connect_for_test(broker.bootstrap());
  ASSERT_TRUE(client.ok());
  const auto metadata = ask_for((*client)->any(), "a/b");
  ASSERT_TRUE(metadata.ok());
  EXPECT_EQ(metadata->topics.at(0).error_code, ErrorCode::kInvalidTopicException);
}

TEST(Node, DoesNotCreateTopicsIfToldSo) {
  BrokerThread broker(cluster::config::Properties{{"auto.create.topics.enable", "false"}});
  ASSERT_EQ(broker.failure(), "");
  auto client = client::connect_for_test(broker.bootstrap());
  ASSERT_TRUE(client.ok());
  const auto metadata = ask_for((*client)->any(), "tweets");
  ASSERT_TRUE(metadata.ok());
  EXPECT_EQ(metadata->topics.at(0).error_code, ErrorCode::kUnknownTopicOrPartition);
}

TEST(Node, HasTheTopicsOfItsConfigurationBeforeItServes) {
  BrokerThread broker({{"odradek.create.topics", "tweets:3:1, compacted:2:1:compact, no such name"},
                       {"auto.create.topics.enable", "false"}});
  ASSERT_EQ(broker.failure(), "");
  auto client = client::connect_for_test(broker.bootstrap());
  ASSERT_TRUE(client.ok()) << client.error().detail;
  wire::MetadataRequest request;
  request.topics.reset();
  const auto metadata = (*client)->any().call<wire::MetadataResponse>(request);
  ASSERT_TRUE(metadata.ok()) << metadata.error().detail;
  ASSERT_EQ(metadata->topics.size(), 2u);
  for (const auto& topic : metadata->topics) {
    EXPECT_EQ(topic.partitions.size(), topic.name == "tweets" ? 3u : 2u);
    for (const auto& partition : topic.partitions) EXPECT_EQ(partition.leader_id, 1);
  }
}

TEST(Node, HasGroupsOnFewerBrokersThanTheirTopicWantsIfToldSo) {
  BrokerThread broker({{"offsets.topic.replication.factor", "3"},
                       {"transaction.state.log.replication.factor", "3"},
                       {"transaction.state.log.min.isr", "2"},
                       {"odradek.internal.topics.wait.ms", "0"}});
  ASSERT_EQ(broker.failure(), "");
  auto client = client::connect_for_test(broker.bootstrap());
  ASSERT_TRUE(client.ok()) << client.error().detail;
  for (const auto type :
       {client::Client::CoordinatorType::kGroup, client::Client::CoordinatorType::kTransaction}) {
    const auto coordinator = (*client)->find_coordinator("readers", type);
    ASSERT_TRUE(coordinator.ok()) << coordinator.error().detail;
    EXPECT_EQ(*coordinator, 1);
  }
}

TEST(Node, GivesEachProducerItsOwnId) {
  BrokerThread broker;
  ASSERT_EQ(broker.failure(), "");
  auto client = client::connect_for_test(broker.bootstrap());
  ASSERT_TRUE(client.ok());
  wire::InitProducerIdRequest request;
  request.transactional_id = std::nullopt;
  std::set<wire::ProducerId> ids;
  for (int i = 0; i < 1'100; ++i) {  // more than a block has
    const auto response = (*client)->any().call<wire::InitProducerIdResponse>(request, 5);
    ASSERT_TRUE(response.ok());
    ASSERT_EQ(response->error_code, ErrorCode::kNone);
    EXPECT_TRUE(ids.insert(response->producer_id).second);
  }
}

class NodeOnDisk : public testing::Test {
 protected:
  cluster::config::Properties properties() const {
    return {{"log.dirs", folder_.path + "/logs"},
            {"odradek.state.dir", folder_.path + "/state"},
            {"odradek.durability", "fsync"}};
  }
  const TemporaryFolder folder_;
};

TEST_F(NodeOnDisk, KeepsAcknowledgedRecordsOverARestart) {
  {
    BrokerThread broker(properties());
    ASSERT_NO_FATAL_FAILURE(produce_first_record(broker));
  }
  EXPECT_TRUE(std::filesystem::exists(folder_.path + "/logs/.kafka_cleanshutdown"));
  BrokerThread broker(properties());
  ASSERT_EQ(broker.failure(), "");
  auto client = client::connect_for_test(broker.bootstrap());
  ASSERT_TRUE(client.ok());
  ASSERT_TRUE((*client)->partitions("tweets", client::Client::Create::kNo).ok());
  ASSERT_EQ(produce((*client)->any(), "tweets", "two"), ErrorCode::kNone);
  EXPECT_THAT(consume((*client)->any(), "tweets"), testing::ElementsAre("one", "two"));
}

TEST_F(NodeOnDisk, AStartOnAFailedDiskNamesTheDirectoryAndTheWayOut) {
  for (const char* const file :
       {"tweets-0/partition.metadata", "__cluster_metadata-0/partition.metadata"}) {
    SCOPED_TRACE(file);
    const std::string logs = folder_.path + "/logs";
    std::filesystem::remove_all(logs);
    {
      BrokerThread broker(properties());
      ASSERT_NO_FATAL_FAILURE(produce_first_record(broker));
    }
    // Unlike a file mode, a directory in the place of a file also stops root.
    std::filesystem::remove(logs + "/" + file);
    std::filesystem::create_directory(logs + "/" + file);
    BrokerThread broker(properties());
    EXPECT_THAT(broker.failure(),
                testing::AllOf(testing::HasSubstr("log directory " + logs + " has failed"),
                               testing::HasSubstr(file), testing::HasSubstr("repair it")));
  }
}

// Somebody cleans /tmp.
TEST_F(NodeOnDisk, EndsWhenItsOnlyLogDirectoryVanishesAndMakesNoOther) {
  for (const char* const durability : {"fsync", "relaxed"}) {
    auto settings = properties();
    settings["odradek.durability"] = durability;
    settings["log.dirs"] += '/';
    BrokerThread broker(settings);
    ASSERT_EQ(broker.failure(), "");
    auto client = client::connect_for_test(broker.bootstrap());
    ASSERT_TRUE(client.ok());
    ASSERT_TRUE((*client)->partitions("tweets", client::Client::Create::kYes).ok());
    ASSERT_EQ(produce((*client)->any(), "tweets", "one"), ErrorCode::kNone);
    std::filesystem::rename(folder_.path + "/logs", folder_.path + "/moved");
    EXPECT_THAT(broker.wait_for_failure(),
                testing::HasSubstr("log directory " + folder_.path + "/logs has failed"));
    broker.stop();
    EXPECT_FALSE(std::filesystem::exists(folder_.path + "/logs"));
    std::filesystem::rename(folder_.path + "/moved", folder_.path + "/logs");
  }
  BrokerThread broker(properties());
  ASSERT_EQ(broker.failure(), "");
  auto client = client::connect_for_test(broker.bootstrap());
  ASSERT_TRUE(client.ok());
  ASSERT_TRUE((*client)->partitions("tweets", client::Client::Create::kNo).ok());
  EXPECT_THAT(consume((*client)->any(), "tweets"), testing::ElementsAre("one", "one"));
}

// What it holds is a copy.
TEST_F(NodeOnDisk, NeedsNoDirectoryForItsState) {
  std::ofstream(folder_.path + "/state") << "in the way";
  BrokerThread broker(properties());
  EXPECT_EQ(broker.failure(), "");
}

TEST_F(NodeOnDisk, RefusesADirectoryOfAnotherNode) {
  { BrokerThread broker(properties()); }
  auto other = properties();
  other["node.id"] = "2";
  BrokerThread broker(other);
  EXPECT_THAT(broker.failure(), testing::HasSubstr("node.id"));
}

}  // namespace
}  // namespace server
