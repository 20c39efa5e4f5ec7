#include "cmd/shims/rpk/rpk_connection.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace cli::shims {
namespace {

using testing::HasSubstr;
using testing::IsEmpty;
using testing::Pair;
using testing::UnorderedElementsAre;

constexpr const char* kProfiles = R"(
current_profile: here
profiles:
  - name: here
    kafka_api:
      brokers: [a:1, b:2]
      tls: {ca_file: /ca.pem}
      sasl: {user: anna, password: file, mechanism: SCRAM-SHA-512}
  - name: there
    kafka_api: {brokers: [c:3]}
)";

wire::Result<RpkConnection> connect_with(const std::vector<std::string>& words,
                                         const cluster::config::Environment& environment = {},
                                         const std::string& file = {}) {
  const auto options = ToolOptions::parse(rpk_connection_rows(), words, Style::kPosix);
  EXPECT_TRUE(options.ok()) << options.error().detail;
  return find_rpk_connection(*options, environment, file);
}

TEST(RpkConnection, IsInTheClearUnlessTold) {
  const auto connection = connect_with({"topic", "list"});
  ASSERT_TRUE(connection.ok());
  EXPECT_THAT(connection->brokers, IsEmpty());
  EXPECT_THAT(connection->configs, IsEmpty());
}

TEST(RpkConnection, ReadsTheProfile) {
  const auto connection = connect_with({}, {}, kProfiles);
  ASSERT_TRUE(connection.ok()) << connection.error().detail;
  EXPECT_EQ(connection->brokers, "a:1,b:2");
  EXPECT_THAT(
      connection->configs,
      UnorderedElementsAre(Pair("security.protocol", "SASL_SSL"),
                           Pair("sasl.mechanism", "SCRAM-SHA-512"), Pair("sasl.username", "anna"),
                           Pair("sasl.password", "file"), Pair("ssl.ca.location", "/ca.pem")));
  EXPECT_EQ(connect_with({"--profile", "there"}, {}, kProfiles)->brokers, "c:3");
  EXPECT_THAT(connect_with({"--profile", "nowhere"}, {}, kProfiles).error().detail,
              HasSubstr("nowhere"));
}

TEST(RpkConnection, ReadsRedpandasOwnFile) {
  const auto connection = connect_with({}, {}, R"(
rpk:
  kafka_api:
    brokers: [a:1]
    tls: {truststore_file: /ca.pem}
)");
  ASSERT_TRUE(connection.ok());
  EXPECT_EQ(connection->brokers, "a:1");
  EXPECT_EQ(connection->configs.at("security.protocol"), "SSL");
}

TEST(RpkConnection, TakesFlagsOverPairsOverVariablesOverTheFile) {
  const cluster::config::Environment environment = {
      {"REDPANDA_SASL_USERNAME", "older"}, {"RPK_USER", "variable"}, {"RPK_PASS", "variable"}};
  EXPECT_EQ(connect_with({}, environment, kProfiles)->configs.at("sasl.username"), "variable");
  EXPECT_EQ(connect_with({"-X", "user=pair"}, environment)->configs.at("sasl.username"), "pair");
  const auto connection = connect_with(
      {"-X", "user=pair", "--user", "flag", "--tls-enabled", "-X", "admin.hosts=a:9644"},
      environment);
  ASSERT_TRUE(connection.ok()) << connection.error().detail;
  EXPECT_THAT(connection->configs, UnorderedElementsAre(Pair("security.protocol", "SASL_SSL"),
                                                        Pair("sasl.mechanism", "SCRAM-SHA-256"),
                                                        Pair("sasl.username", "flag"),
                                                        Pair("sasl.password", "variable")));
  EXPECT_THAT(connect_with({"-X", "colour=red"}).error().detail, HasSubstr("colour"));
}

TEST(RpkConnection, DoesNotFallBackToTheDefaultAddressWhenAnotherIsMeant) {
  EXPECT_EQ(connect_with({"--brokers", "a:1", "--brokers", "b:2"})->brokers, "a:1,b:2");
  EXPECT_EQ(connect_with({}, {{"RPK_PROFILE", "there"}}, kProfiles)->brokers, "c:3");
  EXPECT_EQ(connect_with({}, {}, "redpanda: {kafka_api: [{address: a, port: 1}]}")->implied_brokers,
            "a:1");
  const auto by_admin = connect_with({"-X", "admin.hosts=staging:9644"});
  EXPECT_EQ(by_admin->implied_brokers, "staging:9092");
  EXPECT_THAT(by_admin->warnings, testing::ElementsAre(HasSubstr("admin.hosts")));
  EXPECT_FALSE(connect_with({"--brokers", ""}).ok());
  EXPECT_FALSE(connect_with({"-X", "brokers="}).ok());
  EXPECT_FALSE(connect_with({}, {}, "current_profile: gone").ok());
}

TEST(RpkConnection, LeavesRoomForTheVariablesOfOdradek) {
  EXPECT_THAT(connect_with({}, {{"ODRADEK_USER", "anna"}})->configs, IsEmpty());
  EXPECT_EQ(
      connect_with({"--tls-enabled"}, {{"ODRADEK_USER", "anna"}})->configs.at("security.protocol"),
      "SASL_SSL");
  EXPECT_EQ(
      connect_with({"--user", "anna"}, {{"ODRADEK_CA", "ca.pem"}})->configs.at("security.protocol"),
      "SASL_SSL");
}

TEST(RpkConnection, TheNewUsersPasswordIsNotWhoAsks) {
  const cluster::config::Environment environment = {{"RPK_USER", "admin"}, {"RPK_PASS", "own"}};
  const auto password_of = [&](const std::vector<std::string>& words) {
    return connect_with(words, environment)->configs.at("sasl.password");
  };
  EXPECT_EQ(password_of({"user", "create", "anna", "--password", "hers"}), "own");
  EXPECT_EQ(password_of({"user", "create", "anna", "--user", "root", "--password", "its"}), "its");
}

TEST(RpkRegistryAddress, ComesFromItsOwnSettingsOrTheBrokers) {
  const auto url = [](const std::vector<std::string>& words, const std::string& file = "") {
    const auto options = ToolOptions::parse(rpk_connection_rows(), words, Style::kPosix);
    return find_rpk_connection(*options, {}, file)->schema_registry.url;
  };
  EXPECT_EQ(url({}), "");
  EXPECT_EQ(url({"--brokers", "far:9092"}), "http://far:8081");
  EXPECT_EQ(url({"-X", "registry.hosts=a,b:1,https://c"}), "http://a:8081,http://b:1,https://c");
  EXPECT_EQ(url({}, "rpk: {schema_registry: {addresses: ['a:1'], tls: {}}}"), "https://a:1");
}

}  // namespace
}  // namespace cli::shims
