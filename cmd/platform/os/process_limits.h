// The limits that the system sets for this process.
#pragma once

#include <cstddef>

#include <sys/resource.h>

namespace os {

// Each connection, segment and index needs a file descriptor: as many as the system allows.
void raise_descriptor_limit();

// The limit that holds even if RLIMIT_NOFILE is higher; RLIM_INFINITY if there is none.
rlim_t descriptor_cap();

// The processors on which this process may run, whatever its quota is.  At least 1.
size_t processors_of_affinity();

}  // namespace os
