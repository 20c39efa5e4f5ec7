#include "cmd/cli/run/guard.h"

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <optional>
#include <set>
#include <string>

#include <fcntl.h>
#include <fmt/core.h>
#include <poll.h>
#include <sys/wait.h>
#include <unistd.h>

#include "cmd/broker/server/runtime/signals.h"
#include "cmd/cli/surface.h"
#include "cmd/cli/terminal/interrupt.h"
#include "cmd/cli/terminal/standard_streams.h"
#include "cmd/platform/os/child_process.h"
#include "cmd/platform/os/polling.h"
#include "cmd/platform/os/process_watch.h"
#include "cmd/platform/os/processes.h"
#include "cmd/platform/os/signal_queue.h"

namespace cli {
namespace {

constexpr int kParentsTickMs = 250;
// How long the worker waits for the guard's copy of a signal, before it takes that for its own alone.
constexpr int kRelayWaitMs = 1'000;

wire::Error cannot_start_process() {
  return {wire::ErrorCode::kUnknownServerError,
          fmt::format("cannot start a process: {}", std::strerror(errno))};
}

// Returns the signals that it has blocked.
sigset_t block_run_signals() {
  std::vector<int> numbers = {SIGINT, SIGTERM, SIGQUIT, SIGCHLD};
  if (server::stops_on_hangup()) numbers.push_back(SIGHUP);
  sigset_t set;
  sigemptyset(&set);
  for (const int number : numbers) sigaddset(&set, number);
  sigprocmask(SIG_BLOCK, &set, nullptr);
  // A script's `&` ignores SIGINT, and the command would inherit that.
  for (const int number : numbers) std::signal(number, SIG_DFL);
  return set;
}

// The end of each child makes its own children ours.
void kill_descendants(const std::vector<pid_t>& spared) {
  for (bool has_killed = true; std::exchange(has_killed, false);) {
    for (const pid_t child : os::child_processes()) {
      if (std::ranges::count(spared, child) > 0 || ::kill(child, SIGKILL) != 0) continue;
      ::waitpid(child, nullptr, 0);
      has_killed = true;
    }
  }
}

struct WorkerEnd {
  int status = 0;
  bool was_interrupted = false;  // by SIGINT
};

WorkerEnd relay_signals(pid_t worker, int queue, int relay, const std::vector<pid_t>& parents) {
  const auto send = [relay](int number) { (void)!::write(relay, &number, sizeof(number)); };
  std::vector<std::optional<std::string>> starts;
  for (const pid_t parent : parents) starts.push_back(os::process_start(parent));
  for (WorkerEnd end;;) {
    for (size_t i = 0; i < starts.size(); ++i) {
      if (starts[i] && os::process_start(parents[i]) == starts[i]) continue;
      send(SIGTERM);
      starts.clear();
    }
    pollfd polled{.fd = queue, .events = POLLIN, .revents = 0};
    ::poll(&polled, 1, starts.empty() ? -1 : kParentsTickMs);
    while (const auto number = os::next_signal(queue)) {
      if (*number != SIGCHLD) send(*number);
      if (*number == SIGINT) end.was_interrupted = true;
    }
    for (pid_t child; (child = ::waitpid(-1, &end.status, WNOHANG)) > 0;) {
      if (child == worker) return end;
    }
  }
}

}  // namespace

wire::Result<ProcessPipe> ProcessPipe::open() {
  int ends[2];
  if (!os::open_pipe(ends)) return cannot_start_process();
  ::fcntl(ends[0], F_SETFL, O_NONBLOCK);
  return ProcessPipe{os::Descriptor(ends[0]), os::Descriptor(ends[1])};
}

std::vector<WorkerSignals::Received> WorkerSignals::take() {
  std::set<int> own;
  std::set<int> relayed;
  const auto read_both = [&] {
    int number = 0;
    ssize_t size = 0;
    while ((size = ::read(relay_.get(), &number, sizeof(number))) > 0) relayed.insert(number);
    if (size == 0) relay_.close();
    while (const auto next = os::next_signal(queue_.get())) own.insert(*next);
    own.erase(SIGCHLD);
  };
  read_both();
  if (!own.empty() && relayed.empty() && relay_.is_open()) {
    pollfd polled{.fd = relay_.get(), .events = POLLIN, .revents = 0};
    os::poll_through_signals(polled, kRelayWaitMs);
    read_both();
  }
  std::vector<Received> received;
  for (const int number : {SIGQUIT, SIGHUP, SIGINT, SIGTERM}) {
    const size_t copies = own.count(number) + relayed.count(number);
    if (copies == 0) continue;
    received.push_back({.number = number, .is_for_group = copies == 2});
    if (number != SIGQUIT) stop_signal_ = number;  // a JVM prints its threads, and goes on
  }
  return received;
}

int run_guarded(const std::vector<pid_t>& parents, const std::function<int(WorkerSignals&)>& work) {
  server::ignore_closed_pipes();
  const sigset_t blocked = block_run_signals();
  os::Descriptor queue(os::open_signal_queue(blocked));
  if (!queue.is_open()) return fail(cannot_start_process());
  auto relay = ProcessPipe::open();
  if (!relay.ok()) return fail(relay.error());
  // A shell that runs this by `exec` leaves its own children here.
  const std::vector<pid_t> inherited = os::child_processes();
  os::adopt_orphans();
  std::fflush(nullptr);
  const pid_t worker = ::fork();
  if (worker < 0) return fail(cannot_start_process());
  if (worker == 0) {
    relay->writer.close();
    os::adopt_orphans();
    queue = os::Descriptor(os::open_signal_queue(blocked));
    if (!queue.is_open()) std::_Exit(fail(cannot_start_process()));
    WorkerSignals signals(std::move(queue), std::move(relay->reader));
    std::_Exit(finish_output(work(signals)));
  }
  relay->reader.close();
  const WorkerEnd end = relay_signals(worker, queue.get(), relay->writer.get(), parents);
  if (WIFSIGNALED(end.status)) {
    kill_descendants(inherited);
    fail(fmt::format("`odradek run` was killed by signal {}", WTERMSIG(end.status)));
  }
  const int exit_code = shell_exit_code(end.status);
  if (end.was_interrupted && exit_code == kSignalExitBase + SIGINT) {
    // Only then does a shell stop its script, too.
    unblock_signals();
    std::signal(SIGINT, SIG_DFL);
    std::raise(SIGINT);
  }
  return exit_code;
}

wire::Result<pid_t> fork_child(const std::function<int()>& body) {
  std::fflush(nullptr);
  const pid_t parent = ::getpid();
  const pid_t child = ::fork();
  if (child < 0) return cannot_start_process();
  if (child > 0) return child;
  // Before the check, so that the end of the parent is noticed in either case.
  os::end_with_parent();
  std::_Exit(::getppid() == parent ? body() : kFailed);
}

void unblock_signals() {
  sigset_t none;
  sigemptyset(&none);
  sigprocmask(SIG_SETMASK, &none, nullptr);
}

int shell_exit_code(int status) {
  return WIFSIGNALED(status) ? kSignalExitBase + WTERMSIG(status) : WEXITSTATUS(status);
}

}  // namespace cli
