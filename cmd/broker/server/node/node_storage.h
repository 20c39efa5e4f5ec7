// The disks of a node: its identity, its log directories, and their periodic work.
//
// Formats and locks the directories, loads and closes the logs, watches that the directories are in
// place, and runs checkpoints, retention and the cleaner.  A controller without the role `broker` has
// only its metadata directory.  Lives on shard 0.
#pragma once

#include <memory>

#include "cluster/config/broker_config.h"
#include "cmd/broker/api/services.h"
#include "cmd/broker/server/node/format.h"
#include "cmd/broker/server/node/machine.h"
#include "cmd/broker/server/node/node_threads.h"
#include "storage/directory/log_directory.h"
#include "storage/kv/key_value_store.h"

namespace storage {
class LogDirectories;
}

namespace server {

class MemoryDisk;

class NodeStorage {
 public:
  // All of these outlive the storage.
  struct Ports {
    const cluster::config::BrokerConfig& config;
    Machine& machine;
    const NodeThreads& threads;
    api::Services& services;
    const wire::Clock& clock;  // the machine's, or the test clock
  };

  explicit NodeStorage(Ports ports);
  ~NodeStorage();
  NodeStorage(const NodeStorage&) = delete;
  NodeStorage& operator=(const NodeStorage&) = delete;

  // Reads the identity, or formats the directories, and locks them.  Blocks.
  wire::Status open();
  // Opens and recovers every log, with the topic configs of the current image.  Until `done` is called,
  // directories() belongs to another thread.
  void load_logs(wire::Callback<void(wire::Status)> done);
  // Blocks until the threads of the load, if any, have ended.
  void end_loading();
  bool has_logs() const { return has_logs_; }
  // Starts the watch of the directories and, on a broker, checkpoints, retention and the cleaner.
  // `watch_metadata_log` is part of the watch, and is told whether that log is in none of log.dirs.
  void start_tasks(wire::Callback<void(bool)> watch_metadata_log);
  void stop_retention();
  // REQUIRES: no job of the cleaner runs.
  void stop_cleaner();
  // Closes the logs and writes the clean-shutdown files.  Blocks.  REQUIRES: load_logs(); no disk job
  // works on a log, and nothing uses one afterwards.
  wire::Status close_logs(int64_t broker_epoch);

  // Applies cordoned.log.dirs of the current image.  Returns the online directories that it names.
  std::vector<wire::Uuid> cordon_directories();
  // Why the node cannot go on without this failed directory; nothing if it can.
  std::optional<wire::Error> fatal_error_for(const storage::LogDirectory& directory) const;

  const Identity& identity() const { return identity_; }
  storage::StorageServices& services() { return storage_; }
  const std::shared_ptr<const storage::DirectoryLock>& metadata_lock() const {
    return metadata_lock_;
  }
  // How many threads load the logs.
  int recovery_threads() const;
  // REQUIRES of these two: the role `broker`.
  storage::LogDirectories& directories() { return *directories_; }
  storage::KeyValueStore& store() { return *store_; }

 private:
  wire::Status open_log_directories();
  wire::Status lock_metadata_directory();
  void schedule_watch();
  void schedule_checkpoint();
  void continue_checkpoint();
  void schedule_retention(wire::DurationMs delay_ms);
  void start_cleaner();
  cluster::config::Layers layers() const;

  const Ports ports_;
  const cluster::config::BrokerConfig& config_;
  cluster::Timers& timers_;
  storage::StorageServices storage_;
  Identity identity_;
  std::shared_ptr<const storage::DirectoryLock> metadata_lock_;
  std::unique_ptr<storage::LogDirectories> directories_;
  std::unique_ptr<storage::KeyValueStore> store_;
  std::unique_ptr<MemoryDisk> memory_disk_;  // It is null unless the logs are in memory.

  // While the logs load: one thread, and those that help it.
  std::unique_ptr<ThreadPool> loading_;
  std::unique_ptr<ThreadPool> recovery_;
  bool has_logs_ = false;
  wire::Callback<void(bool)> watch_metadata_log_;
  cluster::Timer watch_timer_;
  cluster::Timer checkpoint_timer_;
  cluster::Timer retention_timer_;
};

// The error with which a node ends when the directory of its metadata log fails.
wire::Error metadata_log_failure(const cluster::config::BrokerConfig& config,
                                 const wire::Error& why);
// The same at a start, for an error of the disk.  Other errors name their own way out.
wire::Error metadata_open_failure(const cluster::config::BrokerConfig& config,
                                  const wire::Error& why);

}  // namespace server
