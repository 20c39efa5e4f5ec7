#include "cmd/cli/run/log_tail.h"

#include <gtest/gtest.h>

namespace cli {
namespace {

TEST(RunLogTail, KeepsTheLastWholeLinesAndCountsTheOthers) {
  LogTail tail(8);
  tail.append("one\ntwo\nsi");
  tail.append("x\nten\n");
  EXPECT_EQ(tail.take(), "(2 earlier lines are left out; --log-level warn shows all)\nsix\nten\n");
  EXPECT_EQ(tail.take(), "");
}

TEST(RunLogTail, IsBoundedWithoutLineEnds) {
  LogTail tail(8);
  tail.append(std::string(100, 'x'));
  EXPECT_LE(tail.take().size(), 8U);
}

}  // namespace
}  // namespace cli
