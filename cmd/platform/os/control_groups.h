// The control groups that limit this process, of both versions.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace os {

inline constexpr char kControlGroupsRoot[] = "/sys/fs/cgroup";

struct ControlGroup {
  std::string folder;
  bool is_version_2 = false;
};

// The text of /proc/self/cgroup.
std::string own_control_groups();

// The groups of such a text that `controller` may limit, and the groups above them.  Their folders are
// below `root`.
std::vector<ControlGroup> control_groups(const std::string& text, const std::string& root,
                                         std::string_view controller);

}  // namespace os
