#include "cmd/platform/os/signal_queue.h"

#include <cstdlib>

#include <gtest/gtest.h>
#include <pthread.h>
#include <sys/wait.h>

#include "tests/unit/cmd/platform/os/loopback.h"

namespace os {
namespace {

TEST(SignalQueue, GivesAPendingSignalOnce) {
  sigset_t signals;
  sigset_t before;
  sigemptyset(&signals);
  sigaddset(&signals, SIGWINCH);
  pthread_sigmask(SIG_BLOCK, &signals, &before);
  const ClosedAtEnd queue(open_signal_queue(signals));
  ::raise(SIGWINCH);
  EXPECT_EQ(next_signal(queue.fd), SIGWINCH);
  EXPECT_EQ(next_signal(queue.fd), std::nullopt);
  pthread_sigmask(SIG_SETMASK, &before, nullptr);
}

TEST(SignalQueue, AChildGetsItsOwnSignalsAlsoBeforeItHasAQueue) {
  sigset_t signals;
  sigset_t before;
  sigemptyset(&signals);
  sigaddset(&signals, SIGUSR2);
  pthread_sigmask(SIG_BLOCK, &signals, &before);
  const ClosedAtEnd queue(open_signal_queue(signals));
  const pid_t child = ::fork();
  ASSERT_GE(child, 0);
  if (child == 0) {
    ::raise(SIGUSR2);
    std::_Exit(next_signal(open_signal_queue(signals)) == SIGUSR2 ? 0 : 1);
  }
  int status = -1;
  ::waitpid(child, &status, 0);
  EXPECT_EQ(status, 0);
  EXPECT_EQ(next_signal(queue.fd), std::nullopt);
  pthread_sigmask(SIG_SETMASK, &before, nullptr);
}

}  // namespace
}  // namespace os
