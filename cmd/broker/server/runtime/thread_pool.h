// Threads for work that blocks.  The program's are in disk_pool.h; the simulation runs the jobs on its
// one thread.
#pragma once

#include <cstdint>

#include "storage/disk_executor.h"

namespace server {

class ThreadPool : public storage::DiskExecutor {
 public:
  enum class Priority : uint8_t {
    kNormal,
    kLow,  // gets the processor when it is idle
  };

  // Blocks until the `work` of every job has run.  Their `done` is left to the event loop.
  virtual void finish_jobs() = 0;
  // Ends the threads.  No `work` that was submitted before runs after this returns.
  virtual void stop() = 0;
};

}  // namespace server
