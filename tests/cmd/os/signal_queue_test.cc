#include "cmd/os/signal_queue.h"

#include <gtest/gtest.h>
#include <pthread.h>

#include "tests/cmd/os/loopback.h"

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

}  // namespace
}  // namespace os
