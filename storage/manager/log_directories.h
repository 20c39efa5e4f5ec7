// The log.dirs of this broker: which logs live where, their checkpoints, and what happens at start
// and stop.
//
// Everything happens on one shard, the one that owns the logs.  Only open(), load() and shut_down()
// wait for a sync; the others leave that to jobs.  Between load() and shut_down() the directories are
// queuing, if StorageServices::queues_calls.
//
//   auto opened = LogDirectories::open(services, options);  // lock, meta.properties, clean flag
//   opened->load(options_of_topic);                         // every partition, recovered
//   opened->open_log(assignment, options);                  // for each replica of this broker
//   opened->set_strays_aside(is_assigned);                  // after the first metadata image
//   several times a second:  opened->watch();
//   every second:     opened->checkpoint();
//   every 5 minutes:  opened->apply_retention();
//   opened->shut_down(broker_epoch);
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/directory/checkpoints.h"
#include "storage/directory/log_directory.h"
#include "storage/directory/meta_properties.h"
#include "storage/log/log.h"
#include "storage/manager/log_cleaner.h"
#include "storage/side_by_side.h"
#include "storage/sync/sync_queue.h"
#include "storage/topic_partition.h"
#include "wire/base/iterable_map.h"

namespace storage {

class LogDirectories {
 public:
  struct Options {
    std::vector<std::string> paths;  // log.dirs
    // Every meta.properties must carry these, or the start is refused.
    std::string cluster_id;
    wire::NodeId node_id = 0;
    // The directory of __cluster_metadata-0 (metadata.log.dir); empty if this node has none.  That
    // log is Raft's to open.
    std::string metadata_directory;
    // So many logs may keep what their recovery has to sync, three open files each, until their
    // first checkpoint; of more the start waits for the disk.
    size_t unsynced_logs_max = 250;
    bool doubts_page_cache = false;  // see LogOpen
  };

  // Locks every directory, reads its meta.properties (writing what it lacks) and takes away its
  // clean-shutdown flag.  A directory that cannot be used is offline; an error means
  // that the broker must not start: all are offline, one is in use by another process, or belongs
  // to another cluster or node.
  static wire::Result<std::unique_ptr<LogDirectories>> open(StorageServices& services,
                                                            Options options);
  ~LogDirectories();

  using OptionsOf = wire::Callback<std::shared_ptr<const LogOptions>(const std::string& topic)>;
  // Opens every partition found, with the options that `options_of` gives for its topic; blocks, and
  // shares the reading that a crash makes necessary with `helpers`.  An error means that the broker
  // must not start (an unknown sub-directory, named).
  wire::Status load(OptionsOf options_of, Helpers helpers = {});

  const std::vector<std::unique_ptr<LogDirectory>>& all() const { return directories_; }
  LogDirectory* find(wire::Uuid directory_id) const;
  LogDirectory* find_path(std::string_view path) const;
  // Whether the disks of all directories take `Orders-0` for `orders-0`, as a Mac's does.
  bool ignores_case() const { return ignores_case_; }
  // Told once for each directory that fails, after its logs have been told.
  void on_directory_failed(wire::Callback<void(LogDirectory&)> listener);
  // For the registration: the epoch of the last process, if every directory has all records that it has
  // acknowledged; else -1.  load() may still find that they have not.
  int64_t previous_broker_epoch() const { return is_damaged_ ? -1 : previous_broker_epoch_; }
  // The last process did not stop cleanly.  Damage to the end of a log then looks like a torn write.
  bool has_crashed() const;
  // load() has found that records are missing.
  bool is_damaged() const { return is_damaged_; }
  // A checkpoint names this log, and load() has found it in no directory.
  bool has_lost(const TopicPartition& name) const { return lost_.contains(name); }
  // Before shut_down(): has_crashed() is true for the next process, too.
  void remember_crash();
  // This process has that epoch, and syncs all that it acknowledges: see synced_mark.h.
  // `done` is called when each directory has the mark on its disk, or has failed.
  void mark_synced(int64_t broker_epoch, wire::Callback<void()> done);

  // A replica of this broker, as the metadata image has it.
  struct Assignment {
    TopicPartition name;
    wire::Uuid topic_id;
    wire::Uuid directory_id = wire::kUnassignedDirectory;  // KIP-858
    bool is_only_replica = false;
    // It may have records in another directory than the controller knows.
    bool may_be_elsewhere = false;
  };
  // Finds the replica's log, or adopts a future log that has lost its source, or creates a log.
  // Other logs of that name become strays.  KAFKA_STORAGE_ERROR: the log may be in an offline
  // directory, or no directory is online, or see missing_source().  INVALID_TOPIC_EXCEPTION: see
  // create().  REQUIRES: no log of that name is in use.
  wire::Result<Log*> open_log(const Assignment& assignment,
                              std::shared_ptr<const LogOptions> options);
  // If open_log() has just refused the future log of an unfinished move: the directory that the
  // move began in, which is offline or gone.  The controller must be told that the replica is there.
  std::optional<wire::Uuid> missing_source(const TopicPartition& name) const;
  // Renames the logs and future logs of no replica to <topic>-<partition>.<uuid>-stray, and returns
  // their names.  Strays stay on the disk.
  using IsAssigned = std::function<bool(const TopicPartition& name, wire::Uuid topic_id)>;
  std::vector<TopicPartition> set_strays_aside(const IsAssigned& is_assigned);

  // Creates the log in `directory`.  If that is null, offline or fails, it takes the online directory
  // with the fewest logs that is not cordoned, and so on.  It passes over directories whose disk takes
  // the name for another log's: INVALID_TOPIC_EXCEPTION if no other is left.
  wire::Result<Log*> create(const TopicPartition& name, wire::Uuid topic_id,
                            std::shared_ptr<const LogOptions> options,
                            LogDirectory* directory = nullptr);
  Log* find(const TopicPartition& name) const;
  size_t log_count() const { return logs_.size(); }
  std::vector<Log*> logs() const;
  // Renames the log's directory to <topic>-<partition>.<uuid>-delete at once and removes it after
  // file.delete.delay.ms.  The Log and its future log are destroyed, and the name is free, also
  // after an error.  In an offline directory the files stay.
  wire::Status remove(const TopicPartition& name);

  // --- Moves between directories (KIP-113).  A future log is a log of its own, in
  // <topic>-<partition>.<uuid>-future of the other directory.  The cleaner leaves a log alone
  // while it has one.

  // An empty future log.  REQUIRES: find(name) is in another directory, !future(name).
  wire::Result<Log*> create_future(const TopicPartition& name, LogDirectory& directory);
  // The future log that load() has found, emptied if it cannot be compared with the log by leader
  // epochs.  Null if there is none.  REQUIRES: open_log() was called for the name.
  Log* resume_future(const TopicPartition& name);
  Log* future(const TopicPartition& name) const;
  // Deletes the future log, if there is one.
  void discard_future(const TopicPartition& name);
  // future() is null from now on, but the files stay for the next start.
  void suspend_future(const TopicPartition& name);
  // Syncs the future log and its checkpoints.  REQUIRES: future(name).
  void sync_future(const TopicPartition& name, wire::Callback<void(wire::Status)> done);
  // Whether the future log has the log's offsets, and a power cut would leave it all that it would
  // leave the log.
  bool may_promote(const TopicPartition& name) const;
  // The future log replaces the log, which is destroyed.  After an error the log's directory is
  // offline, and both logs are as before.  REQUIRES: may_promote(name).
  wire::Result<Log*> promote_future(const TopicPartition& name);
  // The log was promoted or adopted, and its syncs wait until its new name is durable.
  bool is_promoting(const TopicPartition& name) const { return promotions_.contains(name); }

  // Compacts logs from now on.  REQUIRES: load() is done; the ports outlive this.
  void start_cleaner(LogCleaner::Ports ports);
  // Before shut_down(), once the cleaner's executor has ended.
  void stop_cleaner();
  // Null if none was started.
  const LogCleaner* cleaner() const { return cleaner_.get(); }

  // Group commit for the logs of this shard.
  SyncQueue& sync_queue() { return *sync_queue_; }

  // Once a second: sweeps the logs, syncs the dirty ones through the executor, then writes the
  // checkpoints that have changed.  Where many
  // logs are dirty, those with little to sync take turns: each has its own every few seconds.  With a
  // journal there are more turns.
  void checkpoint();
  // The same in parts of so many logs.  The second is true until all are done.
  void begin_checkpoint();
  bool continue_checkpoint(size_t logs_max);
  // After load(), so that the manifests are not for long the only ones that know where logs start.
  void rewrite_damaged_checkpoints();
  // Several times a second: LogDirectory::watch() and check_in_place().
  void watch();
  // Deletes what retention allows, in every log, and files whose delay is over.  False if a directory
  // goes on with it later.
  bool apply_retention();
  // A test has skipped time.  Call catch_up() afterwards until it is true: then retention and compaction
  // have done what is due.
  void on_time_skipped();
  bool catch_up();
  // Removes the files of deleted logs without waiting for file.delete.delay.ms.
  void remove_deleted_now();
  // Closes every log, writes the checkpoints and the clean-shutdown flag.  Blocks; nothing may be
  // used afterwards.
  wire::Status shut_down(int64_t broker_epoch);

 private:
  // What belongs to one directory beside its LogDirectory.
  struct State;
  struct Promotion;
  class Loading;

  struct Future {
    std::unique_ptr<Log> log;
    wire::Uuid source = {};                             // as in its move marker
    std::optional<wire::Offset> synced_log_start = {};  // as of the last sync_future()
  };
  // An open log that nobody uses: a future log that is not resumed, or the second log of a name.
  struct FoundLog {
    std::unique_ptr<Log> log;
    bool is_future = false;
    bool is_checkpointed = false;
    std::optional<wire::Uuid> source = {};          // as in its move marker
    std::optional<wire::Uuid> missing_source = {};  // as of the last open_log()
  };
  struct Removal {
    LogDirectory* directory = nullptr;
    std::string path;
    wire::DurationMs due_ms = 0;
  };

  LogDirectories(StorageServices& services, Options options);

  wire::Status open_directory(const std::string& path);
  wire::Status lock_directory(const std::string& path, wire::Uuid& directory_id,
                              std::shared_ptr<const DirectoryLock>& lock);
  wire::Status check_meta_properties(const std::string& path, wire::Uuid& directory_id);
  wire::Status remove_marks_of_last_process(const State& state);

  // Null if it is gone from there, or the cleaner has it.
  Log* find_for_retention(const TopicPartition& name, const LogDirectory& directory) const;
  // INVALID_TOPIC_EXCEPTION if the disk ignores case, and another log there has the name in another case.
  wire::Status check_name_is_free(const LogDirectory& directory, const TopicPartition& name) const;
  // For a new log; null if none is online and has its name free.
  LogDirectory* emptiest(const TopicPartition& name) const;
  // An error takes the directory offline.
  wire::Result<std::unique_ptr<Log>> create_in(LogDirectory& directory, LogOpen how);
  // The log is about to be destroyed.
  void forget(Log& log);
  // Destroys the log and gives its directory the suffix.  Returns the new path.
  wire::Result<std::string> rename_away(std::unique_ptr<Log> log, std::string_view suffix);
  wire::Status delete_log(std::unique_ptr<Log> log, wire::DurationMs delay_ms);
  void remove_later(LogDirectory& directory, std::string path, wire::DurationMs delay_ms);

  // Takes every log of that name out of logs_, futures_ and found_.
  std::vector<FoundLog> take_all(const TopicPartition& name);
  // Leaves only the future logs in `found`.
  Log* choose_log(const Assignment& assignment, std::vector<FoundLog>& found);
  bool may_create(const Assignment& assignment) const;
  // Null if there is none to adopt; an error if the replica must not be opened.
  wire::Result<Log*> adopt_future(const Assignment& assignment, std::vector<FoundLog>& futures);
  wire::Status check_is_complete(const Assignment& assignment, FoundLog& future) const;
  void set_aside(std::unique_ptr<Log> log, std::string_view reason);

  Log* add_future(std::unique_ptr<Log> future);
  static void hold_writes(const std::shared_ptr<Promotion>& promotion, LogDirectory& old_directory);
  void begin_promotion(Log& log, const std::vector<LogDirectory*>& old_directories);
  void rename_promoted(const std::shared_ptr<Promotion>& promotion);
  void continue_promotions();
  void finish_promotions();
  // In a job.  A failure takes the directory offline before `done` is called.
  void sync_directory(LogDirectory& directory, wire::Callback<void()> done);

  State& state_of(const LogDirectory& directory) const;
  // Those of logs_, futures_ and found_; of one directory, or with null of all.
  std::vector<Log*> open_logs(const LogDirectory* directory = nullptr) const;
  // Sweeps the log, and asks for its checkpoint if it needs one.
  void tend(Log& log);
  bool has_its_turn(const Log& log) const;
  void remove_due_directories();
  wire::Status close_logs(std::span<Log*> logs);

  StorageServices& services_;
  Options options_;
  std::vector<std::unique_ptr<LogDirectory>> directories_;
  std::vector<std::unique_ptr<State>> states_;  // one for each of directories_
  std::unique_ptr<SyncQueue> sync_queue_;
  std::unique_ptr<LogCleaner> cleaner_;
  wire::IterableMap<TopicPartition, std::unique_ptr<Log>> logs_;
  std::map<TopicPartition, Future> futures_;
  std::map<TopicPartition, std::vector<FoundLog>> found_;  // no vector is empty
  std::map<TopicPartition, std::shared_ptr<Promotion>> promotions_;
  wire::Callback<void(LogDirectory&)> failure_listener_;
  std::vector<Removal> removals_;
  unsigned checkpoints_ = 0;
  size_t dirty_ = 0;  // logs that the round under way has found to need a checkpoint
  size_t dirty_before_ = 0;
  int64_t previous_broker_epoch_ = -1;
  bool ignores_case_ = false;
  bool is_damaged_ = false;
  std::set<TopicPartition> lost_;
  bool has_skipped_time_ = false;  // and not every log knows
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

// Why a broker ends when `directory` has failed and no other is online.
wire::Error last_directory_failure(const LogDirectory& directory);

}  // namespace storage
