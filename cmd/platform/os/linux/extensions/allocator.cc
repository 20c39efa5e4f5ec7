#include "cmd/platform/os/allocator.h"

#include <cstddef>
#include <fstream>
#include <string>

#include <malloc.h>
#include <unistd.h>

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

template <typename Value>
Value read_option(const char* name) {
  Value value = 0;
  size_t size = sizeof(value);
  ::mallctl(name, &value, &size, nullptr, 0);
  return value;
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

void set_keeps_free_memory(bool keeps) {
  if (!has_jemalloc()) {
    if (!keeps) return_free_memory();
    return;
  }
  ssize_t decay_ms = keeps ? read_option<ssize_t>("opt.dirty_decay_ms") : 0;
  // This fails for an arena that no thread has used, which has nothing to return.
  for (auto arena = read_option<unsigned>("opt.narenas"); arena-- > 0;) {
    const std::string name = "arena." + std::to_string(arena) + ".dirty_decay_ms";
    ::mallctl(name.c_str(), nullptr, nullptr, &decay_ms, sizeof(decay_ms));
  }
}

size_t anonymous_bytes() {
  size_t mapped = 0;
  size_t resident = 0;
  size_t of_files = 0;
  std::ifstream pages("/proc/self/statm");
  if (!(pages >> mapped >> resident >> of_files)) return 0;
  return (resident - of_files) * static_cast<size_t>(::sysconf(_SC_PAGESIZE));
}

}  // namespace os
