// What a node makes of the security properties that it is given: whom it admits, or why it does not start.
#include "cmd/broker/server/listeners/security_reader.h"

#include <filesystem>
#include <fstream>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cluster/config/validation/unread_properties.h"
#include "cmd/platform/tls/new_authority.h"
#include "tests/unit/cmd/temporary_folder.h"
#include "tests/unit/source_folder.h"

namespace server {
namespace {

using cluster::config::Properties;
using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;

const std::string kOwn = "listener.name.client.";
const std::string kOwnOauth = kOwn + "oauthbearer.";
const std::string kOauthClasses = "org.apache.kafka.common.security.oauthbearer.";
const std::string kOauthModule = kOauthClasses + "OAuthBearerLoginModule required";
const std::string kPlainModule = "org.apache.kafka.common.security.plain.PlainLoginModule required";
const std::string kKeysUrl = "sasl.oauthbearer.jwks.endpoint.url";
const std::string kIssuer = "sasl.oauthbearer.expected.issuer";
const std::string kHandler = "sasl.server.callback.handler.class";

Properties operator+(Properties base, const Properties& more) {
  for (const auto& [name, value] : more) base.insert_or_assign(name, value);
  return base;
}

std::string test_store(const char* name) {
  return source_folder() + "/tests/unit/cmd/platform/tls/stores/" + name;
}

class SecurityReading : public ::testing::Test {
 protected:
  std::string write(const std::string& name, const std::string& text) const {
    std::ofstream(folder_ / name) << text;
    return folder_ / name;
  }
  // The public key of RFC 7515, A.3.
  std::string keys_url() const {
    return "file://" + write("keys.json", R"({"keys": [{"kty": "EC", "crv": "P-256",
        "x": "f83OJ3D2xF1Bg8vub9tLe1gHMzV76e8Tus9uPHvRVEU",
        "y": "x_FEzRu9m36HLN_tue659LNpXW6pCyStikYjKIWI5a0"}]})");
  }

  static Properties node(const std::string& protocol) {
    return {{"process.roles", "broker,controller"},
            {"node.id", "1"},
            {"controller.quorum.voters", "1@localhost:3"},
            {"controller.listener.names", "CONTROLLER"},
            {"listeners", "PLAINTEXT://:1,CLIENT://:2,CONTROLLER://:3"},
            {"listener.security.protocol.map",
             "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SSL:SSL,ELSEWHERE:SSL,CLIENT:" + protocol}};
  }
  static Properties mere_broker() {
    return {
        {"process.roles", "broker"}, {"node.id", "2"}, {"listeners", "PLAINTEXT://:1,CLIENT://:2"}};
  }
  static Properties oauth() {
    return node("SASL_PLAINTEXT") +
           Properties{{"sasl.enabled.mechanisms", "OAUTHBEARER"},
                      {kOwnOauth + "sasl.jaas.config", kOauthModule + ";"}};
  }
  static Properties tls() {
    return node("SSL") + Properties{{"ssl.keystore.location", test_store("quick.p12")},
                                    {"ssl.keystore.password", "secret3"},
                                    {"ssl.truststore.location", test_store("ca.pem")}};
  }

  // Why the node does not start; empty if it does.
  std::string start(const Properties& base, const Properties& more = {}) {
    std::vector<std::string> warnings;
    auto config = cluster::config::BrokerConfig::load(base + more, warnings);
    if (!config.ok()) return config.error().detail;
    reader_.reset();
    config_.emplace(*std::move(config));
    auto opened = reader_.emplace(*config_).open();
    if (!opened.ok()) return opened.error().detail;
    snapshot_ = *std::move(opened);
    return {};
  }
  std::string refusal(const Properties& configs) {
    const auto checked = reader_->check({}, {configs, {}});
    return checked.ok() ? "" : checked.error().detail;
  }
  void update(const Properties& configs, SecurityReader::Stage stage) {
    snapshot_ = reader_->update({configs, {}}, stage).value();
  }
  const SecuredListener& client() const { return *snapshot_.find("CLIENT"); }
  const security::TokenRules& tokens() const {
    return client().security->sasl->find("OAUTHBEARER")->tokens;
  }

  const TemporaryFolder temporary_;
  const std::filesystem::path folder_ = temporary_.path;
  std::optional<cluster::config::BrokerConfig> config_;
  std::optional<SecurityReader> reader_;
  SecuritySnapshot snapshot_;
};

TEST_F(SecurityReading, ReadsTheRulesOfTokensInEveryForm) {
  for (const std::string& prefix : {std::string(), kOwn, kOwnOauth}) {
    ASSERT_EQ(start(oauth(), {{prefix + kKeysUrl, keys_url()},
                              {prefix + "sasl.oauthbearer.expected.audience", "kafka"},
                              {prefix + "sasl.oauthbearer.expected.issuer", "shop"},
                              {prefix + "sasl.oauthbearer.sub.claim.name", "name"},
                              {prefix + "sasl.oauthbearer.clock.skew.seconds", "2"}}),
              "");
    EXPECT_NE(tokens().keys, nullptr) << prefix;
    EXPECT_EQ(tokens().audiences, std::vector<std::string>{"kafka"}) << prefix;
    EXPECT_EQ(tokens().issuer, "shop") << prefix;
    EXPECT_EQ(tokens().user_claim, "name") << prefix;
    EXPECT_EQ(tokens().clock_skew_ms, 2000) << prefix;
  }
}

TEST_F(SecurityReading, ReadsARenewedKeyFromAFileOfItsOwn) {
  const auto issue = [this](const std::string& host) {
    const tls::NewAuthority made = tls::make_authority(host).value();
    return Properties{{"ssl.keystore.location", write("node.pem", made.broker_chain)},
                      {"odradek.ssl.key.location", write("node.key", made.broker_key)}};
  };
  ASSERT_EQ(start(node("SSL"), issue("old")), "");
  const auto before = client().security;
  issue("renewed.example.com");
  update({}, SecurityReader::Stage::kServing);
  EXPECT_NE(client().security, before);
  // A store with a key of its own does not need it.
  EXPECT_EQ(start(tls(), {{"odradek.ssl.key.location", "missing"}}), "");
}

TEST_F(SecurityReading, AdmitsAnyAudienceOnlyIfTold) {
  ASSERT_EQ(start(oauth(), {{kKeysUrl, keys_url()}, {kIssuer, "shop"}}), "");
  EXPECT_FALSE(tokens().admits_any_audience);
  const std::string allow = kOwnOauth + "sasl.oauthbearer.allow.unverified.audience";
  ASSERT_EQ(start(oauth(), {{kKeysUrl, keys_url()}, {kIssuer, "shop"}, {allow, "TRUE"}}), "");
  EXPECT_TRUE(tokens().admits_any_audience);
}

TEST_F(SecurityReading, AFileOfKeysNeedsAnIssuer) {
  const Properties keys = oauth() + Properties{{kKeysUrl, keys_url()}};
  EXPECT_THAT(start(keys), HasSubstr("set " + kIssuer));
  EXPECT_THAT(start(keys, {{kIssuer, ""}}), HasSubstr("set " + kIssuer));
  for (const auto& setting : Properties{{"sasl.oauthbearer.allow.unverified.issuer", "true"},
                                        {"odradek.as.version", "3.9"}}) {
    ASSERT_EQ(start(keys, {setting}), "");
    EXPECT_TRUE(tokens().admits_any_issuer);
  }
}

TEST_F(SecurityReading, DemandsNoCertificatesWithoutATrustStore) {
  Properties demanding = tls() + Properties{{"ssl.client.auth", "required"}};
  EXPECT_EQ(start(demanding), "");
  demanding.erase("ssl.truststore.location");
  EXPECT_THAT(start(demanding), HasSubstr("set ssl.truststore.location"));
  EXPECT_EQ(start(demanding, {{"odradek.as.version", "3.9"}}), "");
}

TEST_F(SecurityReading, AdmitsUnsignedTokensWhereThatIsMeant) {
  ASSERT_EQ(start(oauth()), "");
  EXPECT_EQ(tokens().keys, nullptr);
  ASSERT_EQ(
      start(oauth(),
            {{kKeysUrl, keys_url()},
             {kOwnOauth + kHandler,
              kOauthClasses + "internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler"}}),
      "");
  EXPECT_EQ(tokens().keys, nullptr);
}

TEST_F(SecurityReading, NeverFallsBackToUnsignedTokens) {
  const Properties signs = {
      {kOwnOauth + kHandler, kOauthClasses + "OAuthBearerValidatorCallbackHandler"},
      {kHandler, kOauthClasses + "OAuthBearerValidatorCallbackHandler"},
      {kOwn + kHandler, "com.example.OAuthBearerValidatorCallbackHandler"},
      {kOwnOauth + "sasl.login.callback.handler.class", "com.example.Login"},
      {"sasl.oauthbearer.jwt.validator.class", "com.example.TokenCheck"},
      {"sasl.oauthbearer.expected.audience", "kafka"},
      {kOwn + "sasl.oauthbearer.expected.issuer", "shop"},
      {"sasl.oauthbearer.token.endpoint.url", "file:///token"},
      {kOwnOauth + "sasl.jaas.config", kOauthModule + " oauth.jwks.endpoint.uri=\"file:///a\";"},
      {"listener.name.clients.oauthbearer." + kKeysUrl, keys_url()},
      {"listener.name.CLIENT.oauthbearer." + kKeysUrl, keys_url()},
      {kOwn + "oauth." + kKeysUrl, keys_url()},
      {"oauthbearer." + kKeysUrl, keys_url()},
      {kKeysUrl, ""},
      {"sasl.oauthbearer.jwks.endpoint.uri", keys_url()}};
  for (const auto& sign : signs) EXPECT_NE(start(oauth(), {sign}), "") << sign.first;
  EXPECT_THAT(start(node("SASL_PLAINTEXT"), {{"sasl.enabled.mechanisms", "OAUTHBEARER"}}),
              HasSubstr(kOwnOauth + kKeysUrl));
  const std::string shared = write("jaas.conf", "KafkaServer { " + kOauthModule + "; };");
  EXPECT_NE(start(node("SASL_PLAINTEXT"), {{"sasl.enabled.mechanisms", "OAUTHBEARER"},
                                           {"odradek.jaas.file", shared},
                                           {"listener.name.elsewhere." + kKeysUrl, keys_url()}}),
            "");
}

TEST_F(SecurityReading, OffersOauthOnlyOnTheListenersThatAreSetUpForIt) {
  const std::string plain = "KafkaServer { " + kPlainModule + " user_node=secret; };";
  const Properties both =
      node("SASL_PLAINTEXT") +
      Properties{{"listener.security.protocol.map",
                  "PLAINTEXT:PLAINTEXT,CONTROLLER:SASL_PLAINTEXT,CLIENT:SASL_PLAINTEXT"},
                 {"sasl.enabled.mechanisms", "OAUTHBEARER,PLAIN"},
                 {"sasl.oauthbearer.allow.unverified.issuer", "true"},
                 {"odradek.jaas.file", write("plain.conf", plain)}};
  const std::string module = kOauthModule + " unsecuredLoginStringClaim_sub=node;";
  const Properties setups = {
      {kOwnOauth + "sasl.jaas.config", module},
      {kOwnOauth + kKeysUrl, keys_url()},
      {"odradek.jaas.file", write("both.conf", plain + "client.KafkaServer { " + module + " };")}};
  for (const auto& setup : setups) {
    ASSERT_EQ(start(both, {setup}), "") << setup.first;
    EXPECT_NE(client().security->sasl->find("OAUTHBEARER"), nullptr);
    const auto controller = snapshot_.find("CONTROLLER")->security->sasl;
    EXPECT_EQ(controller->find("OAUTHBEARER"), nullptr);
    EXPECT_NE(controller->find("PLAIN"), nullptr);
    // The listener asks for it by name, or would have no mechanism.
    EXPECT_THAT(
        start(both,
              {setup, {"listener.name.controller.sasl.enabled.mechanisms", "PLAIN,OAUTHBEARER"}}),
        HasSubstr("listener CONTROLLER, OAUTHBEARER"));
    EXPECT_THAT(start(both, {setup, {"sasl.enabled.mechanisms", "OAUTHBEARER"}}),
                HasSubstr("listener CONTROLLER, OAUTHBEARER"));
  }
  EXPECT_THAT(start(both), HasSubstr("no keys"));
}

TEST_F(SecurityReading, StopsForAJavaClassThatWouldDecideAboutAccess) {
  for (const std::string& name :
       {kOwn + "principal.builder.class",
        std::string("listener.name.plaintext.principal.builder.class"),
        kOwn + "ssl.engine.factory.class", std::string("ssl.engine.factory.class"),
        std::string("ssl.trustmanager.algorithm")}) {
    EXPECT_THAT(start(tls(), {{name, "com.example.Own"}}), HasSubstr("com.example.Own")) << name;
  }
  EXPECT_THAT(start(oauth(), {{kKeysUrl, keys_url()},
                              {kOwnOauth + "sasl.oauthbearer.jwt.validator.class", "a.Check"}}),
              HasSubstr("a.Check"));
  // The mechanism is not enabled.
  EXPECT_EQ(start(oauth(), {{kOwn + "plain." + kHandler, "com.example.Ldap"}}), "");
}

TEST_F(SecurityReading, StopsForARestrictionUnderANameThatNothingReads) {
  for (const char* name :
       {"listener.name.external.ssl.client.auth", "ssl.client.auht",
        "listener.name.CLIENT.ssl.client.auth", "listener.name.ssl.ssl.client.auth",
        "listener.name.client.plain.ssl.client.auth", "ssl_client_auth",
        "listener.client.ssl.client.auth"}) {
    EXPECT_THAT(start(tls(), {{name, "required"}}),
                AllOf(HasSubstr(name), HasSubstr("Set " + kOwn + "ssl.client.auth")));
    EXPECT_EQ(start(tls(), {{name, "required"}, {"ssl.client.auth", "required"}}), "") << name;
    EXPECT_EQ(start(tls(), {{name, "none"}}), "") << name;
  }
  EXPECT_NE(start(tls(), {{"authorizer.classname", "kafka.security.authorizer.AclAuthorizer"}}),
            "");
  EXPECT_NE(start(tls(), {{"allow.everyone.if.no.acl.found", "false"}}), "");
}

TEST_F(SecurityReading, StartsWithPropertiesForOtherNodesAndPlugIns) {
  EXPECT_EQ(start(tls(), {{"listener.name.elsewhere.ssl.client.auth", "required"},
                          {"acme.reporter.ssl.truststore.location", "/elsewhere"},
                          {"super.users", "User:admin"}}),
            "");
}

TEST_F(SecurityReading, NamesWhatNoListenerReadsInOneLine) {
  ASSERT_EQ(start(node("PLAINTEXT"), {{"ssl.client.auth", "required"},
                                      {"listener.name.gone.max.connections", "5"},
                                      {kOwn + "max.connections", "5"},
                                      {"super.users", "User:admin"}}),
            "");
  const Properties none;
  const auto lines = cluster::config::check_unread(
      config_->given(), {{*config_, none, none}, config_->listeners(), {kOwn + "max.connections"}});
  EXPECT_THAT(*lines, ::testing::ElementsAre(
                          "Set without an effect on this node: listener.name.gone.max.connections, "
                          "ssl.client.auth, super.users"));
}

TEST_F(SecurityReading, TheBrokersMechanismHasAnEffectIfAnyListenerHasSasl) {
  const Properties mechanism = {{"sasl.mechanism.inter.broker.protocol", "SCRAM-SHA-256"}};
  const Properties none;
  for (const auto& [protocol, warnings] : {std::pair("SASL_PLAINTEXT", 0U), {"PLAINTEXT", 1U}}) {
    ASSERT_EQ(start(node(protocol) + mechanism, {{"sasl.enabled.mechanisms", "SCRAM-SHA-256"}}),
              "");
    const auto lines = cluster::config::check_unread(
        mechanism, {{*config_, none, none}, config_->listeners(), {}});
    EXPECT_EQ(lines->size(), warnings) << protocol;
  }
}

TEST_F(SecurityReading, AListenersOwnTrustStoreOverridesTheGeneralOneOfTheOtherForm) {
  Properties wide = tls() + Properties{{"ssl.truststore.certificates",
                                        *SecurityFiles().read(test_store("ca.pem"))},
                                       {"ssl.client.auth", "required"}};
  EXPECT_THAT(start(wide), HasSubstr("remove one of them"));
  wide.erase("ssl.truststore.location");
  tls::TlsSettings anna;
  anna.key_store.location = test_store("client.pem");
  anna.trust_store.location = test_store("ca.pem");
  const auto of_anna = *tls::TlsContext::for_client(
      anna, [](const std::string& path) { return SecurityFiles().read(path); });
  ASSERT_EQ(start(wide), "");
  EXPECT_TRUE(tls::try_handshake(of_anna, client().security->tls).ok());
  const std::string other = write("other.pem", tls::make_authority("other")->authority);
  ASSERT_EQ(start(wide, {{kOwn + "ssl.truststore.location", other}}), "");
  EXPECT_FALSE(tls::try_handshake(of_anna, client().security->tls).ok());
}

TEST_F(SecurityReading, TakesNoVariableForAPassword) {
  EXPECT_THAT(start(node("SASL_PLAINTEXT"),
                    {{"sasl.enabled.mechanisms", "PLAIN"},
                     {kOwn + "plain.sasl.jaas.config", kPlainModule + " user_a=\"${env:A}\";"}}),
              HasSubstr("user_a is a variable without a value"));
}

TEST_F(SecurityReading, AControllerNeedsNoLoginAtBrokers) {
  const Properties shared = node("SASL_PLAINTEXT") +
                            Properties{{"inter.broker.listener.name", "CLIENT"},
                                       {"sasl.enabled.mechanisms", "SCRAM-SHA-256"},
                                       {"sasl.mechanism.inter.broker.protocol", "SCRAM-SHA-256"}};
  EXPECT_EQ(start(shared, {{"process.roles", "controller"}, {"listeners", "CONTROLLER://:3"}}), "");
  EXPECT_THAT(
      start(shared, {{"process.roles", "broker"}, {"node.id", "2"}, {"listeners", "CLIENT://:2"}}),
      HasSubstr("login for this node"));
}

TEST_F(SecurityReading, OpensAStoreBeforeItsChangeIsAccepted) {
  ASSERT_EQ(start(tls()), "");
  EXPECT_THAT(refusal({{kOwn + "ssl.keystore.location", folder_ / "renwed.pem"}}),
              HasSubstr("renwed.pem cannot be read"));
  EXPECT_THAT(refusal({{kOwn + "ssl.keystore.location", "/dev/zero"}}), HasSubstr("too large"));
  EXPECT_NE(refusal({{kOwn + "ssl.keystore.password", "wrong"}}), "");
  EXPECT_NE(refusal({{"listener.name.clinet.ssl.client.auth", "required"}}), "");
  EXPECT_EQ(refusal({{kOwn + "ssl.keystore.location", test_store("old.p12")}}), "");
}

TEST_F(SecurityReading, KeepsTheNameInACertificateUnlessChangesAreAllowed) {
  const Properties renamed = {{kOwn + "ssl.keystore.location", test_store("client.pem")}};
  ASSERT_EQ(start(tls()), "");
  EXPECT_THAT(refusal(renamed), HasSubstr("ssl.allow.dn.changes"));
  ASSERT_EQ(start(tls(), {{"ssl.allow.dn.changes", "true"}, {"ssl.allow.san.changes", "true"}}),
            "");
  EXPECT_EQ(refusal(renamed), "");
}

TEST_F(SecurityReading, RefusesAStoreWithWhichBrokersWouldRefuseEachOther) {
  ASSERT_EQ(start(tls(), {{"inter.broker.listener.name", "CLIENT"}}), "");
  const std::string other = write("other.pem", tls::make_authority("other")->authority);
  EXPECT_THAT(refusal({{kOwn + "ssl.truststore.location", other}}), HasSubstr("refuse each other"));
}

TEST_F(SecurityReading, RefusesAStoreWithWhichABrokerWouldLoseItsControllers) {
  ASSERT_EQ(start(tls() + mere_broker(), {{"listener.security.protocol.map",
                                           "PLAINTEXT:PLAINTEXT,CLIENT:SSL,CONTROLLER:SSL"}}),
            "");
  const std::string other = write("other.pem", tls::make_authority("other")->authority);
  EXPECT_THAT(refusal({{"listener.name.controller.ssl.truststore.location", other}}),
              HasSubstr("refuse each other"));
}

TEST_F(SecurityReading, StopsABrokerThatOtherBrokersWouldRefuse) {
  const Properties broker =
      tls() + mere_broker() + Properties{{"inter.broker.listener.name", "CLIENT"}};
  ASSERT_EQ(start(broker), "");
  EXPECT_TRUE(reader_->check_own_connections().ok());
  const std::string other = write("other.pem", tls::make_authority("other")->authority);
  ASSERT_EQ(start(broker, {{"ssl.truststore.location", other}}), "");
  EXPECT_FALSE(reader_->check_own_connections().ok());
  // A node that is alone connects to nobody.
  ASSERT_EQ(
      start(tls(), {{"inter.broker.listener.name", "CLIENT"}, {"ssl.truststore.location", other}}),
      "");
  EXPECT_TRUE(reader_->check_own_connections().ok());
}

TEST_F(SecurityReading, AStoredConfigNeverStopsTheStart) {
  ASSERT_EQ(start(tls() + mere_broker(), {{"inter.broker.listener.name", "CLIENT"}}), "");
  const std::string other = write("other.pem", tls::make_authority("other")->authority);
  update({{kOwn + "ssl.truststore.location", other}}, SecurityReader::Stage::kStarting);
  EXPECT_TRUE(reader_->check_own_connections().ok());
}

TEST_F(SecurityReading, AControllerListenerKeepsItsLoginsWhenAStoreIsLost) {
  const std::string own = "listener.name.controller.";
  for (const char* store : {"ssl.keystore.location", "ssl.truststore.location"}) {
    ASSERT_EQ(start(tls(), {{"listener.security.protocol.map",
                             "PLAINTEXT:PLAINTEXT,CLIENT:SSL,CONTROLLER:SASL_SSL"},
                            {"sasl.enabled.mechanisms", "SCRAM-SHA-256"}}),
              "");
    update({{own + store, folder_ / "gone"}, {own + "sasl.enabled.mechanisms", "SCRAM-SHA-512"}},
           SecurityReader::Stage::kStarting);
    const SecuredListener& listener = *snapshot_.find("CONTROLLER");
    ASSERT_FALSE(listener.is_closed) << store;
    EXPECT_EQ(listener.security->sasl->find("SCRAM-SHA-256"), nullptr) << store;
  }
}

TEST_F(SecurityReading, LetsBrokenConfigsBeDeletedOneByOne) {
  ASSERT_EQ(start(tls()), "");
  const Properties one = {{kOwn + "ssl.truststore.location", folder_ / "gone"}};
  const Properties both = one + Properties{{kOwn + "ssl.keystore.location", folder_ / "gone"}};
  update(both, SecurityReader::Stage::kStarting);
  EXPECT_TRUE(reader_->check({both, {}}, {one, {}}).ok());
  EXPECT_FALSE(reader_->check({one, {}}, {both, {}}).ok());
}

TEST_F(SecurityReading, AsksConfigProvidersForDynamicValuesAndShowsThemToNobody) {
  const std::string secrets = write("secrets", "store=secret3\nother=top-secret\n");
  ASSERT_EQ(start(tls(), {{"config.providers", "file"},
                          {"config.providers.file.class",
                           "org.apache.kafka.common.config.provider.FileConfigProvider"}}),
            "");
  EXPECT_EQ(refusal({{kOwn + "ssl.keystore.password", "${file:" + secrets + ":store}"}}), "");
  EXPECT_NE(refusal({{kOwn + "ssl.keystore.password", "${file:" + secrets + ":other}"}}), "");
  EXPECT_THAT(refusal({{kOwn + "ssl.keystore.location", "${file:" + secrets + ":other}"}}),
              AllOf(Not(""), Not(HasSubstr("top-secret"))));
}

TEST_F(SecurityReading, ABrokenFileLeavesAServingListenerAsItIs) {
  ASSERT_EQ(start(tls()), "");
  const auto before = client().security;
  update({{kOwn + "ssl.keystore.location", folder_ / "gone"}}, SecurityReader::Stage::kServing);
  EXPECT_EQ(client().security, before);
}

TEST_F(SecurityReading, ABrokenFileLeavesAListenerOfAStartingControllerAsItIs) {
  ASSERT_EQ(start(tls(), {{"listener.security.protocol.map",
                           "PLAINTEXT:PLAINTEXT,CLIENT:SSL,CONTROLLER:SSL"}}),
            "");
  std::filesystem::copy(test_store("ca.pem"), folder_ / "nodes.pem");
  const Properties restricted = {
      {"listener.name.controller.ssl.client.auth", "required"},
      {"listener.name.controller.ssl.truststore.location", folder_ / "nodes.pem"}};
  update(restricted, SecurityReader::Stage::kStarting);
  const auto before = snapshot_.find("CONTROLLER")->security;
  write("nodes.pem", "");
  update(restricted, SecurityReader::Stage::kStarting);
  EXPECT_EQ(snapshot_.find("CONTROLLER")->security, before);
}

TEST_F(SecurityReading, AfterARestartALostKeyStoreDropsNoOtherConfigOfConnectionsToBrokers) {
  ASSERT_EQ(start(tls(), {{"inter.broker.listener.name", "CLIENT"}}), "");
  const auto of_properties = *snapshot_.peers.at(cluster::PeerRole::kBroker);
  update({{kOwn + "ssl.keystore.location", folder_ / "gone"},
          {kOwn + "ssl.truststore.location", test_store("ca.pem")}},
         SecurityReader::Stage::kStarting);
  EXPECT_NE(*snapshot_.peers.at(cluster::PeerRole::kBroker), of_properties);
}

TEST_F(SecurityReading, AfterARestartALostTrustStoreDropsNoLoginAtControllers) {
  const std::string own = "listener.name.controller.";
  ASSERT_EQ(start(tls(), {{"listener.security.protocol.map",
                           "PLAINTEXT:PLAINTEXT,CLIENT:SSL,CONTROLLER:SASL_SSL"},
                          {"sasl.enabled.mechanisms", "PLAIN"},
                          {"sasl.mechanism.controller.protocol", "PLAIN"},
                          {own + "plain.sasl.jaas.config",
                           kPlainModule + R"( username="old" password="p" user_old="p";)"}}),
            "");
  const auto of_properties = *snapshot_.peers.at(cluster::PeerRole::kController);
  update({{own + "ssl.truststore.location", folder_ / "gone"},
          {own + "plain.sasl.jaas.config",
           kPlainModule + R"( username="new" password="p" user_new="p";)"}},
         SecurityReader::Stage::kStarting);
  EXPECT_NE(*snapshot_.peers.at(cluster::PeerRole::kController), of_properties);
}

TEST_F(SecurityReading, AfterARestartAListenerStaysClosedUntilItsRestrictionsWork) {
  ASSERT_EQ(start(tls()), "");
  const Properties restricted = {{kOwn + "ssl.client.auth", "required"},
                                 {kOwn + "ssl.truststore.location", folder_ / "clients.pem"}};
  update(restricted, SecurityReader::Stage::kStarting);
  EXPECT_TRUE(client().is_closed);
  EXPECT_FALSE(snapshot_.find("PLAINTEXT")->is_closed);
  EXPECT_FALSE(reader_->update({restricted, {}}, SecurityReader::Stage::kServing).has_value());
  std::filesystem::copy(test_store("ca.pem"), folder_ / "clients.pem");
  update(restricted, SecurityReader::Stage::kServing);
  EXPECT_FALSE(client().is_closed);
}

TEST_F(SecurityReading, AfterARestartALostKeyStoreDropsNoOtherConfig) {
  ASSERT_EQ(start(tls() + node("SASL_SSL"), {{"sasl.enabled.mechanisms", "SCRAM-SHA-256"}}), "");
  update({{kOwn + "ssl.keystore.location", folder_ / "gone"},
          {kOwn + "sasl.enabled.mechanisms", "SCRAM-SHA-512"}},
         SecurityReader::Stage::kStarting);
  ASSERT_FALSE(client().is_closed);
  EXPECT_EQ(client().security->sasl->find("SCRAM-SHA-256"), nullptr);
}

}  // namespace
}  // namespace server
