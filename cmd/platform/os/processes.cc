#include "cmd/platform/os/processes.h"

#include <sys/wait.h>

namespace os {

std::vector<pid_t> child_processes() {
  std::vector<pid_t> processes = all_processes();
  std::erase_if(processes, [](pid_t process) {
    siginfo_t info{};
    return ::waitid(P_PID, static_cast<id_t>(process), &info, WEXITED | WNOHANG | WNOWAIT) != 0;
  });
  return processes;
}

}  // namespace os
