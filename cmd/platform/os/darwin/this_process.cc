#include <climits>

#include <sys/sysctl.h>
#include <unistd.h>
#include <uv.h>

#include "cmd/platform/os/process_limits.h"
#include "cmd/platform/os/spawning.h"
#include "cmd/platform/os/worker_thread.h"

namespace os {

// setrlimit() accepts an infinite limit, which would turn off all budgets of descriptors.
rlim_t descriptor_cap() {
  int cap = 0;
  size_t size = sizeof(cap);
  if (::sysctlbyname("kern.maxfilesperproc", &cap, &size, nullptr, 0) != 0) return OPEN_MAX;
  return static_cast<rlim_t>(cap);
}

size_t processors_of_affinity() {
  return uv_available_parallelism();
}

void name_this_thread(const char* name) {
  pthread_setname_np(name);
}

int isolate_descriptors(posix_spawn_file_actions_t& files) {
  posix_spawn_file_actions_addinherit_np(&files, STDOUT_FILENO);
  posix_spawn_file_actions_addinherit_np(&files, STDERR_FILENO);
  return POSIX_SPAWN_CLOEXEC_DEFAULT;
}

}  // namespace os
