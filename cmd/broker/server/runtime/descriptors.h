// How the process's file descriptors are shared out (RLIMIT_NOFILE, which `serve` has raised to what
// the system allows).
#pragma once

#include <algorithm>
#include <climits>
#include <cstddef>
#include <cstdint>

#include <sys/resource.h>

#include "storage/fs/descriptor_cache.h"

namespace server {

// SIZE_MAX if there is no limit.
inline size_t descriptor_limit() {
  rlimit limit{};
  if (getrlimit(RLIMIT_NOFILE, &limit) != 0 || limit.rlim_cur == RLIM_INFINITY) return SIZE_MAX;
  return limit.rlim_cur;
}

// A quarter is kept for segments and indexes.
inline size_t descriptors_for_connections() {
  return descriptor_limit() / 4 * 3;
}

// Log files take a half at most, and less when they find that only an eighth is free.
inline storage::DescriptorCache::Limits descriptors_for_logs() {
  const size_t limit = std::min<size_t>(descriptor_limit(), INT_MAX);
  return {.open_files_max = limit / 2, .scarce_descriptor = static_cast<int>(limit / 8 * 7)};
}

// Clients take none of the last ones, whoever has the others: a log whose file cannot be opened takes its
// whole directory offline.
inline size_t descriptors_never_for_connections() {
  return descriptor_limit() / 16;
}

// Logs whose files may stay open from their recovery to their first sync: three files each, of that
// quarter.
inline size_t unsynced_logs_max() {
  return descriptor_limit() / 4 / 3;
}

}  // namespace server
