// A handler writes each signal to a socket.  Unlike a pipe, that raises no SIGPIPE once the queue is closed.
#include "cmd/platform/os/signal_queue.h"

#include <array>
#include <atomic>
#include <cerrno>

#include <fcntl.h>
#include <pthread.h>
#include <sys/socket.h>
#include <unistd.h>

#include "cmd/platform/os/child_process.h"

namespace os {
namespace {

std::atomic<int> queue_writer = -1;
sigset_t queued_signals;
std::array<struct sigaction, NSIG> actions_before_queue;
thread_local sigset_t mask_before_fork;

void enqueue_signal(int number) {
  const int error = errno;
  const auto byte = static_cast<unsigned char>(number);
  ::send(queue_writer, &byte, 1, MSG_NOSIGNAL);
  errno = error;
}

// Leaves the signals as they were before the queue: blocked, and with their own actions.
void remove_queue_handlers() {
  if (queue_writer < 0) return;
  pthread_sigmask(SIG_BLOCK, &queued_signals, nullptr);
  for (int number = 1; number < NSIG; ++number) {
    if (sigismember(&queued_signals, number) == 1)
      ::sigaction(number, &actions_before_queue[static_cast<size_t>(number)], nullptr);
  }
  sigemptyset(&queued_signals);
  ::close(queue_writer.exchange(-1));
}

// The signals of a child must not get into its parent's queue.
int keep_queue_from_children() {
  sigemptyset(&queued_signals);
  return pthread_atfork([] { pthread_sigmask(SIG_BLOCK, &queued_signals, &mask_before_fork); },
                        [] { pthread_sigmask(SIG_SETMASK, &mask_before_fork, nullptr); },
                        remove_queue_handlers);
}

}  // namespace

int open_signal_queue(const sigset_t& signals) {
  static const int error = keep_queue_from_children();
  errno = error;
  std::array<int, 2> ends{};
  if (error != 0 || !open_socket_pair(ends)) return -1;
  for (const int end : ends) ::fcntl(end, F_SETFL, O_NONBLOCK);
  remove_queue_handlers();
  queue_writer = ends[1];
  queued_signals = signals;
  struct sigaction action {};
  action.sa_handler = enqueue_signal;
  action.sa_flags = SA_RESTART;
  for (int number = 1; number < NSIG; ++number) {
    if (sigismember(&signals, number) == 1)
      ::sigaction(number, &action, &actions_before_queue[static_cast<size_t>(number)]);
  }
  pthread_sigmask(SIG_UNBLOCK, &signals, nullptr);
  return ends[0];
}

std::optional<int> next_signal(int queue) {
  unsigned char number = 0;
  if (::read(queue, &number, 1) != 1) return std::nullopt;
  return number;
}

}  // namespace os
