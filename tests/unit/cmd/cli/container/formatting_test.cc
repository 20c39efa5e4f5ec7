#include "cmd/cli/container/formatting.h"

#include <gmock/gmock.h>

#include "cmd/cli/container/data_directory.h"
#include "tests/unit/cmd/cli/container/fake_container.h"

namespace cli::container {
namespace {

using testing::HasSubstr;

class ContainerQuorum : public testing::Test {
 protected:
  static constexpr const char* kInitial =
      "1@kafka-1:9093:directoryOfNode000001A,2@kafka-2:9093:directoryOfNode000002A";

  ContainerQuorum() {
    container_.host_name = "kafka-1";
    variables_ = {{"KAFKA_NODE_ID", "1"},
                  {"KAFKA_PROCESS_ROLES", "broker,controller"},
                  {"KAFKA_LISTENERS", "PLAINTEXT://:9092,CONTROLLER://:9093"},
                  {"KAFKA_CONTROLLER_LISTENER_NAMES", "CONTROLLER"}};
  }

  void bootstrap_at(const std::string& servers) {
    variables_["KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS"] = servers;
  }
  wire::Result<Formatting> formatting() {
    std::vector<std::string> warnings;
    const auto config =
        cluster::config::BrokerConfig::load(container_.plan()->config.properties(), warnings);
    return config.ok() ? plan_formatting(container_, *config) : config.error();
  }
  std::string outcome() {
    const auto planned = formatting();
    return planned.ok() ? planned->reason : "refused: " + planned.error().detail;
  }

  FakeContainer container_;
  cluster::config::Environment& variables_ = container_.environment;
};

TEST_F(ContainerQuorum, IsFoundedByItsOwnOnlyBootstrapServer) {
  container_.is_pod = true;
  container_.addresses["10.0.0.7"].has_own = true;
  for (const char* server : {"localhost:9093", "kafka-1.kafka.svc:9093", "10.0.0.7:9093"}) {
    bootstrap_at(server);
    EXPECT_THAT(outcome(), HasSubstr("alone, and founds")) << server;
  }
}

TEST_F(ContainerQuorum, IsFoundedBehindAServiceNameOfComposeButNotOfKubernetes) {
  bootstrap_at("kafka:9093");
  EXPECT_THAT(outcome(), HasSubstr("not at an address of this host"));
  container_.addresses["kafka"].has_own = true;
  EXPECT_THAT(outcome(), HasSubstr("alone, and founds"));
  container_.is_pod = true;
  EXPECT_THAT(outcome(), HasSubstr("may be a service of several pods"));
}

TEST_F(ContainerQuorum, IsNotFoundedBehindANameWithOtherAddresses) {
  bootstrap_at("kafka:9093");
  variables_["KAFKA_ADVERTISED_LISTENERS"] = "PLAINTEXT://kafka:9092,CONTROLLER://kafka:9093";
  EXPECT_THAT(outcome(), HasSubstr("alone, and founds"));
  container_.addresses["kafka"] = {.has_own = true, .has_foreign = true};
  EXPECT_THAT(outcome(), HasSubstr("KAFKA_INITIAL_CONTROLLERS"));
  variables_["KAFKA_CONTROLLER_QUORUM_AUTO_JOIN_ENABLE"] = "true";
  EXPECT_EQ(formatting()->kind, Formatting::Kind::kJoin);
}

TEST_F(ContainerQuorum, IsNotFoundedByAControllerThatOthersJoin) {
  bootstrap_at("kafka-1:9093");
  variables_["KAFKA_CONTROLLER_QUORUM_AUTO_JOIN_ENABLE"] = "true";
  EXPECT_THAT(outcome(), HasSubstr("it may have lost its volume"));
}

TEST_F(ContainerQuorum, IsNotFoundedByAPodThatNeedsOtherBrokers) {
  variables_ = {{"KAFKA_NODE_ID", "2"}, {"KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR", "3"}};
  container_.is_pod = true;
  EXPECT_THAT(container_.refusal(), HasSubstr("no controller is named"));
  container_.add_data(kOwnDataDirectory);
  EXPECT_EQ(container_.refusal(), "");
}

TEST_F(ContainerQuorum, BeginsWithTheInitialControllers) {
  container_.files["/shared/voters"] = std::string(kInitial) + "\n";
  variables_["KAFKA_INITIAL_CONTROLLERS_FILE"] = "/shared/voters";
  EXPECT_EQ(container_.planned("controller.quorum.bootstrap.servers"), "kafka-1:9093,kafka-2:9093");
  bootstrap_at("kafka:9093");
  EXPECT_EQ(formatting()->kind, Formatting::Kind::kInitialControllers);
  EXPECT_EQ(formatting()->initial_controllers, kInitial);
  EXPECT_EQ(formatting()->cluster_id, kCommonClusterId);
}

TEST_F(ContainerQuorum, IsJoinedByAControllerThatHasLostOnlyItsMetadata) {
  variables_["KAFKA_INITIAL_CONTROLLERS"] = kInitial;
  variables_["KAFKA_METADATA_LOG_DIR"] = "/metadata";
  container_.add_data(kOwnDataDirectory, "of-the-volume");
  EXPECT_EQ(formatting()->kind, Formatting::Kind::kJoin);
  EXPECT_EQ(formatting()->cluster_id, "of-the-volume");
}

TEST_F(ContainerQuorum, HasTheIdOfItsVolumeUnlessApachesVariableNamesAnother) {
  variables_["KAFKA_CONTROLLER_QUORUM_VOTERS"] = "1@kafka-1:9093,2@kafka-2:9093";
  container_.add_data(kOwnDataDirectory, "of-the-volume");
  variables_["CLUSTER_ID"] = kCommonClusterId;
  EXPECT_EQ(formatting()->cluster_id, "of-the-volume");
  variables_["CLUSTER_ID"] = "another";
  EXPECT_THAT(outcome(), HasSubstr("Invalid cluster.id"));
}

TEST_F(ContainerQuorum, IsNotFormattedWhereTheUserCannotWrite) {
  bootstrap_at("localhost:9093");
  container_.read_only = {"/", kOwnDataDirectory};
  EXPECT_THAT(outcome(), HasSubstr("cannot be written"));
}

TEST_F(ContainerQuorum, StartsWithAFailedDiskThatHasNoMetadata) {
  variables_["KAFKA_CONTROLLER_QUORUM_VOTERS"] = "1@kafka-1:9093,2@kafka-2:9093";
  variables_["KAFKA_LOG_DIRS"] = "/a,/b";
  for (const char* path : {"/a", "/b"}) container_.mount(path);
  container_.read_only = {"/b"};
  EXPECT_THAT(outcome(), HasSubstr("/b cannot be written")) << "at the first start";
  container_.add_data("/a");
  ASSERT_TRUE(formatting().ok());
  EXPECT_EQ(formatting()->kind, Formatting::Kind::kNone);
  container_.read_only = {"/a"};
  EXPECT_THAT(outcome(), HasSubstr("/a cannot be written"));
}

TEST_F(ContainerQuorum, FormatsAReplacedDiskBesideAFailedOne) {
  variables_["KAFKA_CONTROLLER_QUORUM_VOTERS"] = "1@kafka-1:9093,2@kafka-2:9093";
  variables_["KAFKA_LOG_DIRS"] = "/old,/failed,/new";
  for (const char* path : {"/old", "/failed", "/new"}) container_.mount(path);
  container_.add_data("/old");
  container_.read_only = {"/failed"};
  ASSERT_TRUE(formatting().ok());
  EXPECT_EQ(formatting()->kind, Formatting::Kind::kPlain);
  EXPECT_THAT(formatting()->directories, ::testing::ElementsAre("/old", "/new"));
}

TEST_F(ContainerQuorum, OfOneVoterDoesNotLimitInternalTopicsToOneReplica) {
  variables_["KAFKA_CONTROLLER_QUORUM_VOTERS"] = "1@kafka-1:9093";
  EXPECT_EQ(container_.planned("offsets.topic.replication.factor"), "");
  EXPECT_EQ(container_.planned("odradek.internal.topics.grow"), "true");
  EXPECT_EQ(container_.planned("group.initial.rebalance.delay.ms"), "100");
  variables_["KAFKA_CONTROLLER_QUORUM_VOTERS"] = "1@kafka-1:9093,2@kafka-2:9093,3@kafka-3:9093";
  EXPECT_EQ(container_.planned("odradek.internal.topics.grow"), "");
  EXPECT_EQ(container_.planned("group.initial.rebalance.delay.ms"), "");
}

TEST_F(ContainerQuorum, HasBitnamisDefaultBootstrapServer) {
  variables_["KAFKA_CFG_NODE_ID"] = "1";
  EXPECT_EQ(container_.planned("controller.quorum.bootstrap.servers"), "localhost:9093");
}

}  // namespace
}  // namespace cli::container
