// The file systems that this process sees.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace os {

// A folder in memory that everybody may write to, also where the root is read-only.
inline constexpr std::string_view kSharedMemoryFolder = "/dev/shm";

// In the form of mountinfo in proc(5).  Empty if it cannot be read.
std::string read_mount_table();
// What the user is told then.
inline constexpr std::string_view kNoMountTable =
    "cannot read /proc/self/mountinfo, which tells where the volumes are: mount /proc";

// Differs between the containers that run on a machine.  0 if it is not known.
uint64_t mount_namespace_id();

}  // namespace os
