#include "cmd/platform/os/darwin/process_info.h"

#include <algorithm>
#include <array>

namespace os {

std::vector<proc_fdinfo> descriptors_of(pid_t process) {
  const auto count_of = [](int bytes) {
    return static_cast<size_t>(std::max(bytes, 0)) / sizeof(proc_fdinfo);
  };
  const int room = ::proc_pidinfo(process, PROC_PIDLISTFDS, 0, nullptr, 0);
  if (room <= 0) return {};
  std::vector<proc_fdinfo> descriptors(count_of(room));
  descriptors.resize(
      count_of(::proc_pidinfo(process, PROC_PIDLISTFDS, 0, descriptors.data(), room)));
  return descriptors;
}

std::string program_path_of(pid_t process) {
  std::array<char, PROC_PIDPATHINFO_MAXSIZE> path{};
  return ::proc_pidpath(process, path.data(), path.size()) > 0 ? path.data() : "";
}

}  // namespace os
