// Applies cleanup.policy to all logs: owns the retention pass of each directory and the cleaner, and
// keeps the two from working on the same log.
#pragma once

#include <memory>

#include "storage/manager/directory_set.h"
#include "storage/manager/log_cleaner.h"
#include "storage/manager/log_table.h"
#include "storage/manager/retention_pass.h"
#include "storage/sync/sync_queue.h"
#include "wire/base/hash_map.h"

namespace storage {

class LogCleanup {
 public:
  LogCleanup(const DirectorySet& directories, const LogTable& table, SyncQueue& sync_queue)
      : directories_(directories), table_(table), sync_queue_(sync_queue) {}

  void start_cleaner(std::unique_ptr<LogCleaner> cleaner);
  // Null if none was started.
  LogCleaner* cleaner() const { return cleaner_.get(); }
  // Deletes what retention allows, in every log, and files whose delay is over.  False if a directory
  // goes on with it later.
  bool apply_retention();
  // A test has skipped time.  Call catch_up() afterwards until it is true: then retention and compaction
  // have done what is due.
  void on_time_skipped();
  bool catch_up();

 private:
  // Null if it is gone from there, or the cleaner has it.
  Log* find_for_retention(const TopicPartition& name, const LogDirectory& directory) const;

  const DirectorySet& directories_;
  const LogTable& table_;
  SyncQueue& sync_queue_;
  wire::HashMap<const LogDirectory*, std::unique_ptr<RetentionPass>> passes_;
  std::unique_ptr<LogCleaner> cleaner_;
  bool has_skipped_time_ = false;  // and not every log knows
};

}  // namespace storage
