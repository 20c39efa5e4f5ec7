// The thread pools of a node.  Each kind of blocking work has its own, so that none delays the syncs
// that producers wait for.
#pragma once

#include <memory>

#include "cmd/server/node/machine.h"
#include "cmd/server/runtime/thread_pool.h"

namespace server {

struct NodeThreads {
  NodeThreads(Machine& machine, size_t log_directories);

  // Blocks until no job works on an open log.
  void finish_log_jobs() const;
  void stop() const;

  const std::unique_ptr<ThreadPool> disk;        // syncs and checkpoints
  const std::unique_ptr<ThreadPool> reads;       // fetches that miss the page cache
  const std::unique_ptr<ThreadPool> validation;  // decompresses produced batches
  const std::unique_ptr<ThreadPool> logins;      // steps of logins that may block: Kerberos
  const std::unique_ptr<ThreadPool> groups;      // assignments and regular expressions
  const std::unique_ptr<ThreadPool> cleaner;
  const std::unique_ptr<ThreadPool> removal;  // of deleted files
};

}  // namespace server
