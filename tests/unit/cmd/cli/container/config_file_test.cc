#include <gmock/gmock.h>

#include "cmd/cli/container/edits.h"
#include "cmd/cli/container/written_file.h"
#include "tests/unit/cmd/cli/container/fake_container.h"

namespace cli::container {
namespace {

using testing::Contains;
using testing::HasSubstr;

constexpr const char* kBitnamiFile = "/opt/bitnami/kafka/config/server.properties";
constexpr const char* kWithLogins =
    "zookeeper.connect=localhost:2181\nlisteners=SASL_PLAINTEXT://"
    ":9092\nsasl.enabled.mechanisms=SCRAM-SHA-256\nnum.partitions=2\n";

TEST(ContainerConfigFile, IsReadAndKeptAtEveryPathOfTheReplacedImages) {
  for (const char* path :
       {kBitnamiFile, "/bitnami/kafka/config/server.properties",
        "/opt/bitnami/kafka/conf/server.properties",
        "/opt/bitnami/kafka/config.default/server.properties",
        "/opt/kafka_2.13-2.8.1/config/server.properties", "/mnt/shared/config/server.properties",
        "/opt/kafka/config/server.properties", "/opt/kafka/config/kraft/server.properties",
        "/etc/kafka/docker/server.properties", "/etc/kafka/kafka.properties",
        "/etc/kafka/server.properties", "/etc/kafka/kraft/server.properties"}) {
    FakeContainer container;
    container.mount_file(path, kWithLogins);
    container.request.file = path;
    EXPECT_THAT(container.planned("listeners"), HasSubstr("SASL_PLAINTEXT://:9092")) << path;
    EXPECT_FALSE(container.plan()->may_write_file) << path;
  }
}

TEST(ContainerConfigFile, VariablesOverrideApachesAndNotBitnamis) {
  FakeContainer apache;
  apache.files["/mnt/shared/config/server.properties"] = "num.partitions=2\nbroker.id=0\n";
  apache.environment = {{"KAFKA_NUM_PARTITIONS", "3"},
                        {"KAFKA_NODE_ID", "4"},
                        {"KAFKA_ADVERTISED_LISTENERS", "PLAINTEXT://kafka:19092"}};
  EXPECT_EQ(apache.planned("num.partitions"), "3");
  EXPECT_EQ(apache.planned("broker.id"), "");
  EXPECT_THAT(apache.planned("listeners"), HasSubstr("PLAINTEXT://0.0.0.0:19092"));

  FakeContainer bitnami;
  bitnami.files[kBitnamiFile] = kWithLogins;
  bitnami.environment = {{"KAFKA_CFG_NUM_PARTITIONS", "3"}};
  EXPECT_EQ(bitnami.planned("num.partitions"), "2");
  EXPECT_THAT(bitnami.warnings(), Contains(HasSubstr("no effect: KAFKA_CFG_NUM_PARTITIONS")));
}

TEST(ContainerConfigFile, BitnamisKeepsTheVariablesOfTheFormatAndTheJvm) {
  FakeContainer container;
  container.files[kBitnamiFile] = kWithLogins;
  container.files["/secrets/passwords"] = "secret\n";
  container.environment = {{"KAFKA_KRAFT_CLUSTER_ID", "mine"},
                           {"KAFKA_OPTS", "-Djava.security.auth.login.config=/jaas.conf"},
                           {"KAFKA_EXTRA_FLAGS", "--override num.partitions=5"},
                           {"KAFKA_CLIENT_USERS", "anna"},
                           {"KAFKA_CLIENT_PASSWORDS_FILE", "/secrets/passwords"}};
  EXPECT_EQ(container.planned("odradek.cluster.id"), "mine");
  EXPECT_EQ(container.planned("odradek.jaas.file"), "/jaas.conf");
  EXPECT_EQ(container.planned("num.partitions"), "5");
  EXPECT_EQ(container.planned("odradek.scram.users"), "");
  container.environment["KAFKA_KRAFT_BOOTSTRAP_SCRAM_USERS"] = "true";
  EXPECT_EQ(container.planned("odradek.scram.users"),
            "SCRAM-SHA-256=[name=\"anna\",password=\"secret\"]\n");
}

TEST(ContainerConfigFile, LoginsOfVariablesAreNotDroppedForAFileThatOldImagesWouldEdit) {
  FakeContainer container;
  container.files[kBitnamiFile] = "num.partitions=2\n";
  container.environment = {{"KAFKA_CFG_LISTENERS", "SASL_PLAINTEXT://:9092"}};
  EXPECT_THAT(container.planned("listeners"), HasSubstr("SASL_PLAINTEXT"));
  container.files[kBitnamiFile] = "zookeeper.connect=localhost:2181\n";
  EXPECT_THAT(container.refusal(), HasSubstr("listeners with TLS"));
}

constexpr const char* kMountedBitnamiFile = "/bitnami/kafka/config/server.properties";
constexpr const char* kWithTls = "zookeeper.connect=localhost:2181\nlisteners=SSL://:9092\n";

TEST(ContainerConfigFile, GuardsThatOnlyVariablesHaveStopTheStartBesideBitnamis) {
  struct Case {
    const char* variable;
    const char* value;
    const char* lost;
    const char* remedy;
  };
  constexpr Case kCases[] = {
      {"KAFKA_CFG_LISTENERS", "SASL_SSL://:9092", "listeners with TLS or logins",
       "listeners=SASL_SSL://:9092"},
      {"KAFKA_CFG_AUTHORIZER_CLASS_NAME", "kafka.security.authorizer.AclAuthorizer", "ACLs",
       "authorizer.class.name=kafka.security.authorizer.AclAuthorizer"},
      {"KAFKA_CFG_SSL_CLIENT_AUTH", "required", "ssl.client.auth=required",
       "ssl.client.auth=required"},
      {"KAFKA_TLS_CLIENT_AUTH", "required", "ssl.client.auth=required", "ssl.client.auth=required"},
      {"KAFKA_TLS_SSL_CLIENT_AUTH", "required", "for the listener SSL", "ssl.client.auth=required"},
      {"KAFKA_CFG_LISTENER_NAME_SSL_SSL_CLIENT_AUTH", "required", "for the listener SSL",
       "listener.name.ssl.ssl.client.auth=required"},
  };
  for (const char* path : {kBitnamiFile, kMountedBitnamiFile}) {
    for (const Case& each : kCases) {
      SCOPED_TRACE(fmt::format("{} beside {}", each.variable, path));
      FakeContainer container;
      container.files[path] = kWithTls;
      container.environment = {{each.variable, each.value}};
      EXPECT_THAT(container.refusal(), HasSubstr(each.lost));
      container.files[path] += each.remedy;
      EXPECT_EQ(container.refusal(), "");
    }
  }
}

TEST(ContainerConfigFile, OneOfBitnamiMayRequireCertificatesForEachListener) {
  FakeContainer container;
  container.files[kMountedBitnamiFile] =
      std::string(kWithTls) + "listener.name.ssl.ssl.client.auth=required";
  container.environment = {{"KAFKA_TLS_CLIENT_AUTH", "required"}};
  EXPECT_EQ(container.refusal(), "");
}

TEST(ContainerConfigFile, AKeyStoreBesideOneOfBitnamiDoesNotAskForClientCertificates) {
  FakeContainer container;
  container.files[kMountedBitnamiFile] = kWithTls;
  container.files["/bitnami/kafka/config/certs/kafka.keystore.jks"] = "";
  container.environment = {{"KAFKA_CFG_LISTENERS", "SSL://:9092"}};
  EXPECT_EQ(container.refusal(), "");
}

TEST(ContainerConfigFile, APartialOneOfBitnamiDoesNotOpenTheListenersOfVariables) {
  FakeContainer container;
  container.files[kMountedBitnamiFile] = "num.partitions=2\n";
  container.environment = {{"KAFKA_CFG_LISTENERS", "SASL_PLAINTEXT://:9092"}};
  EXPECT_THAT(container.refusal(), HasSubstr("listeners with TLS or logins"));
}

TEST(ContainerConfigFile, IgnoredVariablesForUsersAndStoresAreNamed) {
  FakeContainer container;
  container.files[kMountedBitnamiFile] = kWithLogins;
  container.environment = {{"KAFKA_CLIENT_USERS", "anna"},
                           {"KAFKA_CLIENT_PASSWORDS", "secret"},
                           {"KAFKA_EXTRA_FLAGS", "--override num.partitions=5"},
                           {"KAFKA_OPTS", "-Djava.security.auth.login.config=/jaas.conf"},
                           {"KAFKA_TLS_TYPE", "PEM"}};
  EXPECT_THAT(container.warnings(),
              Contains(testing::EndsWith(
                  "no effect: KAFKA_CLIENT_PASSWORDS, KAFKA_CLIENT_USERS, KAFKA_TLS_TYPE")));
  container.environment["KAFKA_KRAFT_BOOTSTRAP_SCRAM_USERS"] = "true";
  EXPECT_THAT(container.warnings(), Contains(testing::EndsWith("no effect: KAFKA_TLS_TYPE")));
}

TEST(ContainerConfigFile, ControllersOfVariablesAreNotDroppedForAPartialFile) {
  FakeContainer container;
  container.files["/bitnami/kafka/config/server.properties"] = "num.partitions=2\n";
  container.environment = {{"KAFKA_CFG_CONTROLLER_QUORUM_VOTERS", "1@a:9093,2@b:9093"}};
  EXPECT_THAT(container.refusal(), HasSubstr("the controllers"));
  container.files[kBitnamiFile] = "process.roles=broker,controller\n";
  EXPECT_THAT(container.refusal(), HasSubstr("the controllers"));
}

TEST(ContainerConfigFile, OneThatNoImageReadsBesideVariablesNeitherOpensNorIsDropped) {
  FakeContainer container;
  container.environment = {{"KAFKA_ADVERTISED_LISTENERS", "PLAINTEXT://kafka:9092"}};
  container.files["/etc/kafka/server.properties"] = "allow.everyone.if.no.acl.found=true\n";
  EXPECT_EQ(container.planned("allow.everyone.if.no.acl.found"), "");
  EXPECT_THAT(container.warnings(), Contains(HasSubstr("is not read")));
  container.files["/etc/kafka/server.properties"] = kWithLogins;
  EXPECT_THAT(container.refusal(), HasSubstr("that the variables lack"));
  container.files["/etc/kafka/server.properties"] = "controller.quorum.voters=1@a:9093,2@b:9093\n";
  EXPECT_THAT(container.refusal(), HasSubstr("controllers that the variables lack"));
}

TEST(ContainerConfigFile, FindsFilesThatBitnamisImageWouldCopy) {
  FakeContainer container;
  container.environment = {{"KAFKA_MOUNTED_CONF_DIR", "/config/"}};
  container.files["/config/server.properties"] =
      "ssl.keystore.location=/opt/bitnami/kafka/config/certs/own.jks\n";
  container.files["/config/certs/own.jks"] = "";
  container.files["/config/kafka_jaas.conf"] = "";
  EXPECT_EQ(container.planned("ssl.keystore.location"), "/config/certs/own.jks");
  EXPECT_THAT(container.planned("odradek.jaas.file"), testing::EndsWith("/kafka_jaas.conf"));
}

TEST(ContainerConfigFile, OneThatCannotBeReadStopsTheStart) {
  FakeContainer container;
  container.forbidden = {kBitnamiFile};
  EXPECT_THAT(container.refusal(), HasSubstr("let the container's user read it"));
  container.forbidden = {"/etc/confluent/docker/kafka.properties.template"};
  EXPECT_THAT(container.refusal(), HasSubstr("is not rendered here"));
  container.forbidden.clear();
  container.directories = {kBitnamiFile};
  EXPECT_THAT(container.refusal(), HasSubstr("is a directory"));
}

TEST(ContainerConfigFile, TwoForDifferentImagesStopTheStart) {
  FakeContainer container;
  container.files[kBitnamiFile] = kWithLogins;
  container.files["/bitnami/kafka/config/server.properties"] = "num.partitions=9\n";
  EXPECT_THAT(container.warnings(),
              Contains(HasSubstr("/bitnami/kafka/config/server.properties is not")));
  container.files["/mnt/shared/config/server.properties"] = "num.partitions=8\n";
  EXPECT_THAT(container.refusal(), HasSubstr("two configurations"));
}

TEST(ContainerConfigFile, WhatTheImageHasWrittenIsWrittenAgain) {
  FakeContainer container;
  for (const std::string& text :
       {written_text({{"num.partitions", "2"}}, {{"a", "b\nnum.partitions=3"}},
                     {{"num.partitions", "2"}}),
        stock_text({{"num.partitions", "2"}}),
        std::string("log.dir=/a\nnum.partitions=2\nodradek.advertised.rescue=true\nnode.id=1\n")}) {
    container.files[kDefaultFile] = text;
    EXPECT_EQ(container.planned("num.partitions"), "") << text;
    EXPECT_TRUE(container.plan()->may_write_file) << text;
  }
  container.mount(kDefaultFile);
  EXPECT_EQ(container.planned("num.partitions"), "2");
  EXPECT_EQ(container.planned("odradek.advertised.rescue"), "auto");
  EXPECT_FALSE(container.plan()->may_write_file);
}

TEST(ContainerConfigFile, EditsAreCarriedOverBelowMountedFilesAndVariables) {
  FakeContainer container;
  const cluster::config::Properties earlier = {{"log.retention.ms", "1"}};
  container.request.file = kBitnamiFile;
  container.files[kBitnamiFile] =
      written_text(earlier, {}, earlier) + "num.partitions=5\nmessage.max.bytes=7\n";
  container.files["/bitnami/kafka/config/server.properties"] = kWithLogins;
  EXPECT_THAT(container.planned("listeners"), HasSubstr("SASL_PLAINTEXT"));
  EXPECT_EQ(container.planned("log.retention.ms"), "");
  EXPECT_EQ(container.planned("num.partitions"), "2");
  EXPECT_THAT(container.plan()->edits,
              testing::ElementsAre(testing::Pair("message.max.bytes", "7")));
  EXPECT_TRUE(container.plan()->may_write_file);
}

TEST(ContainerConfigFile, LoginsOfAnEditedOneAreNeverLost) {
  FakeContainer container;
  container.environment = {{"KAFKA_LISTENERS", "PLAINTEXT://:9092"}};
  const cluster::config::Properties logins = {{"listeners", "SASL_PLAINTEXT://:9092"}};
  container.files[kDefaultFile] = written_text(logins, {}, {});
  EXPECT_THAT(container.planned("listeners"), HasSubstr("SASL_PLAINTEXT"));
  // A copy, without the variables that it was written from.
  container.files[kDefaultFile] = written_text(logins, {}, logins) + "num.partitions=2\n";
  EXPECT_THAT(container.refusal(), HasSubstr("remove its first line"));
}

TEST(ContainerConfigFile, ACopyFromAnotherContainerStopsAStartWithoutVariables) {
  FakeContainer container;
  const cluster::config::Properties voters = {{"controller.quorum.voters", "1@a:9093,2@b:9093"}};
  container.files[kDefaultFile] = written_text(voters, {}, voters);
  EXPECT_THAT(container.refusal(), HasSubstr("other controllers, which this start would lose"));
  container.environment = {{"KAFKA_NODE_ID", "1"}};
  EXPECT_EQ(container.refusal(), "");
}

TEST(ContainerConfigFile, LoginsThatACommandWritesAgainAfterConfigureCount) {
  const cluster::config::Properties usual = {{"listeners", "SASL_SSL://:9092"}, {"a", "file"}};
  const auto written = [&](const char* listeners) {
    return written_text({{"listeners", listeners}, {"a", "variable"}}, {}, usual);
  };
  EXPECT_THAT(edits_after_configure(usual, written("SASL_SSL://:9094")), testing::IsEmpty());
  EXPECT_EQ(edits_after_configure(usual, written("SSL://:9092")), usual);
}

TEST(ContainerConfigFile, AnEditedStockFileOnAVolumeIsTheUsers) {
  FakeContainer container;
  container.mount("/opt/kafka/config");
  container.files[kDefaultFile] = stock_text(stock_properties(container).value());
  EXPECT_TRUE(container.plan()->may_write_file);
  container.files[kDefaultFile] += "listeners=SASL_PLAINTEXT://:9092\n";
  EXPECT_FALSE(container.plan()->may_write_file);
  EXPECT_EQ(container.planned("listeners"), "SASL_PLAINTEXT://:9092,CONTROLLER://127.0.0.1:0");
}

TEST(ContainerConfigFile, OfTheImagesOwnOnlyTheEditsCount) {
  FakeContainer container;
  container.files[kDefaultFile] =
      stock_text(stock_properties(container).value()) + "num.partitions=2\n";
  container.environment = {{"KAFKA_PROCESS_ROLES", "broker"}};
  EXPECT_EQ(container.planned("num.partitions"), "2");
  EXPECT_EQ(container.planned("offsets.topic.replication.factor"), "");
  container.environment.clear();
  container.files[kDefaultFile] += "controller.quorum.voters=1@a:9093,2@b:9093\n";
  EXPECT_EQ(container.planned("controller.listener.names"), "CONTROLLER");
  EXPECT_EQ(container.planned("controller.quorum.bootstrap.servers"), "");
}

TEST(ContainerConfigFile, IsNotWrittenToAReadOnlyRoot) {
  FakeContainer container;
  container.read_only = {"/"};
  EXPECT_FALSE(container.plan()->may_write_file);
}

}  // namespace
}  // namespace cli::container
