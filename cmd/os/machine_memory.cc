#include "cmd/os/machine_memory.h"

#include <algorithm>
#include <fstream>
#include <sstream>
#include <string_view>

#include <malloc.h>
#include <unistd.h>

namespace os {
namespace {

// "max", or a file that is not there, is no limit.
size_t limit_in(const std::string& path) {
  std::ifstream file(path);
  size_t bytes = 0;
  return file >> bytes ? bytes : SIZE_MAX;
}

// The group's and those of the groups that it is in.
size_t least_limit(const std::string& root, std::string group, std::string_view file) {
  size_t least = SIZE_MAX;
  while (true) {
    least = std::min(least, limit_in(root + group + "/" + std::string(file)));
    const size_t slash = group.rfind('/');
    if (slash == std::string::npos) return least;
    group.resize(slash);
  }
}

}  // namespace

size_t memory_limit_of_groups(const std::string& groups, const std::string& root) {
  size_t least = SIZE_MAX;
  std::istringstream lines(groups);
  // <number>:<controllers>:<group>; version 2 names no controllers.
  for (std::string line; std::getline(lines, line);) {
    const size_t first = line.find(':');
    const size_t second = line.find(':', first + 1);
    if (first == std::string::npos || second == std::string::npos) continue;
    const std::string controllers = line.substr(first + 1, second - first - 1);
    const std::string group = line.substr(second + 1);
    if (controllers.empty()) {
      least = std::min(least, least_limit(root, group, "memory.max"));
    } else if (controllers == "memory") {
      least = std::min(least, least_limit(root + "/memory", group, "memory.limit_in_bytes"));
    }
  }
  return least;
}

// Not uv_get_constrained_memory(): it does not look at the groups above the process's own.
size_t memory_of_process() {
  const size_t of_machine =
      static_cast<size_t>(sysconf(_SC_PHYS_PAGES)) * static_cast<size_t>(sysconf(_SC_PAGESIZE));
  std::ostringstream groups;
  groups << std::ifstream("/proc/self/cgroup").rdbuf();
  return std::min(of_machine, memory_limit_of_groups(groups.str(), "/sys/fs/cgroup"));
}

void return_free_memory() {
  ::malloc_trim(0);
}

}  // namespace os
