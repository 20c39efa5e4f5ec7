// How tools find their login, choose a mechanism and log in again.
#include "cmd/cli/client_session.h"

#include <cstdio>
#include <fstream>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cmd/cli/client_security.h"
#include "tests/cmd/server/fake_sasl_node.h"

namespace cli {
namespace {

using cluster::config::Properties;
using server::FakeSaslNode;
using testing::ElementsAre;
using testing::HasSubstr;

const std::vector<std::string> kAll = {"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"};

ClientSecurityPtr anna(const std::string& password = "secret") {
  return *read_client_security({{"sasl.username", "anna"}, {"sasl.password", password}}, {});
}

wire::Result<std::unique_ptr<BrokerConnection>> open(const FakeSaslNode& node,
                                                     ClientSecurityPtr security) {
  return BrokerConnection::open("127.0.0.1", node.port(), {.security = std::move(security)});
}

TEST(ClientSession, LogsInAgainOnItsConnectionAfterARequestThatOutlastsTheSession) {
  FakeSaslNode node({.session_ms = 5, .is_slow = true});
  const auto connection = open(node, anna());
  ASSERT_TRUE(connection.ok()) << connection.error().detail;
  for (int i = 0; i < 2; ++i)
    EXPECT_TRUE((*connection)->call<wire::MetadataResponse>(wire::MetadataRequest()).ok());
  EXPECT_GE(node.attempts().size(), 2U);
  EXPECT_EQ(node.connections(), 1);
}

TEST(ClientSession, FindsTheMechanismOfAUserAndKeepsIt) {
  FakeSaslNode node({.offered = kAll, .mechanism_of_anna = "SCRAM-SHA-512"});
  const auto security = anna();
  EXPECT_TRUE(open(node, security).ok());
  EXPECT_TRUE(open(node, security).ok());
  EXPECT_THAT(node.attempts(), ElementsAre("SCRAM-SHA-256", "SCRAM-SHA-512", "SCRAM-SHA-512"));
}

TEST(ClientSession, UsesPlainLast) {
  FakeSaslNode node({.offered = kAll});
  EXPECT_TRUE(open(node, anna()).ok());
  EXPECT_THAT(node.attempts(), ElementsAre("SCRAM-SHA-256", "SCRAM-SHA-512", "PLAIN"));
  EXPECT_THAT(open(node, anna("wrong")).error().detail,
              HasSubstr("(tried SCRAM-SHA-256, SCRAM-SHA-512, PLAIN)"));
}

TEST(ClientSession, SendsNoPasswordByAMechanismThatIsNotOffered) {
  FakeSaslNode scram({.offered = {"SCRAM-SHA-256"}});
  EXPECT_EQ(open(scram, anna()).error().code, wire::ErrorCode::kSaslAuthenticationFailed);
  EXPECT_THAT(scram.attempts(), ElementsAre("SCRAM-SHA-256"));
  FakeSaslNode kerberos({.offered = {"GSSAPI"}});
  EXPECT_THAT(open(kerberos, anna()).error().detail, HasSubstr("it takes GSSAPI"));
  EXPECT_THAT(kerberos.attempts(), testing::IsEmpty());
}

TEST(ClientSecurity, TakesKafkaClientOfTheJaasFileUnlessTheConfigsHaveALogin) {
  const std::string path = testing::TempDir() + "client_jaas_" + std::to_string(::getpid());
  std::ofstream(path) << "KafkaClient { org.apache.kafka.common.security.plain.PlainLoginModule "
                         "required username=\"anna\" password=\"${word}\"; };";
  const cluster::config::Environment environment = {
      {"KAFKA_OPTS", "-Dword=secret -Djava.security.auth.login.config=" + path}};
  FakeSaslNode node({});
  Properties configs = {{"security.protocol", "SASL_PLAINTEXT"}};
  EXPECT_TRUE(open(node, *read_client_security(configs, environment)).ok());
  EXPECT_EQ(*read_client_security({}, environment), nullptr);
  std::remove(path.c_str());
  EXPECT_THAT(read_client_security(configs, environment).error().detail, HasSubstr(path));
  configs.insert({{"sasl.username", "anna"}, {"sasl.password", "secret"}});
  EXPECT_TRUE(read_client_security(configs, environment).ok());
}

TEST(ClientSecurity, TakesTheOauthNamesOfLibrdkafka) {
  Properties configs = {{"sasl.mechanisms", "OAUTHBEARER"}, {"sasl.oauthbearer.method", "oidc"}};
  EXPECT_THAT(read_client_security(configs, {}).error().detail, HasSubstr("token.endpoint.url"));
  configs.insert({{"sasl.oauthbearer.token.endpoint.url", "http://login.example/token"},
                  {"sasl.oauthbearer.client.id", "anna"},
                  {"sasl.oauthbearer.client.secret", "secret"}});
  EXPECT_EQ((*read_client_security(configs, {}))->login->mechanism(), "OAUTHBEARER");

  const auto unsigned_token = read_client_security(
      {{"sasl.mechanisms", "OAUTHBEARER"},
       {"sasl.oauthbearer.config", "principal=anna scope=a,b extension_trace=7"}},
      {});
  EXPECT_THAT((*(*unsigned_token)->login->begin("broker"))->first_message(),
              testing::EndsWith(".\1trace=7\1\1"));
}

}  // namespace
}  // namespace cli
