#include "cmd/platform/os/processors.h"

#include <algorithm>
#include <cstdint>
#include <fstream>

#include "cmd/platform/os/control_groups.h"
#include "cmd/platform/os/process_limits.h"

namespace os {
namespace {

// "max", -1, or a file that is not there, is no limit.
size_t processor_limit_of(const ControlGroup& group) {
  int64_t quota_us = 0;
  int64_t period_us = 0;
  if (group.is_version_2) {
    std::ifstream(group.folder + "/cpu.max") >> quota_us >> period_us;
  } else {
    std::ifstream(group.folder + "/cpu.cfs_quota_us") >> quota_us;
    std::ifstream(group.folder + "/cpu.cfs_period_us") >> period_us;
  }
  if (quota_us <= 0 || period_us <= 0) return SIZE_MAX;
  return static_cast<size_t>(std::max<int64_t>(quota_us / period_us, 1));
}

}  // namespace

size_t processor_limit_of_groups(const std::string& groups, const std::string& root) {
  size_t least = SIZE_MAX;
  for (const ControlGroup& group : control_groups(groups, root, "cpu"))
    least = std::min(least, processor_limit_of(group));
  return least;
}

size_t processors_of_process() {
  return std::min(processors_of_affinity(),
                  processor_limit_of_groups(own_control_groups(), kControlGroupsRoot));
}

}  // namespace os
