#include "cmd/cli/records/input_guess.h"

#include <gmock/gmock.h>

namespace cli {
namespace {

TEST(InputGuess, NamesTheOptionForOtherFormats) {
  for (const char* line : {"[", " {", "[{", R"({"a": 1,)", R"({"a": 1},)", "[{}, {}]", "\x1F\x8B"})
    EXPECT_THAT(doubt_about_lines("", line), testing::HasSubstr("--format json")) << line;
  EXPECT_THAT(doubt_about_lines("users.csv", "id;name"), testing::HasSubstr("--format csv"));
}

TEST(InputGuess, LeavesLinesAlone) {
  for (const char* line :
       {"hello, world", R"({"a": 1})", "[1, 2]", "[INFO] up", "[17] up", "{}:{}"})
    EXPECT_EQ(doubt_about_lines("", line), "") << line;
}

}  // namespace
}  // namespace cli
