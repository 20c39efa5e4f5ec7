#include "cmd/cli/run/command_run.h"

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <functional>
#include <optional>
#include <set>
#include <utility>

#include <fmt/core.h>
#include <poll.h>
#include <sys/wait.h>
#include <unistd.h>

#include "cmd/cli/broker/enclosing_run.h"
#include "cmd/cli/run/client_count.h"
#include "cmd/cli/run/command_environment.h"
#include "cmd/cli/run/failure_summary.h"
#include "cmd/cli/run/log_tail.h"
#include "cmd/cli/run/run_plan.h"
#include "cmd/cli/surface.h"
#include "cmd/cli/terminal/interrupt.h"
#include "cmd/cli/terminal/print.h"
#include "cmd/cli/terminal/warnings.h"
#include "cmd/platform/os/process_environment.h"
#include "cmd/platform/os/processes.h"
#include "cmd/platform/os/spawning.h"
#include "wire/base/log.h"
#include "wire/base/text.h"

namespace cli {
namespace {

// Returns only if the command cannot be started, with the exit code that a shell has for that.
int become_command(std::vector<std::string> words, const CommandEnvironment& environment) {
  constexpr int kNotExecutable = 126;
  constexpr int kCommandNotFound = 127;
  const auto pointers_to = [](std::vector<std::string>& texts) {
    std::vector<char*> pointers;
    for (std::string& text : texts) pointers.push_back(text.data());
    pointers.push_back(nullptr);
    return pointers;
  };
  std::vector<std::string> variables;
  for (const auto& [name, value] : environment) variables.push_back(name + "=" + value);
  std::vector<char*> variable_pointers = pointers_to(variables);
  std::signal(SIGPIPE, SIG_DFL);
  unblock_signals();
  char** const own = std::exchange(environ, variable_pointers.data());
  ::execvp(words.front().c_str(), pointers_to(words).data());
  const int error = errno;
  environ = own;
  const bool is_for_shell = words.front().find_first_of(" =") != std::string::npos;
  fail(fmt::format("cannot run \"{}\": {}{}", wire::log::printable(words.front()),
                   error == ENOENT ? "command not found" : std::strerror(error),
                   is_for_shell ? ". For a line of the shell, write -- sh -c '...'" : ""));
  return error == ENOENT ? kCommandNotFound : kNotExecutable;
}

// A repeat of a round shows no output, and must not wait for input.
bool silence_standard_streams() {
  return std::freopen("/dev/null", "r", stdin) && std::freopen("/dev/null", "w", stdout) &&
         std::freopen("/dev/null", "w", stderr);
}

// Empty if nothing waits.  Closes the pipe at its end.
std::string read_waiting(os::Descriptor& pipe) {
  std::string bytes(size_t{64} << 10, '\0');  // all that a pipe holds
  const ssize_t size = ::read(pipe.get(), bytes.data(), bytes.size());
  if (size == 0) pipe.close();
  bytes.resize(static_cast<size_t>(std::max<ssize_t>(size, 0)));
  return bytes;
}

class CommandRun {
 public:
  // REQUIRES: all of them outlive this.
  CommandRun(const RunOptions& options, const RunPlan& plan, WorkerSignals& signals)
      : options_(options), plan_(plan), signals_(signals), shows_log_(options.shows_log) {}

  RunOutcome run(const CommandEnvironment& environment);

 private:
  using Duration = std::chrono::milliseconds;
  using Condition = std::function<bool()>;

  static constexpr size_t kLogBytesMax = size_t{16} << 10;
  static constexpr Duration kSilenceMax = std::chrono::seconds(5);
  static constexpr Duration kStartMax = std::chrono::minutes(1);
  static constexpr Duration kStartWithDataMax = std::chrono::hours(1);
  static constexpr Duration kStopMax = std::chrono::minutes(5);
  static constexpr Duration kTeardownMax = std::chrono::seconds(30);
  static constexpr Duration kLongRound = std::chrono::seconds(30);
  static constexpr Duration kLongRoundStepMax = std::chrono::minutes(10);
  // For a process that only writes its last output, as the `tee` behind a command does.
  static constexpr Duration kLastOutputMax = std::chrono::milliseconds(100);
  // The supervisor's first event.  Each other one tells of a lost node.
  static constexpr std::string_view kReadyEvent = "ready";

  wire::Status start_brokers();
  int supervise(int log, int events) const;
  wire::Status await_brokers();
  wire::Status run_command(const CommandEnvironment& environment);
  void await_round_aloud();
  void end_leftovers();
  void stop_brokers();
  RunOutcome outcome(const wire::Status& status) const;

  std::vector<pid_t> leftovers() const;
  bool signal_leftovers(int signal);
  bool wait_until(const Condition& is_done, Duration limit);
  void wait_aloud(const Condition& is_done, Duration limit, std::string_view what);
  void wait(int timeout_ms);
  void forward(const WorkerSignals::Received& signal);
  void reap();
  void read_from_brokers();
  void take_log_line(std::string_view line);
  void report_loss(std::string_view how);
  void show_log();
  bool is_quiet() const { return options_.is_quiet && is_ready_; }
  bool wants_summary() const;
  bool is_cancelled() const { return signals_.stop_signal() != 0 || signals_.is_abandoned(); }

  const RunOptions& options_;
  const RunPlan& plan_;
  WorkerSignals& signals_;
  int signal_count_ = 0;
  bool had_ctrl_c_ = false;

  pid_t supervisor_ = 0;  // 0: it does not run
  os::Descriptor log_;
  os::Descriptor events_;
  std::string unread_log_;  // the start of a line; the supervisor writes whole ones
  LogTail tail_{kLogBytesMax};
  bool shows_log_;
  bool is_ready_ = false;
  bool is_stopping_ = false;
  bool has_lost_node_ = false;

  pid_t command_ = 0;                  // 0: it does not run
  std::optional<int> command_status_;  // of waitpid()
};

RunOutcome CommandRun::run(const CommandEnvironment& environment) {
  wire::Status status = start_brokers();
  if (status.ok()) status = await_brokers();
  if (status.ok() && !is_cancelled()) status = run_command(environment);
  // Before the consumers that the command has left running end, and leave their groups.
  const std::string summary = wants_summary() ? failure_summary(plan_.facts()) : "";
  end_leftovers();
  stop_brokers();
  RunOutcome ended = outcome(status);
  if (ended.exit_code != kDone && !signals_.is_abandoned()) show_log();
  print_error("{}", summary);
  if (!status.ok()) fail(status.error());
  return ended;
}

wire::Status CommandRun::start_brokers() {
  auto log = ProcessPipe::open();
  auto events = ProcessPipe::open();
  if (!log.ok() || !events.ok()) return log.ok() ? events.error() : log.error();
  const auto child = fork_child([&] { return supervise(log->writer.get(), events->writer.get()); });
  if (!child.ok()) return child.error();
  supervisor_ = *child;
  log_ = std::move(log->reader);
  events_ = std::move(events->reader);
  return {};
}

int CommandRun::supervise(int log, int events) const {
  ::setpgid(0, 0);
  ::dup2(log, STDERR_FILENO);
  if (!std::freopen("/dev/null", "r", stdin) || !std::freopen("/dev/null", "w", stdout))
    return fail(fmt::format("cannot open /dev/null: {}", std::strerror(errno)));
  unblock_signals();
  const auto send = [events](std::string_view event) {
    const std::string line = fmt::format("{}\n", event);
    (void)!::write(events, line.data(), line.size());
  };
  const DevOptions& broker = options_.cluster.broker;
  LocalCluster nodes(
      plan_.nodes(), plan_.port(),
      {.first_topics = first_topics_rule(options_.cluster, plan_.nodes().front().properties),
       .is_for_tests = broker.test,
       .when_ready = [send] { send(kReadyEvent); }},
      // A node saves its part of the report when it stops.
      {.is_disposable = broker.memory && !broker.report.is_wanted(), .when_node_is_lost = send});
  return nodes.run();
}

wire::Status CommandRun::await_brokers() {
  const auto is_over = [this] { return is_ready_ || supervisor_ == 0 || is_cancelled(); };
  const bool has_data = !options_.cluster.broker.memory ||
                        plan_.nodes().front().properties.contains("odradek.seed.dir");
  const Duration limit = has_data ? kStartWithDataMax : kStartMax;
  if (!wait_until(is_over, kSilenceMax)) {
    // The log has the progress of a seed or a recovery, or the reason why nothing moves.
    print_error("odradek run: waiting for the broker to start\n{}", tail_.take());
    shows_log_ = true;
    wait_until(is_over, limit - kSilenceMax);
    shows_log_ = options_.shows_log;
  }
  if (is_ready_ || is_cancelled()) return {};
  return wire::Error{
      wire::ErrorCode::kUnknownServerError,
      fmt::format("the broker did not start{}, so the command was not run",
                  supervisor_ == 0 ? "" : fmt::format(" within {} s", limit.count() / 1000))};
}

wire::Status CommandRun::run_command(const CommandEnvironment& environment) {
  const auto child = fork_child([&] {
    if (options_.is_quiet && !silence_standard_streams()) return int{kFailed};
    return become_command(options_.command, environment);
  });
  if (!child.ok()) return child.error();
  command_ = *child;
  if (options_.chaos) await_round_aloud();
  while (command_ != 0 && !signals_.is_abandoned()) wait(-1);
  return {};
}

// An event can make a client hang.  A suite may also be slow, so the lines come at growing distances.
void CommandRun::await_round_aloud() {
  const auto is_over = [this] { return command_ == 0 || is_cancelled(); };
  Duration waited{0};
  for (Duration step = kLongRound; !wait_until(is_over, step);
       step = std::min(waited, kLongRoundStepMax)) {
    waited += step;
    // A repeat has begun a line, which its result ends.
    print_error(
        "{}odradek run: the command still runs after {} s, and a round has no time limit. If it "
        "hangs, Ctrl-C or SIGTERM ends it and shows the events. To make a hang a failure, write "
        "-- timeout SECONDS COMMAND\n",
        options_.is_quiet && waited == kLongRound ? "\n" : "", waited.count() / 1000);
  }
}

// What the command has left running still has its brokers while it ends.
void CommandRun::end_leftovers() {
  if (!signals_.is_abandoned()) {
    const auto are_gone = [this] { return leftovers().empty(); };
    // Ctrl-C ends a shell at once, while the tests that it has started still clean up.
    if (had_ctrl_c_) wait_aloud(are_gone, kTeardownMax, "the command's processes to end");
    if (wait_until(are_gone, kLastOutputMax) || signal_leftovers(SIGTERM)) return;
  }
  if (signal_leftovers(SIGKILL)) return;
  print_error("odradek run: cannot end the processes {}\n", wire::join(leftovers(), ", "));
}

void CommandRun::stop_brokers() {
  is_stopping_ = true;
  const auto has_ended = [this] { return supervisor_ == 0; };
  if (has_ended()) return;
  ::kill(supervisor_, SIGTERM);
  wait_aloud(has_ended, kStopMax, "the broker to stop");
  if (has_ended()) return;
  ::kill(std::exchange(supervisor_, 0), SIGKILL);
  signal_leftovers(SIGKILL);
}

RunOutcome CommandRun::outcome(const wire::Status& status) const {
  if (!status.ok()) return {kFailed, "not started"};
  if (!command_status_) return {kSignalExitBase + signals_.stop_signal(), "interrupted"};
  const int exit_code = shell_exit_code(*command_status_);
  if (has_lost_node_) return {exit_code == kDone ? kFailed : exit_code, "a broker died"};
  if (is_cancelled()) return {exit_code, "interrupted"};
  return {exit_code, std::string(exit_code == kDone ? kPassed : kCommandFailed)};
}

std::vector<pid_t> CommandRun::leftovers() const {
  std::vector<pid_t> children = os::child_processes();
  std::erase(children, supervisor_);
  // A daemon with a session of its own, such as Gradle's, is meant to outlive a command that ends.
  if (!signals_.is_abandoned())
    std::erase_if(children, [](pid_t child) { return ::getsid(child) != ::getsid(0); });
  return children;
}

// Returns whether all have ended.  The end of each makes its children ours, and they get it, too.
bool CommandRun::signal_leftovers(int signal) {
  std::set<pid_t> signalled;
  const auto signal_new_ones = [&] {
    const std::vector<pid_t> children = leftovers();
    for (const pid_t child : children) {
      if (signalled.insert(child).second) ::kill(child, signal);
    }
    return children.empty();
  };
  return wait_until(signal_new_ones, kSilenceMax);
}

bool CommandRun::wait_until(const Condition& is_done, Duration limit) {
  const auto deadline = std::chrono::steady_clock::now() + limit;
  while (!is_done()) {
    const auto left = std::chrono::ceil<Duration>(deadline - std::chrono::steady_clock::now());
    if (left.count() <= 0) return false;
    wait(static_cast<int>(left.count()));
  }
  return true;
}

// Says what it waits for if that takes long.  A further signal ends the wait.
void CommandRun::wait_aloud(const Condition& is_done, Duration limit, std::string_view what) {
  const auto is_over = [&, before = signal_count_] {
    return is_done() || signal_count_ != before || signals_.is_abandoned();
  };
  if (wait_until(is_over, kSilenceMax)) return;
  print_error("odradek run: waiting up to {} s for {}; Ctrl-C ends the wait\n",
              limit.count() / 1000, what);
  wait_until(is_over, limit - kSilenceMax);
}

void CommandRun::wait(int timeout_ms) {
  const auto [queue, relay] = signals_.descriptors();
  pollfd polled[] = {
      {queue, POLLIN, 0}, {relay, POLLIN, 0}, {log_.get(), POLLIN, 0}, {events_.get(), POLLIN, 0}};
  ::poll(polled, std::size(polled), timeout_ms);
  for (const WorkerSignals::Received& signal : signals_.take()) forward(signal);
  reap();
  read_from_brokers();
}

void CommandRun::forward(const WorkerSignals::Received& signal) {
  ++signal_count_;
  if (command_ == 0) return;
  const bool has_reached_command = signal.is_for_group && ::getpgid(command_) == ::getpgrp();
  // A second Ctrl-C would abort a teardown.  SIGTERM is sent anyway: `pkill odradek` also reaches
  // both guard and worker, but not the command.
  if (!has_reached_command || signal.number == SIGTERM) ::kill(command_, signal.number);
  if (has_reached_command && signal.number == SIGINT) had_ctrl_c_ = true;
}

void CommandRun::reap() {
  int status = 0;
  for (pid_t child; (child = ::waitpid(-1, &status, WNOHANG)) > 0;) {
    if (child == command_) {
      command_ = 0;
      command_status_ = status;
    } else if (child == supervisor_) {
      supervisor_ = 0;
      read_from_brokers();
      if (is_ready_ && !is_stopping_ && !has_lost_node_)
        report_loss(fmt::format("all nodes have ended (exit code {})", shell_exit_code(status)));
    }
  }
}

void CommandRun::read_from_brokers() {
  unread_log_ += read_waiting(log_);
  for (size_t end; (end = unread_log_.find('\n')) != std::string::npos;
       unread_log_.erase(0, end + 1))
    take_log_line(std::string_view(unread_log_).substr(0, end + 1));
  const std::string events = read_waiting(events_);
  for (const std::string_view event : wire::split_words(events, "\n")) {
    if (event == kReadyEvent) {
      is_ready_ = true;
    } else {
      report_loss(event);
    }
  }
}

// The warnings of a seed are about the data of the tests, so they are shown also if those pass.
void CommandRun::take_log_line(std::string_view line) {
  constexpr std::string_view kLevel = "] warning ";
  const size_t level = line.find(kLevel);
  const std::string_view text =
      level == std::string_view::npos ? "" : wire::trim(line.substr(level + kLevel.size()));
  if (is_quiet()) return;
  if (shows_log_) {
    print_error("{}", line);
  } else if (text.starts_with("Seed: ")) {
    warn_once(std::string(text));  // each reset repeats it
  } else {
    tail_.append(line);
  }
}

// At once, because the command may now wait for a long time.
void CommandRun::report_loss(std::string_view how) {
  has_lost_node_ = true;
  show_log();
  fail(fmt::format("a broker died while the command ran: {}{}", how,
                   options_.cluster.broker.memory
                       ? ". It kept all records in memory: if that ran out, give --data DIR"
                       : ""));
}

void CommandRun::show_log() {
  if (const std::string lines = tail_.take(); !lines.empty() && !is_quiet())
    print_error("odradek run: the broker's warnings:\n{}", lines);
}

bool CommandRun::wants_summary() const {
  return command_status_ && shell_exit_code(*command_status_) != kDone && supervisor_ != 0 &&
         !is_quiet() && !signals_.is_abandoned();
}

}  // namespace

RunOutcome run_with_brokers(const RunOptions& options, WorkerSignals& signals) {
  RunPlan plan;
  if (auto prepared = plan.prepare(options.cluster); !prepared.ok())
    return {fail(prepared.error()), "not started"};
  auto environment =
      command_environment(os::process_environment(), plan.facts(), options.assignments);
  if (!environment.ok()) return {fail(environment.error()), "not started"};
  if (!options.folder.empty()) (*environment)[kRunDirectoryVariable] = options.folder;
  RunOutcome outcome = CommandRun(options, plan, signals).run(*environment);
  outcome.release = plan.release();
  return outcome;
}

}  // namespace cli
