#include "cmd/cli/own_broker.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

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

}  // namespace
}  // namespace cli
