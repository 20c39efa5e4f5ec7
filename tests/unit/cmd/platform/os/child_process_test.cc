#include "cmd/platform/os/child_process.h"

#include <array>
#include <csignal>
#include <cstdlib>

#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/wait.h>
#include <unistd.h>

#include "tests/unit/cmd/platform/os/loopback.h"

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

TEST(ChildProcess, EndsWithItsParentEvenIfItIsPaused) {
  std::array<int, 2> ends{};
  ASSERT_TRUE(open_pipe(ends));
  const ClosedAtEnd reader(ends[0]);
  const pid_t parent = ::fork();
  ASSERT_GE(parent, 0);
  if (parent == 0) {
    if (::fork() == 0) {
      ::setsid();  // so that it gets no SIGHUP as an orphan
      end_with_parent();
      while (true) ::raise(SIGSTOP);
    }
    std::_Exit(::waitpid(-1, nullptr, WUNTRACED) > 0 ? 0 : 1);
  }
  ::close(ends[1]);
  int status = -1;
  ::waitpid(parent, &status, 0);
  EXPECT_EQ(status, 0);
  // The pipe ends with its last writer.
  EXPECT_TRUE(becomes_ready(reader.fd, POLLIN));
}

}  // namespace
}  // namespace os
