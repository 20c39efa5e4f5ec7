// Keeps the allocator's free memory from filling a small container.
//
// The allocator keeps what was freed for some seconds, which saves page faults.  With large requests on
// several threads that can double the memory of the process.  So a thread watches the process, and has the
// allocator keep nothing while half of the limit is in use.
#pragma once

#include <cstddef>
#include <future>
#include <optional>

#include <pthread.h>

namespace os {

class FreeMemoryGuard {
 public:
  // It does nothing under a limit that is far above what the allocator keeps.
  explicit FreeMemoryGuard(size_t limit_bytes);
  ~FreeMemoryGuard();
  FreeMemoryGuard(const FreeMemoryGuard&) = delete;
  FreeMemoryGuard& operator=(const FreeMemoryGuard&) = delete;

 private:
  std::promise<void> stop_;
  std::optional<pthread_t> thread_;
};

}  // namespace os
