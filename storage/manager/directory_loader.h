// Finds and opens the logs of all directories at a start, and replays the journals.  After a crash
// several threads read side by side.
#pragma once

#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "storage/directory/partition_directory.h"
#include "storage/manager/directory_set.h"
#include "storage/manager/log_remover.h"
#include "storage/manager/log_table.h"
#include "storage/manager/stop_marks.h"
#include "storage/side_by_side.h"
#include "wire/base/hash_map.h"

namespace storage {

// Damage that no log's suspect mark covers.
struct DirectoryDamage {
  bool may_lack_records = false;
  std::set<TopicPartition> lost_logs;  // a checkpoint names them, and no directory has them
  wire::HashSet<const LogDirectory*> damaged_checkpoints;
};

class DirectoryLoader {
 public:
  using OptionsOf = wire::Callback<std::shared_ptr<const LogOptions>(const std::string& topic)>;
  // See LogDirectories::Options and LogDirectories::load().
  struct Options {
    std::string metadata_directory;
    size_t unsynced_logs_max;
    bool doubts_page_cache;
    OptionsOf options_of;
    Helpers helpers;
  };

  DirectoryLoader(FileSystem& files, DirectorySet& directories, StopMarks& stop_marks,
                  LogTable& table, LogRemover& remover, Options options)
      : files_(files),
        directories_(directories),
        stop_marks_(stop_marks),
        table_(table),
        remover_(remover),
        options_(std::move(options)) {}

  // Blocks.  Call it once.  A directory that cannot be read goes offline; an error means that the
  // broker must not start.
  wire::Result<DirectoryDamage> load();

 private:
  // What one directory holds.
  struct Listing {
    LogDirectory* directory;
    LastStop stop;
    Checkpoints loaded = {};
    bool has_kept_manifests = false;        // the last program that used it
    std::set<TopicPartition> names = {};    // of the logs to open
    std::set<TopicPartition> renamed = {};  // deleted, stray and future logs
  };
  struct Found {
    Listing* listing;
    TopicPartition name;
    LogOpen how;
    bool is_future = false;
    bool is_checkpointed = false;
    std::optional<wire::Uuid> source = {};
  };

  // An error of code KAFKA_STORAGE_ERROR is this directory's; another one stops the start.
  wire::Status find_logs(Listing& listing);
  wire::Status find_log(Listing& listing, const std::string& entry);
  void note_lost_logs();
  wire::Status add_log(Listing& listing, const PartitionDirectory& parsed, std::string path);
  void open_logs();
  void open_round(size_t count);
  void take_over(const Found& found, wire::Result<std::unique_ptr<Log>> opened);
  void sync_recovered(size_t count);
  void replay_journals();
  // Those of `directory`, and those that an operator may have moved from there with `mv`.
  std::vector<Log*> logs_for_journal_of(const LogDirectory& directory) const;

  FileSystem& files_;
  DirectorySet& directories_;
  StopMarks& stop_marks_;
  LogTable& table_;
  LogRemover& remover_;
  Options options_;
  std::vector<Listing> listings_;
  std::vector<Found> found_;
  size_t opened_ = 0;                   // of found_
  std::set<TopicPartition> all_names_;  // in any directory
  std::vector<Log*> recovered_;         // those that hold files open for their first sync
  DirectoryDamage damage_;
};

}  // namespace storage
