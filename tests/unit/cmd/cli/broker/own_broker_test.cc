#include "cmd/cli/broker/own_broker.h"

#include <cstdio>
#include <fstream>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cmd/cli/program/cli.h"
#include "tests/unit/cmd/broker/server/peers/fake_sasl_node.h"

namespace cli {
namespace {

using cluster::config::Properties;

Properties broker(const std::string& listeners) {
  return {{"node.id", "1"},
          {"process.roles", "broker,controller"},
          {"controller.quorum.voters", "1@localhost:9093"},
          {"controller.listener.names", "CONTROLLER"},
          {"listener.security.protocol.map",
           "CONTROLLER:PLAINTEXT,OPEN:PLAINTEXT,LOGIN:SASL_PLAINTEXT"},
          {"inter.broker.listener.name", "LOGIN"},
          {"sasl.enabled.mechanisms", "PLAIN"},
          {"sasl.mechanism.inter.broker.protocol", "PLAIN"},
          {"listeners", listeners}};
}

constexpr const char* kLogin =
    "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"node\" "
    "password=\"secret\" user_node=\"secret\";";

TEST(OwnBroker, LogsInAsTheNodeItself) {
  Properties properties = broker("CONTROLLER://:9093,OPEN://:9092,LOGIN://0.0.0.0:9094");
  properties["listener.name.login.plain.sasl.jaas.config"] = kLogin;
  const auto found = find_own_broker(properties);
  ASSERT_TRUE(found.ok()) << found.error().detail;
  EXPECT_EQ(found->address, "localhost:9094");
  ASSERT_NE(found->security, nullptr);
  ASSERT_NE(found->security->login, nullptr);
  EXPECT_EQ((*found->security->login->begin("localhost"))->first_message(),
            std::string("\0node\0secret", 12));
}

TEST(OwnBroker, TakesAnOpenListenerWithoutALogin) {
  const auto found = find_own_broker(broker("CONTROLLER://:9093,LOGIN://:9094,OPEN://[::1]:9092"));
  ASSERT_TRUE(found.ok()) << found.error().detail;
  EXPECT_EQ(found->address, "[::1]:9092");
  EXPECT_EQ(found->security, nullptr);
}

TEST(OwnBroker, SaysThatAStoreCannotBeRead) {
  Properties properties = broker("CONTROLLER://:9093,LOGIN://:9094");
  properties["listener.security.protocol.map"] = "CONTROLLER:PLAINTEXT,LOGIN:SSL";
  properties["ssl.keystore.location"] = "/nowhere/keystore.jks";
  const auto found = find_own_broker(properties);
  ASSERT_FALSE(found.ok());
  EXPECT_THAT(found.error().detail, testing::HasSubstr("/nowhere/keystore.jks"));
}

int health_of(const std::string& properties) {
  std::string path = testing::TempDir() + "health_" + std::to_string(::getpid());
  std::ofstream(path) << properties;
  std::string words[] = {"odradek", "healthcheck", "-c"};
  char* arguments[] = {words[0].data(), words[1].data(), words[2].data(), path.data(), nullptr};
  const int exit_code = run(4, arguments, {});
  std::remove(path.c_str());
  return exit_code;
}

TEST(Healthcheck, ReadsTheFileAsServeDoes) {
  server::FakeSaslNode node({});
  ::setenv("HEALTH_PORT", std::to_string(node.port()).c_str(), 1);
  EXPECT_EQ(health_of("broker.id=1\nzookeeper.connect=zookeeper:2181\nconfig.providers=env\n"
                      "config.providers.env.class="
                      "org.apache.kafka.common.config.provider.EnvVarConfigProvider\n"
                      "security.inter.broker.protocol=SASL_PLAINTEXT\n"
                      "listeners=SASL_PLAINTEXT://127.0.0.1:${env:HEALTH_PORT}\n"),
            0);
  ::unsetenv("HEALTH_PORT");
  EXPECT_EQ(node.connections(), 1);
}

TEST(Healthcheck, AsksAControllerAtItsOwnListener) {
  server::FakeSaslNode node({});
  const std::string address = "127.0.0.1:" + std::to_string(node.port());
  EXPECT_EQ(health_of("node.id=1\nprocess.roles=controller\ncontroller.listener.names=CONTROLLER\n"
                      "controller.quorum.voters=1@" +
                      address + "\nlisteners=CONTROLLER://" + address),
            0);
  EXPECT_EQ(node.connections(), 1);
}

}  // namespace
}  // namespace cli
