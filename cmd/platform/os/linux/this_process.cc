#include <algorithm>
#include <thread>

#include <sched.h>

#include "cmd/platform/os/process_limits.h"
#include "cmd/platform/os/spawning.h"
#include "cmd/platform/os/worker_thread.h"

namespace os {

rlim_t descriptor_cap() {
  return RLIM_INFINITY;
}

size_t processors_of_affinity() {
  cpu_set_t allowed;
  // It fails on a machine with more processors than the set has bits.
  if (sched_getaffinity(0, sizeof(allowed), &allowed) != 0)
    return std::max(std::thread::hardware_concurrency(), 1U);
  return static_cast<size_t>(CPU_COUNT(&allowed));
}

void name_this_thread(const char* name) {
  pthread_setname_np(pthread_self(), name);
}

// Linux opens a descriptor and marks it close-on-exec in one call.
int isolate_descriptors(posix_spawn_file_actions_t& /*files*/) {
  return 0;
}

}  // namespace os
