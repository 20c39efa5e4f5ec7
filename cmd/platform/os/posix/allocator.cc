// POSIX has no way to tune the allocator.
#include "cmd/platform/os/allocator.h"

namespace os {

void join_freed_blocks() {}
void return_free_memory() {}
void return_unused_memory() {}
void set_keeps_free_memory(bool /*keeps*/) {}

size_t anonymous_bytes() {
  return 0;
}

}  // namespace os
