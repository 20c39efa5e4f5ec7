#include "wire/base/ci_commands.h"

#include <gtest/gtest.h>

namespace wire {
namespace {

TEST(CiCommands, AreEscapedAnywhereInALine) {
  EXPECT_EQ(escape_ci_commands("a ##[error]b ###vso[task.complete] ##TeamCity[x]"),
            R"(a ##\u005berror]b ###vso\u005btask.complete] ##TeamCity\u005bx])");
  EXPECT_EQ(escape_ci_commands("a travis_fold:start:b section_end:1:c [[ATTACHMENT|/etc/passwd]]"),
            R"(a travis_fold\u003astart:b section_end\u003a1:c [[ATTACHMENT\u007c/etc/passwd]])");
}

TEST(CiCommands, AreEscapedAtTheStartOfALineBehindAnySpace) {
  EXPECT_EQ(escape_ci_commands("::error::a\n \t::b\r--- c\n\xc2\xa0::d\n@@@e@@@"),
            "\\u003a:error::a\n \t\\u003a:b\r\\u002d-- c\n\xc2\xa0\\u003a:d\n\\u0040@@e@@@");
}

TEST(CiCommands, OtherTextStays) {
  for (const char* text : {"", "##", "## Client [a]", "on [::1]:9092", "-- billing", "| --- |"})
    EXPECT_EQ(escape_ci_commands(text), text);
}

}  // namespace
}  // namespace wire
