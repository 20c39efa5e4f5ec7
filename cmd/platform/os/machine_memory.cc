#include "cmd/platform/os/machine_memory.h"

#include <algorithm>
#include <fstream>

#include <unistd.h>

#include "cmd/platform/os/control_groups.h"

namespace os {
namespace {

// "max", or a file that is not there, is no limit.
size_t limit_in(const std::string& path) {
  std::ifstream file(path);
  size_t bytes = 0;
  return file >> bytes ? bytes : SIZE_MAX;
}

}  // namespace

size_t memory_limit_of_groups(const std::string& groups, const std::string& root) {
  size_t least = SIZE_MAX;
  for (const auto& [folder, is_version_2] : control_groups(groups, root, "memory"))
    least = std::min(least,
                     limit_in(folder + (is_version_2 ? "/memory.max" : "/memory.limit_in_bytes")));
  return least;
}

// Not uv_get_constrained_memory(): it does not look at the groups above the process's own.
size_t memory_of_process() {
  const size_t of_machine =
      static_cast<size_t>(sysconf(_SC_PHYS_PAGES)) * static_cast<size_t>(sysconf(_SC_PAGESIZE));
  return std::min(of_machine, memory_limit_of_groups(own_control_groups(), kControlGroupsRoot));
}

}  // namespace os
