// Takes logs out of service.  It renames their folders at once, and removes those of deleted logs later.
// An error takes the log's directory offline.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "storage/manager/directory_set.h"
#include "storage/manager/log_cleanup.h"
#include "storage/manager/promotions.h"
#include "storage/sync/sync_queue.h"

namespace storage {

class LogRemover {
 public:
  LogRemover(StorageServices& services, DirectorySet& directories, SyncQueue& sync_queue,
             Promotions& promotions, LogCleanup& cleanup)
      : services_(services),
        directories_(directories),
        sync_queue_(sync_queue),
        promotions_(promotions),
        cleanup_(cleanup) {}

  // The folder becomes <topic>-<partition>.<uuid>-delete.
  wire::Status delete_log(std::unique_ptr<Log> log, wire::DurationMs delay_ms);
  // The folder becomes <topic>-<partition>.<uuid>-stray, and stays on the disk.
  void set_aside(std::unique_ptr<Log> log, std::string_view reason);
  // Tells all that refer to the log that it is about to be destroyed.
  void forget(Log& log);

  void remove_later(LogDirectory& directory, std::string path, wire::DurationMs delay_ms);
  // For a folder that the last process has left.  It is due at once.
  void add_leftover(LogDirectory& directory, std::string path) {
    removals_.push_back({&directory, std::move(path)});
  }
  // Removes the folders whose delay is over, in jobs.
  void remove_due();
  void remove_all_now();

 private:
  struct Removal {
    LogDirectory* directory = nullptr;
    std::string path;
    wire::DurationMs due_ms = 0;
  };

  // Destroys the log and gives its directory the suffix.  Returns the new path.
  wire::Result<std::string> rename_away(std::unique_ptr<Log> log, std::string_view suffix);

  StorageServices& services_;
  DirectorySet& directories_;
  SyncQueue& sync_queue_;
  Promotions& promotions_;
  LogCleanup& cleanup_;
  std::vector<Removal> removals_;
};

}  // namespace storage
