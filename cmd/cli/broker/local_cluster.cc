#include "cmd/cli/broker/local_cluster.h"

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <utility>

#include <fmt/core.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "cmd/broker/server/runtime/signals.h"
#include "cmd/cli/broker/taken_ports.h"
#include "cmd/cli/commands.h"
#include "cmd/cli/surface.h"
#include "cmd/platform/os/child_process.h"
#include "cmd/platform/os/local_socket.h"
#include "cmd/platform/os/process_watch.h"
#include "cmd/platform/os/signal_queue.h"
#include "wire/base/check.h"
#include "wire/base/text.h"

namespace cli {
namespace {

constexpr size_t kMessageMax = 2048;
constexpr int kSupervisorTickMs = 250;  // for parents and deadlines
constexpr int64_t kNodeStartMs = 60'000;
constexpr char kRefused = '!';  // an answer that begins with it says why nothing was done

wire::Error system_error(const std::string& what) {
  return {wire::ErrorCode::kUnknownServerError, what + ": " + std::strerror(errno)};
}

sigset_t stop_and_child_signals() {
  sigset_t set;
  sigemptyset(&set);
  for (const int signal : {SIGINT, SIGTERM, SIGCHLD}) sigaddset(&set, signal);
  if (server::stops_on_hangup()) sigaddset(&set, SIGHUP);
  return set;
}

std::string control_name(uint16_t port) {
  return fmt::format("odradek/up/{}", port);
}

std::string receive(int connection) {
  char text[kMessageMax];
  const ssize_t size = ::recv(connection, text, sizeof(text), 0);
  return size > 0 ? std::string(text, static_cast<size_t>(size)) : std::string();
}

void answer(int connection, const std::string& text) {
  (void)::send(connection, text.data(), text.size(), MSG_NOSIGNAL);  // who asked may be gone
  ::close(connection);
}

template <typename... Args>
std::string refuse_cluster(fmt::format_string<Args...> why, Args&&... args) {
  return kRefused + fmt::format(why, std::forward<Args>(args)...);
}

std::string describe_exit(int status) {
  return WIFSIGNALED(status) ? fmt::format("killed by signal {}", WTERMSIG(status))
                             : fmt::format("exit code {}", WEXITSTATUS(status));
}

int64_t supervisor_now_ms() {
  const auto now = std::chrono::steady_clock::now().time_since_epoch();
  return std::chrono::duration_cast<std::chrono::milliseconds>(now).count();
}

}  // namespace

LocalCluster::LocalCluster(std::vector<LocalNode> nodes, uint16_t port, BrokerRun run,
                           Supervision supervision)
    : port_(port), run_(std::move(run)), supervision_(std::move(supervision)) {
  for (LocalNode& node : nodes) processes_.emplace_back().node = std::move(node);
  for (const pid_t parent : run_.parents) parent_starts_.push_back(os::process_start(parent));
}

LocalCluster::~LocalCluster() {
  close_descriptors();
}

void LocalCluster::close_descriptors() {
  const auto close = [](int& descriptor) {
    if (descriptor >= 0) ::close(std::exchange(descriptor, -1));
  };
  for (int* descriptor : {&signals_, &control_, &progress_[0], &progress_[1]}) close(*descriptor);
  for (Process& process : processes_) close(process.output);
  for (PendingCommand& command : commands_) close(command.connection);
}

wire::Status LocalCluster::open() {
  for (const Process& process : processes_) {
    if (auto checked = check_no_odradek_has_ports(process.node.properties); !checked.ok())
      return checked;
  }
  const sigset_t set = stop_and_child_signals();
  sigprocmask(SIG_BLOCK, &set, nullptr);
  signals_ = os::open_signal_queue(set);
  control_ = os::open_local_socket();
  if (signals_ < 0 || control_ < 0 || !os::open_pipe(progress_))
    return system_error("cannot start a cluster");
  if (!os::bind_local(control_, control_name(port_))) {
    if (errno != EADDRINUSE) return system_error("cannot open the socket for commands");
    return wire::Error{wire::ErrorCode::kInvalidRequest,
                       fmt::format("a cluster of `odradek up` runs on port {} already: stop it, or "
                                   "take another --port",
                                   port_)};
  }
  return ::listen(control_, 8) == 0 ? wire::Status() : system_error("cannot take commands");
}

int LocalCluster::run() {
  if (auto opened = open(); !opened.ok()) return fail(opened.error().detail);
  for (Process& process : processes_) begin(process);
  while (any_runs() || !is_stopping_) wait();
  return exit_code_;
}

bool LocalCluster::any_runs() const {
  return std::any_of(processes_.begin(), processes_.end(),
                     [](const Process& process) { return process.state != State::kEnded; });
}

bool LocalCluster::has_quorum() const {
  int lead = 0;
  for (const Process& process : processes_) {
    if (process.node.is_controller) lead += process.is_active() ? 1 : -1;
  }
  return lead > 0;
}

void LocalCluster::begin(Process& process) {
  int output[2];
  CHECK(os::open_pipe(output));
  std::fflush(nullptr);
  const pid_t supervisor = ::getpid();
  process.pid = ::fork();
  CHECK(process.pid >= 0);
  if (process.pid == 0) {
    // Before the check, so that the end of the supervisor is noticed in either case.
    os::end_with_parent();
    if (::getppid() != supervisor) std::_Exit(kFailed);
    be_node(process, output[1]);
  }
  ::close(output[1]);
  process.output = output[0];
  process.state = State::kStarting;
  process.was_told_to_end = false;
  process.error.clear();
}

void LocalCluster::be_node(const Process& process, int output) {
  ::setpgid(0, 0);  // Ctrl-C is for the supervisor, which stops the nodes
  ::dup2(output, STDERR_FILENO);
  ::close(output);
  if (!std::freopen("/dev/null", "w", stdout)) std::_Exit(kFailed);
  const auto report = [pipe = std::exchange(progress_[1], -1)](State state) {
    const Progress progress{.pid = ::getpid(), .state = state};
    (void)!::write(pipe, &progress, sizeof(progress));
  };
  close_descriptors();
  const sigset_t set = stop_and_child_signals();
  sigprocmask(SIG_UNBLOCK, &set, nullptr);
  const int code =
      run_broker_as({.first_topics = has_started_ ? FirstTopics::kBackground : run_.first_topics,
                     .is_for_tests = run_.is_for_tests,
                     .when_open = [report] { report(State::kOpen); },
                     .when_ready = [report] { report(State::kServing); }},
                    has_started_ ? process.node.later_properties : process.node.properties);
  std::fflush(nullptr);
  std::_Exit(code);
}

void LocalCluster::wait() {
  std::vector<pollfd> polled = {
      {signals_, POLLIN, 0}, {control_, POLLIN, 0}, {progress_[0], POLLIN, 0}};
  const size_t others = polled.size();
  for (const Process& process : processes_) polled.push_back({process.output, POLLIN, 0});
  const bool is_timed = !run_.parents.empty() || !commands_.empty();
  if (::poll(polled.data(), static_cast<nfds_t>(polled.size()), is_timed ? kSupervisorTickMs : -1) <
      0)
    return;
  for (size_t i = 0; i < processes_.size(); ++i) {
    if (polled[others + i].revents != 0) pass_on_output(processes_[i]);
  }
  if (polled[2].revents != 0) take_progress();
  if (polled[0].revents != 0) take_signals();
  finish_commands();  // before the next command changes their nodes
  if (polled[1].revents != 0) take_command();
  finish_commands();
  look_at_parents();
}

// Not left to the nodes: all of them may be paused, or have ended.
void LocalCluster::look_at_parents() {
  for (size_t i = 0; i < run_.parents.size() && !is_stopping_; ++i) {
    if (!parent_starts_[i] || os::process_start(run_.parents[i]) != parent_starts_[i])
      stop_all(SIGTERM);
  }
}

void LocalCluster::pass_on_output(Process& process) {
  char bytes[4096];
  const ssize_t size = ::read(process.output, bytes, sizeof(bytes));
  if (size <= 0) {
    ::close(std::exchange(process.output, -1));
    return;
  }
  process.line.append(bytes, static_cast<size_t>(size));
  size_t begin = 0;
  for (size_t end; (end = process.line.find('\n', begin)) != std::string::npos; begin = end + 1) {
    const std::string line = process.line.substr(begin, end - begin);
    constexpr std::string_view kFatal = "error: ";
    if (line.starts_with(kFatal)) process.error = line.substr(kFatal.size());
    // Nodes that stop one after the other warn of each other's absence.
    if (is_stopping_ && exit_code_ == kDone && !supervision_.is_disposable) continue;
    std::fprintf(stderr, "node %d: %s\n", process.node.id, line.c_str());
  }
  process.line.erase(0, begin);
}

void LocalCluster::take_progress() {
  Progress progress;
  if (::read(progress_[0], &progress, sizeof(progress)) != sizeof(progress)) return;
  bool all_serve = true;
  for (Process& process : processes_) {
    const bool is_starting = process.state == State::kStarting || process.state == State::kOpen;
    if (process.pid == progress.pid && is_starting) process.state = progress.state;
    all_serve = all_serve && process.state == State::kServing;
  }
  if (all_serve && !std::exchange(has_started_, true)) run_.when_ready();
}

void LocalCluster::take_signals() {
  while (const auto signal = os::next_signal(signals_)) {
    if (*signal == SIGCHLD) {
      take_ended();
    } else if (!is_stopping_) {
      take_ended();  // a node that has just died must not count as stopped
      stop_all(supervision_.is_disposable ? SIGKILL : SIGTERM);
    } else if (*signal != SIGHUP) {
      // Somebody does not want to wait.  A terminal that closes may send two SIGHUP.
      stop_all(SIGKILL);
    }
  }
}

void LocalCluster::stop_all(int signal) {
  is_stopping_ = true;
  for (Process& process : processes_) {
    if (process.state != State::kEnded) apply(signal == SIGKILL ? "kill" : "stop", process);
  }
}

void LocalCluster::take_ended() {
  int status = 0;
  for (pid_t pid; (pid = ::waitpid(-1, &status, WNOHANG)) > 0;) {
    for (Process& process : processes_) {
      if (process.pid == pid && process.state != State::kEnded) on_ended(process, status);
    }
  }
}

void LocalCluster::on_ended(Process& process, int status) {
  while (process.output >= 0) pass_on_output(process);
  const State before = std::exchange(process.state, State::kEnded);
  process.is_paused = false;
  process.end = fmt::format("node {} has ended ({})", process.node.id, describe_exit(status));
  if (before == State::kEnding) return;
  std::fprintf(stderr, "%s\n", process.end.c_str());
  if (has_started_ && before == State::kServing && supervision_.when_node_is_lost)
    supervision_.when_node_is_lost(process.end);
  // Whoever has ended or started a node by command will want to start it again.
  if (has_started_ && before != State::kServing) process.was_told_to_end = true;
  const bool is_abandoned = std::all_of(processes_.begin(), processes_.end(), [](const auto& each) {
    return each.state == State::kEnded && !each.was_told_to_end;
  });
  if (!has_started_ || is_abandoned) {
    exit_code_ = WIFEXITED(status) ? WEXITSTATUS(status) : kFailed;
    stop_all(SIGTERM);
  }
}

void LocalCluster::take_command() {
  const int connection = os::accept_local(control_);
  if (connection < 0) return;
  const timeval patience{.tv_sec = 1, .tv_usec = 0};
  ::setsockopt(connection, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof(patience));
  if (!os::is_same_user(connection))
    return answer(connection, refuse_cluster("the cluster belongs to another user"));
  const std::string said = obey(receive(connection), connection);
  if (!said.empty()) answer(connection, said);
}

std::string LocalCluster::obey(std::string_view command, int connection) {
  if (is_stopping_) return refuse_cluster("the cluster is stopping");
  std::vector<std::string> words = wire::split(command, ' ', 2);
  words.resize(2);
  const std::string& verb = words[0];
  const std::string& node = words[1];
  const bool is_all = node == "all";
  PendingCommand pending{.connection = connection,
                         .is_start = verb == "start",
                         .processes = {},
                         .deadline_ms = supervisor_now_ms() + kNodeStartMs};
  for (Process& process : processes_) {
    if (is_all || node == std::to_string(process.node.id)) pending.processes.push_back(&process);
  }
  if (pending.processes.empty())
    return refuse_cluster("there is no node {}: they are {} to {}, or all", node,
                          processes_.front().node.id, processes_.back().node.id);
  for (const Process* process : pending.processes) {
    if (process->state == State::kEnding && verb != "kill")
      return refuse_cluster("node {} is stopping: wait for its end, or kill it", process->node.id);
  }
  const Process& first = *pending.processes.front();
  if (!is_all && pending.is_start && first.is_active()) return refuse_cluster("node {} runs", node);
  if (!is_all && !pending.is_start && first.state == State::kEnded)
    return refuse_cluster("node {} does not run", node);
  const bool only_resumes = !is_all && pending.is_start && first.is_paused;
  for (Process* process : pending.processes) apply(verb, *process);
  if (verb == "pause") {
    return fmt::format("{} paused, until `odradek up start {}`",
                       is_all ? "all nodes are" : "node " + node + " is", node);
  }
  const bool any_starts = std::any_of(processes_.begin(), processes_.end(), [](const auto& each) {
    return each.is_active() && each.state != State::kServing;
  });
  if (only_resumes && !any_starts) return fmt::format("node {} goes on", node);
  commands_.push_back(std::move(pending));
  return {};
}

void LocalCluster::apply(std::string_view verb, Process& process) {
  if (process.state == State::kEnded) {
    if (verb == "start") begin(process);
    return;
  }
  if (verb == "stop" || verb == "kill") {
    process.state = State::kEnding;
    process.was_told_to_end = true;
    ::kill(process.pid, verb == "kill" ? SIGKILL : SIGTERM);
  }
  process.is_paused = verb == "pause";
  ::kill(process.pid, process.is_paused ? SIGSTOP : SIGCONT);
}

void LocalCluster::finish_commands() {
  std::erase_if(commands_, [this](const PendingCommand& command) {
    const std::string said = command.is_start ? outcome_of_start(command) : outcome_of_end(command);
    if (!said.empty()) answer(command.connection, said);
    return !said.empty();
  });
}

std::string LocalCluster::outcome_of_end(const PendingCommand& command) {
  std::vector<std::string> lines;
  for (const Process* process : command.processes) {
    if (process->state != State::kEnded) return {};
    lines.push_back(process->end);
  }
  return wire::join(lines, "\n");
}

// Without a majority of the controllers no node can serve, so a start is done when the node is open.
// The start that makes the majority waits for all nodes: after it, the cluster serves.
std::string LocalCluster::outcome_of_start(const PendingCommand& command) const {
  for (const Process* process : command.processes) {
    if (process->state == State::kEnded)
      return kRefused + process->end + (process->error.empty() ? "" : ": " + process->error);
    if (!process->is_active())
      return refuse_cluster("node {} was stopped or paused during its start", process->node.id);
  }
  const bool can_serve = has_quorum();
  for (const Process& process : processes_) {
    if (!process.is_active() || process.state == State::kServing) continue;
    if (process.state == State::kOpen && !can_serve) continue;
    if (supervisor_now_ms() < command.deadline_ms) return {};
    return refuse_cluster("node {} does not serve after {} s: see the output of `odradek up`",
                          process.node.id, kNodeStartMs / 1000);
  }
  std::vector<std::string> lines;
  for (const Process* process : command.processes) {
    lines.push_back(
        fmt::format("node {} runs{}", process->node.id,
                    can_serve ? "" : ", and waits until a majority of the controllers runs"));
  }
  return wire::join(lines, "\n");
}

wire::Result<std::string> command_local_cluster(uint16_t port, const std::string& command) {
  const int connection = os::open_local_socket();
  if (connection < 0) return system_error("cannot ask the cluster");
  std::string said;
  if (os::connect_local(connection, control_name(port)) &&
      ::send(connection, command.data(), command.size(), MSG_NOSIGNAL) > 0) {
    said = receive(connection);
  }
  ::close(connection);
  if (said.starts_with(kRefused))
    return wire::Error{wire::ErrorCode::kUnknownServerError, said.substr(1)};
  if (!said.empty()) return said;
  return wire::Error{wire::ErrorCode::kBrokerNotAvailable,
                     fmt::format("no cluster of `odradek up` runs on port {}: name that of its "
                                 "first broker with --port",
                                 port)};
}

}  // namespace cli
