// What one log still owes the disk: made by LogSyncs::begin_sync(), run on the DiskExecutor, handed back
// to LogSyncs::complete_sync().  The journal has its syncs run in the same way.
//
// It holds the files open by itself, so the log may go on appending, roll, or be deleted meanwhile.
#pragma once

#include <atomic>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "storage/directory/directory_lock.h"
#include "storage/fs/file_system.h"
#include "storage/segment/file_edit.h"
#include "wire/base/bytes.h"
#include "wire/base/clock.h"
#include "wire/base/latency_histogram.h"
#include "wire/base/result.h"
#include "wire/base/types.h"

namespace storage {

// Deferred writes of one file: the arguments of File::make_writes().
struct FileWrites {
  std::shared_ptr<File> file;
  WriteMark last = 0;
  Caching caching = Caching::kKeep;
};

class SyncWork {
 public:
  // `lock`: of the log directory, which must still be there for the work to succeed; may be null.
  SyncWork(FileSystem& files, std::shared_ptr<const DirectoryLock> lock)
      : files_(&files), lock_(std::move(lock)) {}

  // Blocks.  Call it once, on any thread.
  void run();
  // The same, and measures how long the disk takes.
  void run_timed(const wire::Clock& clock);
  // Adds nothing unless run_timed() has ended.
  void add_time_to(wire::LatencyHistogram& times) const;
  // The log is about to give up its path, which another log may take: the work writes nothing more.
  // On the shard, also while it runs.
  void abandon();

  // Everything below this offset is durable if the work succeeds.
  wire::Offset up_to() const { return up_to_; }
  const wire::Status& result() const { return result_; }

 private:
  friend class Journal;
  friend class LogSyncs;

  // What the work writes.  Most only sync.
  struct Changes {
    std::string directory;
    bool syncs_names_first = false;  // a truncation's marker
    std::vector<FileEdit> edits;
    wire::Bytes epochs;
    std::string epochs_temporary;  // a name that no other work has; empty: no epochs to write
    std::atomic<bool> abandoned = false;
  };

  wire::Status run_all();
  wire::Status apply_edits();
  wire::Status replace_epochs();

  FileSystem* files_;
  std::shared_ptr<const DirectoryLock> lock_;
  wire::Offset up_to_ = 0;
  int64_t appended_bytes_ = 0;  // of the log, up to there
  bool is_checkpoint_ = false;
  std::vector<FileWrites> write_;
  std::vector<std::shared_ptr<File>> sync_;
  std::vector<std::string> directories_;
  std::shared_ptr<Changes> changes_;
  wire::Status result_;
  std::optional<uint64_t> duration_micros_;
};

}  // namespace storage
