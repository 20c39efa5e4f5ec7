// The thread pools of a node.  Each kind of blocking work has its own, so that none delays the syncs
// that producers wait for.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "cmd/broker/server/node/machine.h"
#include "cmd/broker/server/runtime/thread_pool.h"
#include "storage/directory/storage_services.h"

namespace server {

class NodeThreads {
 public:
  NodeThreads(Machine& machine, const std::vector<std::string>& log_directories);

  // The directory of the metadata log has its own, unless it is a log directory.
  storage::DirectoryThreads of(const std::string& directory) const;
  // Its jobs use no open log, so the logs are closed without waiting for them.
  ThreadPool& scrub_of(const std::string& directory) const { return *find(directory).scrub; }

  // Blocks until no job works on an open log.
  void finish_log_jobs() const;
  void stop() const;

  const std::unique_ptr<ThreadPool> disk;        // syncs and checkpoints
  const std::unique_ptr<ThreadPool> reads;       // short work of requests, in no log directory
  const std::unique_ptr<ThreadPool> validation;  // decompresses produced batches
  const std::unique_ptr<ThreadPool> logins;      // steps of logins that may block: Kerberos
  const std::unique_ptr<ThreadPool> groups;      // assignments and regular expressions
  const std::unique_ptr<ThreadPool> cleaner;

 private:
  struct OfDirectory {
    std::string path;
    std::unique_ptr<ThreadPool> reads;    // that miss the page cache
    std::unique_ptr<ThreadPool> removal;  // of deleted files
    std::unique_ptr<ThreadPool> checks;   // of old records in the page cache
    std::unique_ptr<ThreadPool> follower_checks;
    std::unique_ptr<ThreadPool> scrub;
  };

  const OfDirectory& find(const std::string& directory) const;

  std::vector<OfDirectory> directories_;  // the last one has no path
};

}  // namespace server
