// The logs of moves between directories (KIP-113).  A future log is a log of its own, in
// <topic>-<partition>.<uuid>-future of the other directory.  The cleaner leaves a log alone while it
// has one.
#pragma once

#include <memory>

#include "storage/manager/log_cleanup.h"
#include "storage/manager/log_creator.h"
#include "storage/manager/log_remover.h"
#include "storage/manager/log_table.h"
#include "storage/manager/promotions.h"

namespace storage {

class FutureLogs {
 public:
  FutureLogs(LogTable& table, SyncQueue& sync_queue, Promotions& promotions, LogCleanup& cleanup,
             LogCreator& creator, LogRemover& remover)
      : table_(table),
        sync_queue_(sync_queue),
        promotions_(promotions),
        cleanup_(cleanup),
        creator_(creator),
        remover_(remover) {}

  // An empty future log.  REQUIRES: the log is in another directory, and has no future log.
  wire::Result<Log*> create(const TopicPartition& name, LogDirectory& directory);
  // Whether the start has found a future log.  REQUIRES: the log was claimed.
  bool may_resume(const TopicPartition& name) const;
  // That future log, or null.  It is emptied if it is suspect, or cannot be compared with the log by
  // leader epochs.
  Log* resume(const TopicPartition& name);
  // Deletes the future log, if there is one.
  void discard(const TopicPartition& name);
  // The log has no future log from now on, but the files stay for the next start.
  void suspend(const TopicPartition& name);
  // Syncs the future log and its checkpoints.  REQUIRES: there is one.
  void sync(const TopicPartition& name, wire::Callback<void(wire::Status)> done);
  // Whether the future log has the log's offsets, and a power cut would leave it all that it would
  // leave the log.  False if either is suspect.
  bool may_promote(const TopicPartition& name) const;
  // The future log replaces the log, which is destroyed.  After an error the log's directory is
  // offline, and both logs are as before.  REQUIRES: may_promote(name).
  wire::Result<Log*> promote(const TopicPartition& name);

 private:
  using Unclaimed = LogTable::Unclaimed;

  Log* add(std::unique_ptr<Log> future);

  LogTable& table_;
  SyncQueue& sync_queue_;
  Promotions& promotions_;
  LogCleanup& cleanup_;
  LogCreator& creator_;
  LogRemover& remover_;
};

}  // namespace storage
