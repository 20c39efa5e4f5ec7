// POSIX has no way to tune the allocator.
#include "cmd/platform/os/allocator.h"

namespace os {

void join_freed_blocks() {}
void return_free_memory() {}
void return_unused_memory() {}

}  // namespace os
