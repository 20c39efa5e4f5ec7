#include "cmd/platform/os/control_groups.h"

#include <fstream>
#include <sstream>

#include <fmt/core.h>

namespace os {

std::string own_control_groups() {
  std::ostringstream text;
  text << std::ifstream("/proc/self/cgroup").rdbuf();
  return text.str();
}

std::vector<ControlGroup> control_groups(const std::string& text, const std::string& root,
                                         std::string_view controller) {
  std::vector<ControlGroup> groups;
  std::istringstream lines(text);
  // <number>:<controllers>:<group>; version 2 names no controllers.
  for (std::string line; std::getline(lines, line);) {
    const size_t first = line.find(':');
    const size_t second = line.find(':', first + 1);
    if (first == std::string::npos || second == std::string::npos) continue;
    const std::string controllers = fmt::format(",{},", line.substr(first + 1, second - first - 1));
    const bool is_version_2 = second == first + 1;
    if (!is_version_2 && controllers.find(fmt::format(",{},", controller)) == std::string::npos)
      continue;
    const std::string mount = is_version_2 ? root : fmt::format("{}/{}", root, controller);
    std::string group = line.substr(second + 1);
    while (true) {
      groups.push_back({mount + group, is_version_2});
      const size_t slash = group.rfind('/');
      if (slash == std::string::npos) break;
      group.resize(slash);
    }
  }
  return groups;
}

}  // namespace os
