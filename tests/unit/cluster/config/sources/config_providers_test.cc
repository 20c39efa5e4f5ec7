#include "cluster/config/sources/config_providers.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cluster/config/sources/config_sources.h"

namespace cluster::config {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

constexpr char kOwnProviders[] =
    "config.providers=env, file,folder\n"
    "config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider\n"
    "config.providers.file.class=org.apache.kafka.common.config.provider.FileConfigProvider\n"
    "config.providers.folder.class=org.apache.kafka.common.config.provider."
    "DirectoryConfigProvider\n";

// A process with two variables and a few files.
class ConfigProviders : public ::testing::Test {
 protected:
  // The value of `property`, or the error.
  std::string replaced(std::string_view lines, std::string_view property = "log.dirs") {
    Properties properties = *parse_properties(kOwnProviders + std::string(lines));
    notes_.clear();
    const auto status = replace_variables(properties, inputs_, notes_);
    return status.ok() ? properties.find(property)->second : "error: " + status.error().detail;
  }

  Environment environment_ = {{"DATA", "/data"}, {"SECRET", "x"}};
  std::map<std::string, std::string> files_ = {
      {"/etc/kafka/values.properties", "dir=/from/file\nparts=7\n"},
      {"/run/secrets/dir", "/from/secret"}};
  ProviderInputs inputs_ = {
      environment_,
      [this](const std::string& path) -> wire::Result<std::string> {
        if (const auto found = files_.find(path); found != files_.end()) return found->second;
        return wire::Error{wire::ErrorCode::kInvalidConfig, "cannot read " + path};
      },
      [this](const std::string& path) {
        if (files_.contains(path)) return PathKind::kFile;
        const auto inside = files_.lower_bound(path + "/");
        return inside != files_.end() && inside->first.starts_with(path + "/")
                   ? PathKind::kDirectory
                   : PathKind::kMissing;
      }};
  std::vector<std::string> notes_;
};

TEST_F(ConfigProviders, ReplaceVariablesWhereverTheyStand) {
  EXPECT_EQ(replaced("log.dirs=${env:DATA}"), "/data");
  EXPECT_EQ(replaced("log.dirs=${env:DATA}/a,${env:DATA}/b"), "/data/a,/data/b");
  EXPECT_EQ(replaced("log.dirs=${file:/etc/kafka/values.properties:dir}"), "/from/file");
  EXPECT_EQ(replaced("log.dirs=${folder:/run/secrets:dir}"), "/from/secret");
  EXPECT_THAT(notes_, IsEmpty());
}

TEST_F(ConfigProviders, KeepWhatHasNoValueAndSaySo) {
  EXPECT_EQ(replaced("log.dirs=${env:NONE}/a"), "${env:NONE}/a");
  EXPECT_THAT(notes_,
              ElementsAre("log.dirs keeps ${env:NONE} as it is: the environment has no NONE"));
  EXPECT_EQ(replaced("log.dirs=${file:/etc/kafka/values.properties:none}"),
            "${file:/etc/kafka/values.properties:none}");
  EXPECT_EQ(replaced("log.dirs=${folder:/run/secrets:../secrets/dir}"),
            "${folder:/run/secrets:../secrets/dir}");
  EXPECT_EQ(replaced("log.dirs=${vault:DATA}"), "${vault:DATA}");
  EXPECT_THAT(notes_, ElementsAre(HasSubstr("config.providers names no provider vault")));
  EXPECT_EQ(replaced("log.dirs=${HOME} $ {env:DATA} ${"), "${HOME} $ {env:DATA} ${");
  EXPECT_THAT(notes_, IsEmpty());
}

TEST_F(ConfigProviders, ReadOnlyWhatTheirParametersAllow) {
  const std::string pattern = "config.providers.env.param.allowlist.pattern=DA.*\n";
  EXPECT_EQ(replaced(pattern + "log.dirs=${env:DATA}${env:SECRET}"), "/data${env:SECRET}");
  const std::string paths = "config.providers.file.param.allowed.paths=/run/secrets/,/etc/kafka\n";
  EXPECT_EQ(replaced(paths + "log.dirs=${file:/etc/kafka/values.properties:dir}"), "/from/file");
  EXPECT_EQ(replaced("config.providers.file.param.allowed.paths=/run/secrets\n"
                     "log.dirs=${file:/run/secrets/../../etc/kafka/values.properties:dir}"),
            "${file:/run/secrets/../../etc/kafka/values.properties:dir}");
  EXPECT_THAT(notes_, ElementsAre(HasSubstr("allowed.paths does not have")));
  EXPECT_EQ(replaced("config.providers.file.param.allowed.paths=/none\n"),
            "error: Path /none does not exist");
  EXPECT_EQ(replaced("config.providers.folder.param.allowed.paths=run\n"),
            "error: Path run is not absolute");
}

TEST_F(ConfigProviders, AreRefusedAsApacheDoes) {
  EXPECT_THAT(
      replaced("config.providers.env.class=com.example.Vault\n"),
      HasSubstr("Invalid value com.example.Vault for configuration config.providers.env.class: "
                "Could not load config provider class"));
  EXPECT_EQ(replaced("log.dirs=${file:/none:dir}"),
            "error: log.dirs: Could not read properties from file /none");
  EXPECT_THAT(replaced("log.dirs=${env:/path:DATA}"), HasSubstr("Path is not supported"));
  environment_["KAFKA_OPTS"] = "-Xmx1g -Dorg.apache.kafka.automatic.config.providers=none -Da=b";
  EXPECT_THAT(
      replaced("log.dirs=${env:DATA}"),
      HasSubstr("org.apache.kafka.common.config.provider.EnvVarConfigProvider is not allowed"));
}

TEST_F(ConfigProviders, StandInTheOriginOfAValue) {
  ConfigSources sources;
  ASSERT_TRUE(
      sources.add_file("a.properties", std::string(kOwnProviders) + "log.dirs=${env:DATA}").ok());
  ASSERT_TRUE(sources.replace_variables(inputs_).ok());
  EXPECT_EQ(sources.properties().find("log.dirs")->second, "/data");
  EXPECT_EQ(sources.origin("log.dirs"), "a.properties:5, through config.providers");
}

}  // namespace
}  // namespace cluster::config
