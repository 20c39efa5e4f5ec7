#include "cmd/platform/os/peek.h"

#include <array>

#include <gtest/gtest.h>
#include <unistd.h>

#include "cmd/platform/os/child_process.h"

namespace os {
namespace {

TEST(Peek, LeavesTheBytesInASocket) {
  std::array<int, 2> ends{};
  ASSERT_TRUE(open_socket_pair(ends));
  EXPECT_EQ(peek(ends[0], 8), "");
  ASSERT_EQ(::write(ends[1], "yes\n", 4), 4);
  EXPECT_EQ(peek(ends[0], 2), "ye");
  EXPECT_EQ(peek(ends[0], 8), "yes\n");
  for (const int end : ends) ::close(end);
}

}  // namespace
}  // namespace os
