#include "cmd/platform/os/process_limits.h"

#include <algorithm>

namespace os {

void raise_descriptor_limit() {
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return;
  limit.rlim_cur = std::min(limit.rlim_max, descriptor_cap());
  ::setrlimit(RLIMIT_NOFILE, &limit);
}

}  // namespace os
