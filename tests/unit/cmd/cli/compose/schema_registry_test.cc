#include <gmock/gmock.h>

#include "cmd/cli/compose/conversion.h"

namespace cli::compose {
namespace {

std::string file_with_registry(const std::string& variable) {
  return R"(services:
  app:
    image: app
    depends_on:
      registry: {condition: service_healthy}
  kafka:
    image: confluentinc/cp-kafka:7.6.0
    ports: ["9092:9092"]
  registry:
    image: confluentinc/cp-schema-registry:7.6.0
    ports: ["8081:8085"]
    environment:
      SCHEMA_REGISTRY_LISTENERS: http://0.0.0.0:8085
      )" +
         variable + "\n";
}

TEST(ConvertRegistry, GivesTheBrokerItsNameAndPort) {
  using testing::HasSubstr;
  const auto result =
      convert(file_with_registry("SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS: kafka:9092"),
              {.replaces_schema_registries = true});
  ASSERT_TRUE(result.ok());
  EXPECT_THAT(result->text, testing::Not(HasSubstr("cp-schema-registry")));
  EXPECT_THAT(result->text, HasSubstr("KAFKA_ODRADEK_SCHEMA_REGISTRY_LISTENER"));
  EXPECT_THAT(result->text, HasSubstr("0.0.0.0:8085"));
  EXPECT_THAT(result->text, HasSubstr("8081:8085"));
  EXPECT_THAT(result->text, HasSubstr("aliases:\n          - registry"));
  EXPECT_THAT(result->text, testing::ContainsRegex("depends_on:[^:]*kafka:[^:]*: service_healthy"));
}

TEST(ConvertRegistry, LeavesOneWhoseSettingsWouldBeLost) {
  const auto result = convert(file_with_registry("SCHEMA_REGISTRY_KAFKASTORE_TOPIC: other"),
                              {.replaces_schema_registries = true});
  ASSERT_TRUE(result.ok());
  EXPECT_THAT(result->text, testing::HasSubstr("cp-schema-registry"));
  EXPECT_THAT(result->warnings, testing::Contains(testing::HasSubstr("KAFKASTORE_TOPIC")));
}

}  // namespace
}  // namespace cli::compose
