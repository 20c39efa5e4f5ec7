// What libproc tells of a process.  The results are empty if it has ended, or is another user's.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include <libproc.h>
#include <sys/proc_info.h>

namespace os {

// REQUIRES: `Info` is the structure of `flavor`.
template <typename Info>
std::optional<Info> process_info(pid_t process, int flavor) {
  Info info{};
  if (::proc_pidinfo(process, flavor, 0, &info, sizeof(info)) != sizeof(info)) return std::nullopt;
  return info;
}

std::vector<proc_fdinfo> descriptors_of(pid_t process);
std::string program_path_of(pid_t process);

}  // namespace os
