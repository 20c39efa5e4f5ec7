// How much memory this process may use: that of the machine, or what its control group allows.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

namespace os {

size_t memory_of_process();

// The least limit of the control groups that /proc/self/cgroup names, with the files of groups below
// `root`; SIZE_MAX if there is none.
size_t memory_limit_of_groups(const std::string& groups, const std::string& root);

}  // namespace os
