#include "cmd/platform/os/child_process.h"

#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <optional>
#include <string>

#include <poll.h>
#include <sys/wait.h>
#include <unistd.h>

#include "cmd/platform/os/process_watch.h"
#include "cmd/platform/os/processes.h"
#include "wire/base/log.h"

namespace os {
namespace {

constexpr int kParentLookMs = 100;
// The limit may be a billion, and a process that forks has few.
constexpr int kInheritedDescriptorsMax = 16'384;

class RunningProcess {
 public:
  explicit RunningProcess(pid_t pid) : pid_(pid), start_(process_start(pid)) {}

  pid_t pid() const { return pid_; }
  bool runs() const { return start_ && process_start(pid_) == start_; }

 private:
  const pid_t pid_;
  const std::optional<std::string> start_;
};

[[noreturn]] void kill_after_parent(const RunningProcess& child, const RunningProcess& parent) {
  // Readers wait for the end of the child's pipes.
  for (int descriptor = 0; descriptor < kInheritedDescriptorsMax; ++descriptor) ::close(descriptor);
  while (child.runs() && parent.runs()) ::poll(nullptr, 0, kParentLookMs);
  if (child.runs()) ::kill(child.pid(), SIGKILL);
  std::_Exit(0);
}

}  // namespace

// Another process watches, because this one may be paused or become another program.  The watcher is a
// grandchild in a session of its own, so that no wait() finds it and no Ctrl-C ends it.
void end_with_parent() {
  const RunningProcess child(::getpid());
  const RunningProcess parent(::getppid());
  const pid_t starter = ::fork();
  if (starter == 0) {
    ::setsid();
    const pid_t watcher = ::fork();
    if (watcher == 0) kill_after_parent(child, parent);
    std::_Exit(watcher > 0 ? 0 : 1);
  }
  int status = 0;
  while (starter > 0 && ::waitpid(starter, &status, 0) < 0 && errno == EINTR) {
  }
  if (starter < 0 || status != 0) {
    wire::log::warn(
        "process {} will go on if its parent is killed, because no process can be started to watch "
        "it. Raise `ulimit -u`",
        child.pid());
  }
}

// POSIX gives all orphans to init.
void adopt_orphans() {}

}  // namespace os
