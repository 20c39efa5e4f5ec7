#include "cmd/platform/os/child_process.h"

#include <csignal>

#include <sys/prctl.h>

#include "cmd/platform/os/processes.h"

namespace os {

void end_with_parent() {
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
}

void adopt_orphans() {
  ::prctl(PR_SET_CHILD_SUBREAPER, 1);
}

}  // namespace os
