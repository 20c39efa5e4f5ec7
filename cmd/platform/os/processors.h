// How many processors this process can keep busy: those of its affinity, or what its control group allows.
#pragma once

#include <cstddef>
#include <string>

namespace os {

// At least 1.
size_t processors_of_process();

// The least quota of the control groups that /proc/self/cgroup names, in whole processors and at least 1;
// SIZE_MAX if there is none.
size_t processor_limit_of_groups(const std::string& groups, const std::string& root);

}  // namespace os
