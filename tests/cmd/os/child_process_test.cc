#include "cmd/os/child_process.h"

#include <array>

#include <fcntl.h>
#include <gtest/gtest.h>
#include <unistd.h>

namespace os {
namespace {

TEST(ChildProcess, PipesAndSocketPairsBlockAndAreNotInherited) {
  for (const auto open_ends : {&open_pipe, &open_socket_pair}) {
    std::array<int, 2> ends{};
    ASSERT_TRUE(open_ends(ends));
    char byte = 0;
    ASSERT_EQ(::write(ends[1], "a", 1), 1);
    EXPECT_EQ(::read(ends[0], &byte, 1), 1);
    for (const int end : ends) {
      EXPECT_EQ(::fcntl(end, F_GETFD), FD_CLOEXEC);
      EXPECT_EQ(::fcntl(end, F_GETFL) & O_NONBLOCK, 0);
      ::close(end);
    }
  }
}

}  // namespace
}  // namespace os
