#include "cmd/platform/os/process_watch.h"

#include <csignal>

#include <gtest/gtest.h>
#include <sys/wait.h>
#include <unistd.h>

#include "tests/unit/cluster/fake_timers.h"

namespace os {
namespace {

// A process that waits until it is killed.
pid_t start_process() {
  const pid_t process = ::fork();
  if (process == 0) {
    while (true) ::pause();
  }
  return process;
}

void kill_and_leave_unreaped(pid_t process) {
  ::kill(process, SIGKILL);
  siginfo_t ended{};
  ::waitid(P_PID, static_cast<id_t>(process), &ended, WEXITED | WNOWAIT);
}

TEST(ProcessWatch, TellsOnceThatAProcessHasEndedReapedOrNot) {
  wire::ManualClock clock;
  cluster::FakeTimers timers(clock);
  const pid_t process = start_process();
  int ends = 0;
  const ProcessWatch watch(timers, process, [&] { ++ends; });
  timers.advance(10'000);
  EXPECT_EQ(ends, 0);
  kill_and_leave_unreaped(process);
  timers.advance(1'000);
  EXPECT_EQ(ends, 1);
  ::waitpid(process, nullptr, 0);
  timers.advance(10'000);
  EXPECT_EQ(ends, 1);
  const ProcessWatch late(timers, process, [&] { ++ends; });
  timers.advance(1);
  EXPECT_EQ(ends, 2);
}

}  // namespace
}  // namespace os
