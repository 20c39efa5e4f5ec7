#include "cmd/cli/program/cli.h"

#include <CLI/CLI.hpp>
#include <gmock/gmock.h>

namespace cli {
namespace {

std::vector<std::string> commands_for(std::string_view asked) {
  CLI::App app("", "odradek");
  int exit_code = 0;
  add_commands(app, exit_code, {}, asked);
  std::vector<std::string> names;
  for (const CLI::App* command : app.get_subcommands([](const CLI::App*) { return true; })) {
    names.push_back(command->get_name());
  }
  return names;
}

TEST(Commands, OnlyTheOneThatIsAskedForIsBuilt) {
  const auto all = commands_for("");
  EXPECT_GT(all.size(), 20U);
  EXPECT_EQ(commands_for("toppic"), all);
  for (const std::string& name : all) {
    if (name == "completion") {
      EXPECT_EQ(commands_for(name), all);
    } else {
      EXPECT_THAT(commands_for(name), testing::ElementsAre(name));
    }
  }
}

}  // namespace
}  // namespace cli
