// The lookup of a listener's properties, and what a running broker may change about its listeners.
#include "cluster/config/listener_properties.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cluster/config/validation/broker_config_changes.h"
#include "cluster/config/validation/dynamic_listeners.h"
#include "cluster/config/validation/unsupported_values.h"

namespace cluster::config {
namespace {

using metadata::ConfigMap;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

constexpr const char* kListeners = "INSIDE://:1,SPARE://:2,CONTROLLER://:3";
constexpr const char* kProtocols = "INSIDE:PLAINTEXT,SPARE:SASL_SSL,CONTROLLER:PLAINTEXT";

BrokerConfig node_with(Properties properties = {}) {
  properties.insert({{"process.roles", "broker,controller"},
                     {"node.id", "1"},
                     {"controller.quorum.voters", "1@localhost:3"},
                     {"controller.listener.names", "CONTROLLER"},
                     {"listeners", kListeners},
                     {"advertised.listeners", "INSIDE://localhost:1"},
                     {"inter.broker.listener.name", "INSIDE"},
                     {"listener.security.protocol.map", kProtocols}});
  std::vector<std::string> warnings;
  return *BrokerConfig::load(std::move(properties), warnings);
}

std::string refusal_of_change(const ConfigMap& after, const ConfigMap& before = {}) {
  const BrokerConfig file = node_with();
  const auto status = validate_broker_configs(after, true, {file, before, {}});
  if (status.ok()) return {};
  EXPECT_EQ(status.error().code, wire::ErrorCode::kInvalidRequest);
  return status.error().detail;
}

TEST(ListenerProperties, TakesTheMostSpecificNameAndThenTheStrongestLayer) {
  const BrokerConfig file = node_with({{"connections.max.reauth.ms", "1"},
                                       {"listener.name.spare.connections.max.reauth.ms", "2"},
                                       {"listener.name.spare.plain.connections.max.reauth.ms", "3"},
                                       {"listener.name.spare.max.connections", "4"}});
  const ConfigMap broker = {{"listener.name.spare.gssapi.connections.max.reauth.ms", " 5 "}};
  const ConfigMap all = {{"max.connections", "6"}};
  const ListenerProperties spare({file, broker, all}, "SPARE");
  const ListenerProperties inside({file, broker, all}, "INSIDE");
  EXPECT_EQ(inside.get("connections.max.reauth.ms"), "1");
  EXPECT_EQ(spare.of_mechanism("OAUTHBEARER").get("connections.max.reauth.ms"), "2");
  EXPECT_EQ(spare.of_mechanism("PLAIN").get("connections.max.reauth.ms"), "3");
  EXPECT_EQ(spare.get("max.connections"), "4");
  EXPECT_EQ(spare.of_mechanism("GSSAPI").get("connections.max.reauth.ms"), "5");
  EXPECT_EQ(inside.get("max.connections"), "6");
  EXPECT_EQ(inside.find_own("max.connections"), std::nullopt);
  EXPECT_EQ(inside.get("ssl.client.auth"), "none");
}

TEST(ListenerProperties, RecordsEveryNameThatItTries) {
  const BrokerConfig file = node_with();
  const ConfigMap none;
  PropertyNames read;
  ListenerProperties({file, none, none}, "SPARE", &read)
      .of_mechanism("PLAIN")
      .find("sasl.jaas.config");
  EXPECT_THAT(read, ElementsAre("listener.name.spare.plain.sasl.jaas.config",
                                "listener.name.spare.sasl.jaas.config", "sasl.jaas.config"));
}

TEST(ListenerProperties, TakesNoAddressOfAnIdentityProviderFromAClient) {
  constexpr const char* kUrl = "sasl.oauthbearer.jwks.endpoint.url";
  const BrokerConfig file = node_with();
  const ConfigMap none;
  const ConfigMap broker = {{std::string("listener.name.spare.oauthbearer.") + kUrl, "file:///a"}};
  const auto oauth = ListenerProperties({file, broker, none}, "SPARE").of_mechanism("OAUTHBEARER");
  EXPECT_EQ(oauth.find(kUrl), std::nullopt);
  EXPECT_TRUE(oauth.is_set(kUrl));
  EXPECT_THAT(refusal_of_change(broker), HasSubstr("Cannot update these configs dynamically"));
}

TEST(DynamicConfigs, WhatABrokerWouldHaveRefusedIsIgnored) {
  const BrokerConfig file = node_with({{"max.connections", "7"}});
  const ConfigMap none;
  const ConfigMap broker = {{"max.connections", "many"}, {"num.partitions", "5"}};
  EXPECT_EQ(broker_value("max.connections", {file, broker, none}), "7");
  EXPECT_EQ(broker_value("num.partitions", {file, broker, none}), "1");
  for (const auto& [name, value] : broker)
    EXPECT_TRUE(is_ignored_when_dynamic(name, value)) << name;
  EXPECT_TRUE(is_ignored_when_dynamic("num.io.threads", "8"));
  EXPECT_FALSE(is_ignored_when_dynamic("max.connections", "8"));
  EXPECT_FALSE(is_ignored_when_dynamic("leader.replication.throttled.rate", "8"));
}

TEST(DynamicConfigs, NoRestrictionIsStoredThatNothingEnforces) {
  const ConfigMap builder = {{"principal.builder.class", "com.example.Builder"}};
  EXPECT_THAT(refusal_of_change(builder), HasSubstr("runs no Java classes"));
  EXPECT_NE(refusal_of_change({{"listener.name.spare.ssl.engine.factory.class", "a.B"}}), "");
  EXPECT_NE(refusal_of_change({{"allow.everyone.if.no.acl.found", "false"}}), "");
  EXPECT_NE(refusal_of_change({{"super.users", "User:nobody"}}), "");
  ConfigMap with_another = builder;
  with_another["log.retention.ms"] = "1000";
  EXPECT_EQ(refusal_of_change(with_another, builder), "");
}

TEST(DynamicListeners, AreAddedAndRemovedUnlessTheyAreAdvertised) {
  const ConfigMap changed = {
      {"listeners", "INSIDE://:1,NEW://:4,CONTROLLER://:3"},
      {"listener.security.protocol.map", std::string(kProtocols) + ",NEW:SSL"}};
  EXPECT_EQ(refusal_of_change(changed), "");
  EXPECT_EQ(refusal_of_change({}, changed), "");
  const BrokerConfig file = node_with();
  const std::vector<Endpoint> listeners = listeners_in_force({file, changed, {}});
  ASSERT_EQ(listeners.size(), 3U);
  EXPECT_EQ(listeners[1], (Endpoint{"NEW", "", 4, SecurityProtocol::kSsl}));
  EXPECT_THAT(refusal_of_change({{"listeners", "SPARE://:2,CONTROLLER://:3"}}),
              HasSubstr("Listener INSIDE is advertised"));
  EXPECT_THAT(refusal_of_change({{"listeners", "INSIDE://:1"}}), HasSubstr("CONTROLLER"));
  EXPECT_THAT(refusal_of_change({{"listeners", std::string(kListeners) + ",NEW://:4"}}),
              HasSubstr("No security protocol defined for listener NEW"));
}

TEST(DynamicListeners, KeepTheirProtocolsAndAddresses) {
  const ConfigMap to_tls = {
      {"listener.security.protocol.map", "INSIDE:SSL,SPARE:SASL_SSL,CONTROLLER:PLAINTEXT"}};
  EXPECT_THAT(refusal_of_change(to_tls),
              HasSubstr("Security protocol cannot be updated for existing listener INSIDE"));
  EXPECT_THAT(refusal_of_change({{"listener.security.protocol.map",
                                  "INSIDE:PLAINTEXT,SPARE:SASL_SSL,CONTROLLER:SSL"}}),
              HasSubstr("existing listener CONTROLLER"));
  EXPECT_THAT(refusal_of_change({{"listeners", "INSIDE://127.0.0.1:1,CONTROLLER://:3"}}),
              HasSubstr("The address cannot be updated for existing listener INSIDE"));
  const BrokerConfig file = node_with();
  EXPECT_EQ(listeners_in_force({file, to_tls, {}}), file.listeners());
}

}  // namespace
}  // namespace cluster::config
