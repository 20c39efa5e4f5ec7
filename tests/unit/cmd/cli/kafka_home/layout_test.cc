#include "cmd/cli/kafka_home/layout.h"

#include <gmock/gmock.h>

#include "cluster/config/broker_config.h"
#include "cluster/config/sources/config_sources.h"
#include "cmd/shims/shims.h"

namespace cli::kafka_home {
namespace {

TEST(KafkaHome, HasTheScriptsOfItsRelease) {
  const auto has = [](const char* version, std::string_view tool) {
    return has_script(**cluster::config::find_release(version), tool);
  };
  EXPECT_FALSE(has("2.7", "kafka-storage"));
  EXPECT_TRUE(has("2.8", "kafka-storage"));
  EXPECT_TRUE(has("3.9", "zookeeper-shell"));
  for (const Tool& tool : shims::tools())
    EXPECT_EQ(has("4.0", tool.name), tool.name.starts_with("kafka-")) << tool.name;
}

TEST(KafkaHome, HasValidFilesForTheNodesOfEveryRelease) {
  for (const cluster::config::Release& release : cluster::config::releases()) {
    for (const auto& [name, text] : config_files(release)) {
      SCOPED_TRACE(std::string(release.name) + " " + name);
      cluster::config::ConfigSources sources;
      ASSERT_TRUE(sources.add_file(name, text).ok());
      if (sources.value("log.dirs").empty()) continue;
      sources.set("odradek.as.version", std::string(release.name), "");
      sources.bring_up_to_date();
      std::vector<std::string> warnings;
      const auto config = cluster::config::BrokerConfig::load(sources.properties(), warnings);
      ASSERT_TRUE(config.ok()) << config.error().detail;
      ASSERT_THAT(warnings, testing::IsEmpty());
    }
  }
}

}  // namespace
}  // namespace cli::kafka_home
