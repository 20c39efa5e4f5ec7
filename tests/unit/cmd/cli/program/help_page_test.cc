#include "cmd/cli/program/help_page.h"

#include <sstream>
#include <string>

#include <CLI/CLI.hpp>
#include <gmock/gmock.h>

#include "cmd/cli/program/cli.h"
#include "wire/base/text.h"

namespace cli {
namespace {

using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

class HelpPageTest : public testing::Test {
 protected:
  HelpPageTest() {
    use_plain_help(app_);
    add_commands(app_, exit_code_, {}, "");
  }

  // Returns what the program prints for a line that runs no command.
  std::string output_of(const std::string& line) {
    std::ostringstream output;
    try {
      app_.parse(line);
    } catch (const CLI::ParseError& error) {
      app_.exit(error, output, output);
    }
    return output.str();
  }

  CLI::App app_{"", "odradek"};
  int exit_code_ = 0;
};

void expect_plain_pages(const CLI::App& command) {
  const std::string page = command.help();
  SCOPED_TRACE(command.get_name());
  for (const std::string& line : wire::split(page, '\n')) EXPECT_LE(line.size(), 100U) << line;
  for (const char* notation : {" TEXT", " INT", "UINT", "REQUIRED", "Excludes", "POSITIVE", ":{"})
    EXPECT_THAT(page, Not(HasSubstr(notation)));
  for (const CLI::App* below : command.get_subcommands({})) expect_plain_pages(*below);
}

TEST_F(HelpPageTest, EachPageFitsAndHasNoNotation) {
  expect_plain_pages(app_);
}

TEST_F(HelpPageTest, OwnOptionsComeBeforeThoseOfTheConnection) {
  const std::string page = output_of("topic trim --help");
  EXPECT_THAT(page, HasSubstr("Usage: odradek topic trim [OPTIONS] --before POSITION TOPIC"));
  EXPECT_LT(page.find("\n  --before"), page.find("\nConnection:\n  -b, --bootstrap-server"));
}

TEST_F(HelpPageTest, AWrongValueGetsTheRuleAndAnExample) {
  EXPECT_EQ(output_of("dev --port 99999"),
            "error: --port: it takes 0 or a port from 1 to 65535, such as 19092, not \"99999\"\n"
            "See `odradek dev --help`.\n");
  EXPECT_THAT(output_of("topic list -o yaml"), HasSubstr("it takes table or json, not \"yaml\""));
  EXPECT_THAT(output_of("consume t -n many"), HasSubstr("such as 10, not \"many\""));
  EXPECT_THAT(output_of("dev --data"), StartsWith("error: --data needs a value\n"));
}

TEST_F(HelpPageTest, AWrongSettingGetsTheRuleAndIsNotShown) {
  for (const std::string command : {"dev", "serve", "config print"}) {
    const std::string output = output_of(command + " --set a=b --set hunter2");
    EXPECT_THAT(output, StartsWith("error: --set: it takes NAME=VALUE, such as num.partitions=3."));
    EXPECT_THAT(output, Not(HasSubstr("hunter2")));
  }
}

}  // namespace
}  // namespace cli
