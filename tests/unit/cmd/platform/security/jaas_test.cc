#include "cmd/platform/security/jaas.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace security {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;
using ::testing::Pair;
using ::testing::UnorderedElementsAre;

TEST(Jaas, ReadsTheValueOfAConfig) {
  const auto login = parse_jaas_config(
      "org.apache.kafka.common.security.plain.PlainLoginModule required\n"
      "  username=\"anna\" password='two words' user_ben=\"a\\\"b\\\\\";");
  ASSERT_TRUE(login.ok()) << login.error().detail;
  EXPECT_EQ(login->short_name(), "PlainLoginModule");
  EXPECT_THAT(login->options,
              UnorderedElementsAre(Pair("username", "anna"), Pair("password", "two words"),
                                   Pair("user_ben", "a\"b\\")));
  EXPECT_EQ(login->option("user_carl"), nullptr);
}

TEST(Jaas, ReadsAFileWithContextsAndComments) {
  const auto file = parse_jaas_file(R"(// of the brokers
KafkaServer {
   org.apache.kafka.common.security.scram.ScramLoginModule required username="node" password="x";
   org.apache.kafka.common.security.plain.PlainLoginModule sufficient user_anna="y";
};
/* and of
   clients */
KafkaClient { org.apache.kafka.common.security.plain.PlainLoginModule required username=anna; };
)",
                                    {});
  ASSERT_TRUE(file.ok()) << file.error().detail;
  ASSERT_EQ(file->size(), 2U);
  ASSERT_EQ(file->at("KafkaServer").size(), 2U);
  EXPECT_EQ(*file->at("KafkaServer")[1].option("user_anna"), "y");
  EXPECT_EQ(*file->at("KafkaClient")[0].option("username"), "anna");
}

TEST(Jaas, KeepsPasswordsOutOfItsErrors) {
  for (const char* const text :
       {"", "Plain", "Plain required password=\"pssst", "Plain required password=\"pssst\"",
        "Plain perhaps password=\"pssst\";", "Plain required password=\"pssst\"; more", "pssst",
        "pssst pssst", "Plain required password=a pssst;", "Plain required password=\"a\"pssst\";",
        "Plain required password=a,pssst;"}) {
    const auto login = parse_jaas_config(text);
    ASSERT_FALSE(login.ok()) << text;
    EXPECT_THAT(login.error().detail, Not(HasSubstr("pssst")));
  }
}

wire::Result<JaasFile> file_with_password(const std::string& password) {
  return parse_jaas_file(
      "KafkaServer { PlainLoginModule required user_anna=\"" + password + "\"; };",
      {{"secret", "s3"}, {"nested", "${secret}"}, {"empty", ""}});
}

TEST(Jaas, ReplacesSystemPropertiesInAFile) {
  for (const auto& [written, meant] :
       std::map<std::string, std::string>{{"${secret}", "s3"},
                                          {"a${/}${secret}${empty}b", "a/s3b"},
                                          {"${nested}", "${secret}"},
                                          {"${{secret}}${secret}", "${{secret}}s3"},
                                          {"$secret ${secret", "$secret ${secret"},
                                          {"", ""}}) {
    const auto file = file_with_password(written);
    ASSERT_TRUE(file.ok()) << file.error().detail;
    EXPECT_EQ(*file->at("KafkaServer")[0].option("user_anna"), meant);
  }
}

TEST(Jaas, RefusesASystemPropertyWithoutAValue) {
  for (const std::string name : {"unknown", "empty"}) {
    const auto file = file_with_password("${" + name + "}");
    ASSERT_FALSE(file.ok());
    EXPECT_THAT(file.error().detail, HasSubstr("${" + name + "}"));
  }
}

wire::Result<std::optional<LoginModule>> select(std::string_view mechanism,
                                                const std::string& modules) {
  const auto file = parse_jaas_file("KafkaServer {" + modules + "};", {});
  if (!file.ok()) return file.error();
  return select_login(mechanism, file->at("KafkaServer"));
}

TEST(Jaas, PlainHasTheUsersOfAllItsModules) {
  const auto login = select("PLAIN",
                            "ScramLoginModule required username=node password=n user_eve=e;"
                            "PlainLoginModule required user_anna=first;"
                            "PlainLoginModule optional user_anna=second user_ben=b;");
  ASSERT_TRUE(login.ok() && login->has_value());
  EXPECT_THAT((*login)->options,
              UnorderedElementsAre(Pair("username", "node"), Pair("password", "n"),
                                   Pair("user_anna", "first"), Pair("user_ben", "b")));
}

TEST(Jaas, AMechanismLogsInAsTheUserOfItsModule) {
  const std::string scram = "ScramLoginModule required username=s password=x;";
  const std::string plain = "PlainLoginModule required username=p password=y ";
  EXPECT_EQ(*(*select("SCRAM-SHA-256", plain + ";" + scram))->option("username"), "s");
  EXPECT_EQ(*(*select("PLAIN", scram + plain + "user_p=y;"))->option("username"), "p");
  EXPECT_EQ(*(*select("PLAIN", scram + plain + "user_s=x;"))->option("username"), "s");
  EXPECT_FALSE(select("GSSAPI", scram)->has_value());
}

TEST(Jaas, RefusesLoginModulesOfOthers) {
  const auto login = select(
      "PLAIN", "PlainLoginModule required user_anna=a; com.example.PlainLoginModule required;");
  ASSERT_FALSE(login.ok());
  EXPECT_THAT(login.error().detail, HasSubstr("com.example.PlainLoginModule"));
}

}  // namespace
}  // namespace security
