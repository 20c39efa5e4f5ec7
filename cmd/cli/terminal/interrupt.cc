#include "cmd/cli/terminal/interrupt.h"

#include <atomic>
#include <cerrno>
#include <csignal>
#include <cstdint>
#include <ctime>

#include <poll.h>

#include "cmd/cli/terminal/standard_streams.h"
#include "cmd/platform/os/polling.h"

namespace cli {
namespace {

// `timeout` and a terminal that closes send their signal twice.
constexpr int64_t kSameInterruptMs = 1'000;
// Bounds the wait if the signal comes just before poll().
constexpr int kInputPollMs = 500;

bool is_watching = false;
std::atomic<int> signal_seen = 0;
std::atomic<int64_t> signal_seen_at_ms = 0;

void end_by_signal(int number) {
  std::signal(number, SIG_DFL);
  std::raise(number);
}

void on_interrupt(int number) {
  timespec now{};
  ::clock_gettime(CLOCK_MONOTONIC, &now);
  const int64_t now_ms = int64_t{now.tv_sec} * 1000 + now.tv_nsec / 1'000'000;
  if (signal_seen == 0) {
    signal_seen_at_ms = now_ms;
    signal_seen = number;
  } else if (now_ms - signal_seen_at_ms >= kSameInterruptMs) {
    end_by_signal(number);
  }
}

}  // namespace

void watch_for_interrupt() {
  is_watching = true;
  // Without SA_RESTART, so that a blocked write returns.
  struct sigaction action {};
  action.sa_handler = on_interrupt;
  sigfillset(&action.sa_mask);
  sigaction(SIGINT, &action, nullptr);
  sigaction(SIGTERM, &action, nullptr);
  struct sigaction hangup {};
  sigaction(SIGHUP, nullptr, &hangup);
  if (hangup.sa_handler != SIG_IGN) sigaction(SIGHUP, &action, nullptr);  // nohup ignores it
  // The write fails instead, with EPIPE or EFBIG.
  std::signal(SIGPIPE, SIG_IGN);
  std::signal(SIGXFSZ, SIG_IGN);
}

bool interrupted() {
  return signal_seen != 0 || (is_watching && has_output_failed());
}

int interrupt_signal() {
  return signal_seen;
}

int unfinished_exit_code() {
  return signal_seen == 0 ? 0 : kSignalExitBase + signal_seen;
}

void raise_if_unfinished(int exit_code) {
  if (exit_code != 0 && exit_code == unfinished_exit_code()) end_by_signal(signal_seen);
}

bool wait_for_input(int fd) {
  pollfd input{.fd = fd, .events = POLLIN, .revents = 0};
  // poll() skips a negative descriptor; read() reports it.
  while (fd >= 0 && !interrupted()) {
    const int ready = os::poll_stream(input, kInputPollMs);
    if (ready > 0 || (ready < 0 && errno != EINTR)) break;
  }
  return !interrupted();
}

}  // namespace cli
