#include "cmd/platform/os/allocator.h"

#include <cstddef>

#include <malloc.h>

// A program has one of the two allocators.  A strong reference would link the other one, too.
#pragma weak mallopt
#pragma weak malloc_trim
extern "C" {
[[gnu::weak]] int mallctl(const char* name, void* old_value, size_t* old_size, void* new_value,
                          size_t new_size);
// jemalloc reads this, and then the environment variable MALLOC_CONF.  By default it has four arenas for
// each processor of the host, and each keeps free memory for ten seconds.  Huge pages would add 2 MiB to each.
const char* malloc_conf = "narenas:4,dirty_decay_ms:2000,thp:never";
}

namespace os {
namespace {

// 4096 is MALLCTL_ARENAS_ALL.  These commands have no arguments, and cannot fail.
constexpr const char* kPurgeAllArenas = "arena.4096.purge";
constexpr const char* kDecayAllArenas = "arena.4096.decay";

bool has_jemalloc() {
  return &::mallctl != nullptr;
}

}  // namespace

void join_freed_blocks() {
  if (!has_jemalloc()) ::mallopt(M_MXFAST, 0);
}

void return_free_memory() {
  has_jemalloc() ? ::mallctl(kPurgeAllArenas, nullptr, nullptr, nullptr, 0) : ::malloc_trim(0);
}

void return_unused_memory() {
  if (has_jemalloc()) ::mallctl(kDecayAllArenas, nullptr, nullptr, nullptr, 0);
}

}  // namespace os
