#include "cmd/platform/os/system_random.h"

#include <cstdlib>

#include <gtest/gtest.h>
#include <sys/wait.h>
#include <unistd.h>

namespace os {
namespace {

// `odradek up` draws the cluster's id, and then forks the nodes, which draw their own ids.
TEST(SystemRandom, ForkedProcessDrawsOtherNumbers) {
  SystemRandom random;
  random.next();
  int ends[2];
  ASSERT_EQ(::pipe(ends), 0);

  const pid_t child = ::fork();
  const uint64_t drawn = random.next();
  if (child == 0) std::_Exit(::write(ends[1], &drawn, sizeof(drawn)) == sizeof(drawn) ? 0 : 1);

  ::close(ends[1]);
  uint64_t of_child = 0;
  EXPECT_EQ(::read(ends[0], &of_child, sizeof(of_child)), static_cast<ssize_t>(sizeof(of_child)));
  ::close(ends[0]);
  ::waitpid(child, nullptr, 0);
  EXPECT_NE(of_child, drawn);
}

}  // namespace
}  // namespace os
