// Kafka's parsers, argparse4j and jopt-simple, take a value behind an equals sign.
#include <filesystem>
#include <fstream>

#include <gmock/gmock.h>
#include <unistd.h>

#include "cmd/platform/os/text_file.h"
#include "cmd/shims/shims.h"
#include "cmd/shims/tool_options.h"

namespace cli::shims {
namespace {

class EqualsSigns : public testing::Test {
 protected:
  EqualsSigns() {
    std::filesystem::create_directories(folder_ + "/data/lost+found");
    std::ofstream(config_) << "node.id=1\nprocess.roles=controller\n"
                              "controller.listener.names=CONTROLLER\n"
                              "listeners=CONTROLLER://127.0.0.1:0\n"
                              "controller.quorum.bootstrap.servers=127.0.0.1:9093\n"
                           << "log.dirs=" << folder_ << "/data\n";
  }
  ~EqualsSigns() override { std::filesystem::remove_all(folder_); }

  const std::string folder_ = testing::TempDir() + "equals_" + std::to_string(::getpid());
  const std::string config_ = folder_ + "/server.properties";
};

TEST_F(EqualsSigns, KafkaStorageTakesThemAsStrimziWritesThem) {
  const Tool& storage = *find_tool(tools(), "kafka-storage.sh");
  ASSERT_EQ(storage.run({"format", "-t=-kU3OEVBNTcwNTJENDM2Qg", "-r=4.1-IV1", "-c=" + config_, "-g",
                         "-f=group.version=1", "-S=SCRAM-SHA-256=[name=a,password=b]",
                         "-I=1@127.0.0.1:9093:JEXY6aqzQY-32P5TStzaFg"}),
            0);
  EXPECT_THAT(os::read_bytes(folder_ + "/data/meta.properties").value(),
              testing::HasSubstr("cluster.id=-kU3OEVBNTcwNTJENDM2Qg\n"));
  EXPECT_EQ(storage.run({"info", "-c=" + config_}), 0);
}

TEST_F(EqualsSigns, KafkaServerStartTakesThemInOverrides) {
  for (const char* word : {"--override=node.id=seven", "-override=node.id=seven"}) {
    testing::internal::CaptureStderr();
    EXPECT_EQ(find_tool(tools(), "kafka-server-start")->run({config_, word}), 1);
    EXPECT_THAT(testing::internal::GetCapturedStderr(),
                testing::AllOf(testing::HasSubstr("seven"),
                               testing::Not(testing::HasSubstr("recognized option"))));
  }
}

TEST_F(EqualsSigns, TheOtherToolsTakeThemInBothStyles) {
  constexpr OptionRow kShortAndLong[] = {{"command-config|c", Takes::kText, ""}};
  for (const Style style : {Style::kJava, Style::kPosix}) {
    for (const char* word : {"-c=-a=b", "--command-config=-a=b"})
      EXPECT_EQ(ToolOptions::parse(kShortAndLong, {word}, style)->value("command-config"), "-a=b");
  }
}

}  // namespace
}  // namespace cli::shims
