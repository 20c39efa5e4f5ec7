// Once a second: sweeps the logs, has the dirty ones synced, then writes the checkpoints that have
// changed.  Where many logs are dirty, those with little to sync take turns: each has its own every
// few seconds.  With a journal there are more turns.
#pragma once

#include <optional>
#include <vector>

#include "storage/manager/directory_set.h"
#include "storage/manager/log_table.h"
#include "storage/sync/sync_queue.h"
#include "wire/base/hash_map.h"

namespace storage {

class LogSweeper {
 public:
  LogSweeper(DirectorySet& directories, const LogTable& table, SyncQueue& sync_queue)
      : directories_(directories), table_(table), sync_queue_(sync_queue) {}

  void begin_round();
  // Sweeps at most so many logs.  True until the round is done.
  bool continue_round(size_t logs_max);

 private:
  struct Progress {
    std::vector<TopicPartition> resting;  // logs whose sweep of this minute is still to come
    std::optional<size_t> unswept;        // of the active logs, during a round
  };

  // Sweeps the log, and asks for its checkpoint if it needs one.
  void tend(Log& log);
  bool has_its_turn(const Log& log) const;

  DirectorySet& directories_;
  const LogTable& table_;
  SyncQueue& sync_queue_;
  wire::HashMap<const LogDirectory*, Progress> progress_;
  unsigned rounds_ = 0;
  size_t dirty_ = 0;  // logs that the round under way has found to need a checkpoint
  size_t dirty_before_ = 0;
};

}  // namespace storage
