#include "cmd/shims/zookeeper/controller_process.h"

#include <array>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <utility>

#include <fmt/core.h>
#include <poll.h>
#include <sys/wait.h>
#include <unistd.h>

#include "cmd/cli/broker/enclosing_run.h"
#include "cmd/cli/broker/run_broker.h"
#include "cmd/platform/os/child_process.h"
#include "cmd/platform/os/polling.h"
#include "wire/base/log.h"

namespace cli::shims::zookeeper {
namespace {

constexpr int kStartMs = 25'000;

wire::Error start_error(std::string_view reason) {
  return {wire::ErrorCode::kUnknownServerError,
          fmt::format("the controller in ZooKeeper's place does not start: {}", reason)};
}

[[noreturn]] void become_controller(cluster::config::Properties properties, int ready) {
  sigset_t none;
  sigemptyset(&none);
  sigprocmask(SIG_SETMASK, &none, nullptr);
  // Fixtures would take the lines of its start for a broker's.
  if (std::freopen("/dev/null", "w", stdout) == nullptr) std::_Exit(1);
  wire::log::set_level(wire::log::Level::kWarn);
  // Without it the controller would refuse the elections of chaos.
  if (is_within_chaos_run()) properties["odradek.test.faults"] = "true";
  BrokerRun run;
  run.when_ready = [ready] {
    if (::write(ready, "r", 1) != 1) std::_Exit(1);
  };
  const int exit_code = run_broker_as(run, std::move(properties));
  std::fflush(nullptr);
  std::_Exit(exit_code);
}

}  // namespace

wire::Result<std::unique_ptr<ControllerProcess>> ControllerProcess::start(
    const cluster::config::Properties& properties, const std::function<void()>& in_child) {
  std::array<int, 2> ready{};
  if (!os::open_pipe(ready)) return start_error(std::strerror(errno));
  std::fflush(nullptr);
  const pid_t parent = ::getpid();
  const pid_t child = ::fork();
  if (child == 0) {
    os::end_with_parent();
    if (::getppid() != parent) std::_Exit(1);
    ::close(ready[0]);
    in_child();
    become_controller(properties, ready[1]);
  }
  const int fork_error = errno;
  ::close(ready[1]);
  pollfd awaited{ready[0], POLLIN, 0};
  const bool has_news = os::poll_through_signals(awaited, kStartMs) > 0;
  char byte = 0;
  const bool serves = has_news && ::read(ready[0], &byte, 1) == 1;
  ::close(ready[0]);
  if (child < 0) return start_error(std::strerror(fork_error));
  auto process = std::make_unique<ControllerProcess>(child);
  if (serves) return process;
  ::kill(child, SIGKILL);
  return start_error(has_news ? "the output of zookeeper-server-start says why"
                              : fmt::format("it is not ready after {} s", kStartMs / 1000));
}

ControllerProcess::~ControllerProcess() {
  if (!is_running()) return;
  ::kill(pid_, SIGTERM);
  ::waitpid(pid_, nullptr, 0);
}

bool ControllerProcess::has_failed() {
  int status = 0;
  if (!is_running() || ::waitpid(pid_, &status, WNOHANG) != pid_) return false;
  pid_ = 0;
  return !WIFEXITED(status) || WEXITSTATUS(status) != 0;
}

}  // namespace cli::shims::zookeeper
