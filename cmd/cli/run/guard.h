// Splits `odradek run` into two processes, so that nothing is left if either is killed.
//
//   guard            the process that the user has started: it only relays signals
//     worker         starts and ends the rest
//       command      in the process group of both, so that it has the terminal
//       supervisor   local_cluster.h; it and its nodes have groups of their own, which Ctrl-C spares
//
// Both adopt orphans, so each finds all that the command has started.  Each has one thread.
#pragma once

#include <array>
#include <functional>
#include <utility>
#include <vector>

#include <sys/types.h>

#include "cmd/platform/os/descriptor.h"
#include "wire/base/result.h"

namespace cli {

struct ProcessPipe {
  static wire::Result<ProcessPipe> open();

  os::Descriptor reader;  // does not block
  os::Descriptor writer;
};

// The signals of the worker: its own, and those that the guard relays.
class WorkerSignals {
 public:
  struct Received {
    int number = 0;
    // Guard and worker both got it, so it went to their process group, as those of a terminal do.
    bool is_for_group = false;
  };

  WorkerSignals(os::Descriptor queue, os::Descriptor relay)
      : queue_(std::move(queue)), relay_(std::move(relay)) {}

  // One is readable when take() has news, and when a child has ended.
  std::array<int, 2> descriptors() const { return {queue_.get(), relay_.get()}; }
  std::vector<Received> take();

  // The last SIGINT, SIGTERM or SIGHUP that take() has returned; 0 before the first.
  int stop_signal() const { return stop_signal_; }
  // Whether take() has found that the guard was killed.
  bool is_abandoned() const { return !relay_.is_open(); }

 private:
  os::Descriptor queue_;
  os::Descriptor relay_;
  int stop_signal_ = 0;
};

// Runs `work` in the worker, and returns its exit code.  The end of one of `parents` counts as SIGTERM.
int run_guarded(const std::vector<pid_t>& parents, const std::function<int(WorkerSignals&)>& work);

// Forks a child of the worker, which is killed when that ends.  It exits with the result of `body`.
wire::Result<pid_t> fork_child(const std::function<int()>& body);
// For such a child, which begins with the worker's signals blocked.
void unblock_signals();

// What a shell makes of a status of waitpid().
int shell_exit_code(int status);

}  // namespace cli
