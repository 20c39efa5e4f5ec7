#include "cmd/cli/container/image_security.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cluster/config/sources/java_options.h"

namespace cli::container {
namespace {

using cluster::config::Environment;
using cluster::config::IgnoredVariable;
using cluster::config::JavaOptionsVariable;
using cluster::config::kJavaOptionsVariables;
using cluster::config::Properties;
using ::testing::HasSubstr;
using ::testing::Pair;
using ::testing::UnorderedElementsAre;

wire::Result<std::string> content_of(const std::string& path) {
  if (path.find("missing") != std::string::npos)
    return wire::Error{wire::ErrorCode::kInvalidConfig, "cannot read " + path};
  return "in " + path + "\n";
}

Properties properties_of(const Environment& environment, const Properties& told = {}) {
  auto properties = read_image_security(environment, content_of, told);
  EXPECT_TRUE(properties.ok()) << properties.error().detail;
  return properties.ok() ? *std::move(properties) : Properties();
}

TEST(ImageSecurity, FindsTheLoginFileAmongTheOptionsOfJava) {
  const Environment environment = {
      {"KAFKA_OPTS", "-Xmx1g -Djava.security.auth.login.config=/etc/kafka/jaas.conf -Da=b"}};
  EXPECT_THAT(properties_of(environment),
              UnorderedElementsAre(Pair("odradek.jaas.file", "/etc/kafka/jaas.conf")));
  EXPECT_FALSE(is_of_image_security("KAFKA_OPTS", "-Xmx1g"));
}

TEST(ImageSecurity, AVariableThatNamesThePropertyWins) {
  const auto reading = read_all_variables({{"KAFKA_SSL_KEYSTORE_FILENAME", "a.jks"},
                                           {"KAFKA_SSL_TRUSTSTORE_FILENAME", "b.jks"},
                                           {"KAFKA_SSL_TRUSTSTORE_LOCATION", "/c.jks"}},
                                          content_of);
  ASSERT_TRUE(reading.ok());
  ASSERT_EQ(reading->settings.size(), 2U);
  EXPECT_EQ(reading->settings[0].value, "/etc/kafka/secrets/a.jks");
  EXPECT_EQ(reading->settings[1].value, "/c.jks");
}

TEST(ImageSecurity, FindsTheLoginFileInEachVariableThatReachesJava) {
  for (const JavaOptionsVariable& variable : kJavaOptionsVariables) {
    EXPECT_THAT(properties_of({{variable.name, "-Djava.security.auth.login.config==file:/a.conf"}}),
                UnorderedElementsAre(Pair("odradek.jaas.file", "/a.conf")));
  }
}

TEST(ImageSecurity, StoresOfConfluentsImageAreInTheFolderOfSecrets) {
  EXPECT_THAT(properties_of({{"KAFKA_SSL_KEYSTORE_FILENAME", "k.jks"},
                             {"KAFKA_SSL_KEYSTORE_CREDENTIALS", "k.pw"}}),
              UnorderedElementsAre(Pair("ssl.keystore.location", "/etc/kafka/secrets/k.jks"),
                                   Pair("ssl.keystore.password", "in /etc/kafka/secrets/k.pw")));
  EXPECT_FALSE(
      read_image_security({{"KAFKA_SSL_KEY_CREDENTIALS", "missing"}}, content_of, {}).ok());
}

TEST(ImageSecurity, UsersOfBitnamisImageLogInAtTheListenersWithSasl) {
  const Properties properties =
      properties_of({{"KAFKA_CLIENT_USERS", "anna;ben"},
                     {"KAFKA_CLIENT_PASSWORDS", "a\"1,b2"},
                     {"KAFKA_INTER_BROKER_USER", "node"},
                     {"KAFKA_INTER_BROKER_PASSWORD_FILE", "secret"}},
                    {{"listeners", "INTERNAL://:9094,CLIENT://:9092,CONTROLLER://:9093"},
                     {"listener.security.protocol.map",
                      "INTERNAL:SASL_PLAINTEXT,CLIENT:SASL_SSL,CONTROLLER:PLAINTEXT"},
                     {"sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-512"}});
  EXPECT_EQ(properties.at("listener.name.client.plain.sasl.jaas.config"),
            "org.apache.kafka.common.security.plain.PlainLoginModule required "
            "user_anna=\"a\\\"1\" user_ben=\"b2\";");
  EXPECT_THAT(properties.at("listener.name.internal.plain.sasl.jaas.config"),
              HasSubstr("username=\"node\" password=\"in secret\" user_node=\"in secret\""));
  EXPECT_THAT(properties.at("listener.name.internal.scram-sha-512.sasl.jaas.config"),
              HasSubstr("ScramLoginModule required username=\"node\""));
  EXPECT_THAT(properties.at("odradek.scram.users"),
              HasSubstr("SCRAM-SHA-512=[name=\"ben\",password=\"b2\"]\n"));
  EXPECT_FALSE(properties.contains("listener.name.controller.plain.sasl.jaas.config"));
}

TEST(ImageSecurity, EarlierNamesOfBitnamisImage) {
  const Properties told = {{"listeners", "SASL_SSL://:9092"}, {"sasl.enabled.mechanisms", "PLAIN"}};
  const auto login_of = [&](const Environment& environment) {
    return properties_of(environment, told).at("listener.name.sasl_ssl.plain.sasl.jaas.config");
  };
  EXPECT_THAT(login_of({{"KAFKA_CLIENT_USER", "anna"}, {"KAFKA_CLIENT_PASSWORD", "a"}}),
              HasSubstr("user_anna=\"a\""));
  EXPECT_THAT(login_of({{"KAFKA_BROKER_USER", "ben"}, {"KAFKA_BROKER_PASSWORD_FILE", "b"}}),
              HasSubstr("user_ben=\"in b\""));
  // A password without a name.
  EXPECT_THAT(login_of({{"KAFKA_CLIENT_PASSWORDS", "c"}}), HasSubstr("user_user=\"c\""));
}

TEST(ImageSecurity, EachUserHasAPassword) {
  const auto refused = read_image_security(
      {{"KAFKA_CLIENT_USERS", "anna,ben"}, {"KAFKA_CLIENT_PASSWORDS", "secret"}}, content_of, {});
  ASSERT_FALSE(refused.ok());
  EXPECT_THAT(refused.error().detail, testing::Not(HasSubstr("secret")));
}

TEST(ImageSecurity, StoresOfBitnamisImage) {
  const Properties jks = properties_of({{"KAFKA_CERTIFICATE_PASSWORD", "pw"}});
  EXPECT_EQ(jks.at("ssl.keystore.location"), "/opt/bitnami/kafka/config/certs/kafka.keystore.jks");
  EXPECT_EQ(jks.at("ssl.truststore.password"), "pw");
  EXPECT_EQ(jks.at("ssl.client.auth"), "required");
  const Properties pem =
      properties_of({{"KAFKA_TLS_TYPE", "PEM"}, {"KAFKA_TLS_CLIENT_AUTH", "none"}});
  EXPECT_EQ(pem.at("ssl.keystore.location"), "/opt/bitnami/kafka/config/certs/kafka.keystore.pem");
  EXPECT_EQ(pem.at("odradek.ssl.key.location"),
            "/opt/bitnami/kafka/config/certs/kafka.keystore.key");
  EXPECT_EQ(pem.at("ssl.client.auth"), "none");
}

TEST(ImageSecurity, AListenerOfBitnamisImageHasItsOwnClientAuth) {
  EXPECT_THAT(properties_of({{"KAFKA_TLS_SASL_SSL_CLIENT_AUTH", "required"},
                             {"KAFKA_TLS_CLIENT_CLIENT_AUTH", "requested"},
                             {"KAFKA_TLS_OTHER_CLIENT_AUTH", ""}}),
              UnorderedElementsAre(Pair("listener.name.sasl_ssl.ssl.client.auth", "required"),
                                   Pair("listener.name.client.ssl.client.auth", "requested")));
  EXPECT_TRUE(is_of_image_security("KAFKA_TLS_EXTERNAL_CLIENT_AUTH", "required"));
  EXPECT_FALSE(read_image_security({{"KAFKA_TLS_A_CLIENT_AUTH", "yes"}}, content_of, {}).ok());
}

TEST(ImageSecurity, ClientAuthOfAListenerThatIsNotThereIsIgnoredByItsName) {
  std::vector<IgnoredVariable> ignored;
  const auto properties =
      read_image_security({{"KAFKA_TLS_INTER_BROKER_CLIENT_AUTH", "required"},
                           {"KAFKA_TLS_EXTERNAL_CLIENT_AUTH", "required"},
                           {"KAFKA_TLS_CONTROLLER_CLIENT_AUTH", "required"}},
                          content_of,
                          {{"listeners", "external://:9092"},
                           {"listener.security.protocol.map", "external:SSL,CONTROLLER:SSL"}},
                          &ignored);
  ASSERT_TRUE(properties.ok());
  EXPECT_THAT(*properties,
              UnorderedElementsAre(Pair("listener.name.external.ssl.client.auth", "required"),
                                   Pair("listener.name.controller.ssl.client.auth", "required")));
  ASSERT_EQ(ignored.size(), 1U);
  EXPECT_EQ(ignored[0].variable, "KAFKA_TLS_INTER_BROKER_CLIENT_AUTH");
}

TEST(ImageSecurity, StoresOfBitnamisImageAreReadOnlyForTls) {
  const auto nothing = [](const std::string&) { return content_of("missing"); };
  const Environment pem = {{"KAFKA_TLS_TYPE", "PEM"}};
  Properties told = {{"listeners", "PLAINTEXT://:9092,CONTROLLER://:9093"}};
  std::vector<IgnoredVariable> ignored;
  const auto properties = read_image_security(pem, nothing, told, &ignored);
  ASSERT_TRUE(properties.ok());
  EXPECT_TRUE(properties->empty());
  ASSERT_EQ(ignored.size(), 1U);
  EXPECT_EQ(ignored[0].variable, "KAFKA_TLS_TYPE");
  EXPECT_TRUE(read_image_security(pem, nothing, {}).ok());
  // A broker needs them for its connections to the controllers.
  told = {{"listeners", "PLAINTEXT://:9092"},
          {"listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:SSL"}};
  EXPECT_FALSE(read_image_security(pem, nothing, told).ok());
}

TEST(ImageSecurity, MountedFilesOfBitnamisImageCountWithoutVariables) {
  const Properties properties =
      properties_of({{"KAFKA_CFG_NODE_ID", "1"}, {"KAFKA_CLIENT_PASSWORDS", "a"}},
                    {{"listeners", "sasl_ssl://:9092"}});
  EXPECT_EQ(properties.at("ssl.client.auth"), "required");
  EXPECT_EQ(properties.at("odradek.jaas.file"), "/opt/bitnami/kafka/config/kafka_jaas.conf");
  EXPECT_FALSE(properties.contains("listener.name.sasl_ssl.plain.sasl.jaas.config"));
  EXPECT_THAT(properties.at("odradek.scram.users"), HasSubstr("name=\"user\""));
}

TEST(ImageSecurity, NobodyElseLogsInAsANodeOfBitnamisImage) {
  const Properties properties = properties_of(
      {{"KAFKA_CONTROLLER_PASSWORD", "c"}, {"KAFKA_INTER_BROKER_USER", "node"}},
      {{"listeners", "INTERNAL://:9092,CONTROLLER://:9093"},
       {"listener.security.protocol.map", "INTERNAL:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT"}});
  EXPECT_EQ(properties.at("listener.name.controller.sasl.enabled.mechanisms"), "PLAIN");
  // It has no password.
  EXPECT_FALSE(properties.contains("odradek.scram.users"));
}

TEST(ImageSecurity, ExtraFlagsOfBitnamisImageAreProperties) {
  const Environment environment = {{"KAFKA_EXTRA_FLAGS", "--override=a=1 --override b=2"}};
  EXPECT_THAT(properties_of(environment), UnorderedElementsAre(Pair("a", "1"), Pair("b", "2")));
  EXPECT_FALSE(read_image_security(environment, content_of, {{"a", "3"}}).ok());
}

TEST(ImageSecurity, FindsStoresWhereTheyAreMounted) {
  const auto mounted = [](const std::string& path) -> wire::Result<std::string> {
    const bool is_there = path.starts_with("/bitnami/kafka/config/certs/");
    return wire::Error{wire::ErrorCode::kInvalidConfig,
                       is_there ? path + ": this is no text" : "cannot read " + path};
  };
  const auto properties = read_image_security({{"KAFKA_CERTIFICATE_PASSWORD", "pw"}}, mounted, {});
  ASSERT_TRUE(properties.ok());
  EXPECT_EQ(properties->at("ssl.keystore.location"),
            "/bitnami/kafka/config/certs/kafka.keystore.jks");
  EXPECT_EQ(properties->at("ssl.truststore.location"),
            "/bitnami/kafka/config/certs/kafka.truststore.jks");
}

}  // namespace
}  // namespace cli::container
