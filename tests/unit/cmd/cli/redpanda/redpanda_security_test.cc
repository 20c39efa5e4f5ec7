#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cmd/cli/redpanda/redpanda_start.h"

namespace cli {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Key;
using testing::Not;

using cluster::config::Environment;
using cluster::config::Properties;

constexpr const char* kAuthorizer = "org.apache.kafka.metadata.authorizer.StandardAuthorizer";

constexpr const char* kTwoListeners = R"(
redpanda:
  kafka_api:
    - {address: 0.0.0.0, port: 9092, name: internal}
    - {address: 0.0.0.0, port: 9094, name: external, authentication_method: sasl}
  kafka_api_tls:
    - name: external
      enabled: true
      cert_file: /certs/node.crt
      key_file: /certs/node.key
      truststore_file: /certs/ca.crt
      require_client_auth: true
    - {name: internal, enabled: false}
)";

RedpandaFiles files_of(const std::string& node, const std::string& bootstrap = {}) {
  return {node, bootstrap, [](const std::string& path) { return "in " + path; }};
}

Properties security_properties_of(const std::vector<std::string>& words,
                                  const RedpandaFiles& files = {},
                                  const Environment& environment = {}) {
  auto plan = plan_redpanda_start(words, files, environment);
  EXPECT_TRUE(plan.ok()) << plan.error().detail;
  return plan.ok() ? plan->properties : Properties();
}

std::string security_refusal_of(const std::vector<std::string>& words,
                                const RedpandaFiles& files = {},
                                const Environment& environment = {}) {
  const auto plan = plan_redpanda_start(words, files, environment);
  return plan.ok() ? "" : plan.error().detail;
}

TEST(RedpandaSecurity, FlagsTurnLoginsAndRightsOn) {
  const Properties properties = security_properties_of(
      {"--kafka-addr", "internal://0.0.0.0:9092,external://0.0.0.0:19092", "--set",
       "redpanda.enable_sasl=true", "--set", "redpanda.superusers=[\"admin\",'ops']"},
      {}, {{"RP_BOOTSTRAP_USER", "admin:s3,cret:SCRAM-SHA-512"}});
  EXPECT_EQ(properties.at("listener.security.protocol.map"),
            "INTERNAL:SASL_PLAINTEXT,EXTERNAL:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT");
  EXPECT_EQ(properties.at("sasl.enabled.mechanisms"), "SCRAM-SHA-256,SCRAM-SHA-512");
  EXPECT_EQ(properties.at("odradek.scram.users"),
            "SCRAM-SHA-512=[name=\"admin\",password=\"s3,cret\"]");
  EXPECT_EQ(properties.at("authorizer.class.name"), kAuthorizer);
  EXPECT_EQ(properties.at("super.users"), "User:admin;User:ops");
}

TEST(RedpandaSecurity, ListenersHaveTheirOwnMethodsAndCertificates) {
  const Properties properties = security_properties_of({}, files_of(kTwoListeners));
  EXPECT_EQ(properties.at("listener.security.protocol.map"),
            "INTERNAL:PLAINTEXT,EXTERNAL:SASL_SSL,CONTROLLER:PLAINTEXT");
  EXPECT_EQ(properties.at("listener.name.external.odradek.ssl.key.location"), "/certs/node.key");
  EXPECT_EQ(properties.at("listener.name.external.ssl.keystore.location"), "/certs/node.crt");
  EXPECT_EQ(properties.at("listener.name.external.ssl.truststore.location"), "/certs/ca.crt");
  EXPECT_EQ(properties.at("listener.name.external.ssl.client.auth"), "required");
  // A login at one listener gives nobody ACLs.
  EXPECT_THAT(properties, Not(Contains(Key("authorizer.class.name"))));
}

TEST(RedpandaSecurity, AListenerMayBeOpenWhereTheClusterHasLogins) {
  const Properties properties = security_properties_of(
      {"--kafka-addr", "inside://0.0.0.0:9092|none,outside://0.0.0.0:9093"},
      files_of("", "enable_sasl: true\nkafka_enable_authorization: false\nsuperusers: [admin]"));
  EXPECT_EQ(properties.at("listeners"), "INSIDE://0.0.0.0:9092,OUTSIDE://0.0.0.0:9093");
  EXPECT_EQ(properties.at("listener.security.protocol.map"),
            "INSIDE:PLAINTEXT,OUTSIDE:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT");
  EXPECT_THAT(properties, Not(Contains(Key("authorizer.class.name"))));
}

TEST(RedpandaSecurity, TheUsualListenerIsSecuredToo) {
  const Properties properties = security_properties_of({}, files_of("", "enable_sasl: true"));
  EXPECT_EQ(properties.at("listeners"), "PLAINTEXT://0.0.0.0:9092");
  EXPECT_EQ(properties.at("listener.security.protocol.map"),
            "PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT");
}

TEST(RedpandaSecurity, SaysWhichMechanismsAreNotOffered) {
  const auto plan = plan_redpanda_start({"--set", "redpanda.sasl_mechanisms=[SCRAM,PLAIN]"},
                                        files_of(kTwoListeners), {});
  ASSERT_TRUE(plan.ok()) << plan.error().detail;
  EXPECT_THAT(plan->notes, ElementsAre(HasSubstr("PLAIN is not offered")));
  EXPECT_THAT(
      security_refusal_of({"--set", "redpanda.sasl_mechanisms=[GSSAPI]"}, files_of(kTwoListeners)),
      HasSubstr("log in by SCRAM"));
}

TEST(RedpandaSecurity, RefusesWhatWouldLeaveAListenerOpen) {
  const auto with_tls = [](const std::string& tls) {
    return files_of("redpanda:\n  kafka_api: [{port: 9092, name: a}]\n  kafka_api_tls: [" + tls +
                    "]");
  };
  EXPECT_THAT(security_refusal_of({}, with_tls("{name: a, enabled: true, cert_file: c}")),
              HasSubstr("has no key_file"));
  EXPECT_THAT(
      security_refusal_of({}, with_tls("{name: a, enabled: true, cert_file: c, key_file: k, "
                                       "require_client_auth: true}")),
      HasSubstr("has no truststore_file"));
  EXPECT_THAT(
      security_refusal_of({}, with_tls("{name: b, enabled: true, cert_file: c, key_file: k}")),
      HasSubstr("no such listener"));
  EXPECT_THAT(security_refusal_of({"--kafka-addr", "a://0.0.0.0:9092|mtls_identity"}),
              HasSubstr("require_client_auth"));
  EXPECT_THAT(security_refusal_of({"--kafka-addr", "a://0.0.0.0:9092|kerberos"}),
              HasSubstr("kerberos"));
  EXPECT_THAT(security_refusal_of({"--set", "redpanda.kafka_api_tls=[]"}),
              HasSubstr("in redpanda.yaml"));
}

TEST(RedpandaSecurity, NeverRepeatsAPassword) {
  for (const char* text : {"secret", "admin:", ":secret", "a:secret:b:c", "admin:secret:PLAIN"}) {
    const std::string refusal = security_refusal_of({}, {}, {{"RP_BOOTSTRAP_USER", text}});
    EXPECT_THAT(refusal, HasSubstr("RP_BOOTSTRAP_USER"));
    EXPECT_THAT(refusal, Not(HasSubstr("secret")));
  }
}

}  // namespace
}  // namespace cli
