// A cluster on this machine, a process for each node, for `odradek up` and `odradek run`.
//
// The supervisor forks, so it has one thread and waits in poll().  Its nodes end with it, however it
// ends.  Other processes of the same user control them through a socket that is named after the port
// of the first broker: `odradek up kill 2`.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <sys/types.h>

#include "cluster/config/sources/properties.h"
#include "cmd/cli/broker/run_broker.h"
#include "wire/base/result.h"

namespace cli {

struct LocalNode {
  int id = 0;
  bool is_controller = false;
  cluster::config::Properties properties;        // of its first start
  cluster::config::Properties later_properties;  // of the others
};

struct Supervision {
  // Nothing of the nodes outlasts them, so the end of the cluster kills them at once.
  bool is_disposable = false;
  // A node that served has ended without a command.  The text says how.
  std::function<void(const std::string&)> when_node_is_lost = {};
};

class LocalCluster {
 public:
  // `run` is about the whole cluster: its `when_ready` is called once, when all nodes have started.
  LocalCluster(std::vector<LocalNode> nodes, uint16_t port, BrokerRun run,
               Supervision supervision = {});
  ~LocalCluster();
  LocalCluster(const LocalCluster&) = delete;
  LocalCluster& operator=(const LocalCluster&) = delete;

  // Until SIGINT, SIGTERM, SIGHUP or the end of a parent, or until all nodes have ended without a
  // command.  Returns the exit code.
  int run();

 private:
  // kOpen: the node has its ports and directories, and does not serve yet.
  enum class State : uint8_t { kEnded, kStarting, kOpen, kServing, kEnding };
  // What a node tells the supervisor.
  struct Progress {
    pid_t pid = 0;
    State state = State::kEnded;
  };
  struct Process {
    LocalNode node;
    State state = State::kEnded;
    bool is_paused = false;
    bool was_told_to_end = false;
    pid_t pid = 0;
    int output = -1;   // what it says on stderr
    std::string line;  // as far as it is there
    std::string error;
    std::string end;  // how it has ended

    bool is_active() const {
      return state != State::kEnded && state != State::kEnding && !is_paused;
    }
  };
  // A command whose sender waits until it is done.
  struct PendingCommand {
    int connection = -1;
    bool is_start = false;
    std::vector<Process*> processes;
    int64_t deadline_ms = 0;
  };

  wire::Status open();
  void begin(Process& process);
  [[noreturn]] void be_node(const Process& process, int output);
  void wait();
  void take_signals();
  void take_progress();
  void take_ended();
  void on_ended(Process& process, int status);
  void pass_on_output(Process& process);
  void take_command();
  // The response, or nothing if the command is pending.
  std::string obey(std::string_view command, int connection);
  void apply(std::string_view verb, Process& process);
  void finish_commands();
  // Empty while the command is not done.
  std::string outcome_of_start(const PendingCommand& command) const;
  static std::string outcome_of_end(const PendingCommand& command);
  void look_at_parents();
  void stop_all(int signal);
  bool any_runs() const;
  bool has_quorum() const;
  void close_descriptors();

  std::vector<Process> processes_;  // never resized
  const uint16_t port_;
  const BrokerRun run_;
  const Supervision supervision_;
  std::vector<std::optional<std::string>> parent_starts_;
  std::vector<PendingCommand> commands_;
  int signals_ = -1;
  int control_ = -1;
  int progress_[2] = {-1, -1};
  bool has_started_ = false;
  bool is_stopping_ = false;
  int exit_code_ = 0;
};

// Has the cluster on `port` obey "kill 2" or "kill all" (or stop, start, pause).  Returns what it says
// when that is done.
wire::Result<std::string> command_local_cluster(uint16_t port, const std::string& command);

}  // namespace cli
