// LogDirectories: every partition's log is found and opened, after a crash by several threads.
#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include <fmt/core.h>

#include "storage/directory/boot_mark.h"
#include "storage/directory/checkpoint_text.h"
#include "storage/directory/partition_directory.h"
#include "storage/log/log_loader.h"
#include "storage/manager/log_directories.h"
#include "storage/manager/log_directories_state.h"
#include "storage/manager/move_marker.h"
#include "storage/sync/journal_replay.h"
#include "wire/base/hash_map.h"
#include "wire/base/log.h"

namespace storage {

using wire::ErrorCode;

namespace {

// Programs that keep no manifests write the file whole, and without a checksum.
bool is_of_another_program(FileSystem& files, const std::string& path) {
  const auto text = read_file(files, path);
  return text && !text->empty() && verify_checksum(text->view()) == Checksum::kNone &&
         parse_offset_checkpoint(text->view(), path).ok();
}

wire::Offset offset_in(const OffsetCheckpoint& offsets, const TopicPartition& name) {
  const auto found = offsets.find(name);
  return found == offsets.end() ? wire::Offset{0} : std::max<wire::Offset>(found->second, 0);
}

}  // namespace

// One load(), from the names in the directories to the logs.
class LogDirectories::Loading {
 public:
  Loading(LogDirectories& owner, OptionsOf options_of, Helpers helpers)
      : owner_(owner), options_of_(std::move(options_of)), helpers_(helpers) {}

  // An error of code KAFKA_STORAGE_ERROR is this directory's; another one stops the start.
  wire::Status find_logs(State& state);
  void open_logs();
  // Those of `directory`, and those that an operator may have moved from there with `mv`.
  std::vector<Log*> logs_for_journal_of(const LogDirectory& directory) const;

 private:
  struct Found {
    State* state;
    TopicPartition name;
    LogOpen how;
    bool is_future = false;
    bool is_checkpointed = false;
    std::optional<wire::Uuid> source = {};
  };

  wire::Status find_log(State& state, const std::string& entry);
  void note_lost_logs();
  wire::Status add_log(State& state, const PartitionDirectory& parsed, std::string path);
  void open_round(size_t count);
  void take_over(const Found& found, wire::Result<std::unique_ptr<Log>> opened);
  void sync_recovered(size_t count);

  LogDirectories& owner_;
  OptionsOf options_of_;
  const Helpers helpers_;
  std::vector<Found> found_;
  size_t opened_ = 0;                   // of found_
  std::set<TopicPartition> names_;      // of the logs in the directory that is being read
  std::set<TopicPartition> all_names_;  // in any directory
  wire::HashMap<const State*, std::set<TopicPartition>> renamed_;  // deleted, stray and future logs
  std::vector<Log*> recovered_;  // those that hold files open for their first sync
};

wire::Status LogDirectories::load(OptionsOf options_of, Helpers helpers) {
  Loading loading(*this, std::move(options_of), helpers);
  for (const auto& state : states_) {
    if (!state->directory->online()) continue;
    auto status = loading.find_logs(*state);
    if (status) status = remove_marks_of_last_process(*state);
    if (status) continue;
    // What cannot be read now is one directory's trouble; a directory that is not ours stops the
    // start.
    if (status.error().code != ErrorCode::kKafkaStorageError) return status;
    state->directory->fail(status.error());
  }
  loading.open_logs();
  for (const auto& state : states_) {
    LogDirectory& directory = *state->directory;
    const std::vector<Log*> logs = loading.logs_for_journal_of(directory);
    // Logs may have been rescued from a disk that can still be read.
    if (!directory.online() && logs.empty()) continue;
    const auto replayed = replay_journal(directory, logs, helpers);
    if (!replayed) directory.fail(replayed.error());
    is_damaged_ |= replayed && replayed->may_have_lost_records;
  }
  for (const auto& state : states_) {
    LogDirectory& directory = *state->directory;
    // Not before what an earlier run of the machine may have lost has been found.
    if (state->directory->online() && !state->nothing_lost) {
      auto status = mark_in_use(services_.files, state->directory->path());
      if (!status) state->directory->fail(status.error());
    }
    state->loaded = {};
    if (!directory.online()) previous_broker_epoch_ = -1;
    directory.start_queuing();
  }
  const bool any_online = std::any_of(directories_.begin(), directories_.end(),
                                      [](const auto& directory) { return directory->online(); });
  if (!any_online) return last_directory_failure(*directories_.front());
  return {};
}

wire::Status LogDirectories::Loading::find_logs(State& state) {
  FileSystem& files = owner_.services_.files;
  const std::string& path = state.directory->path();
  const auto entries = files.list(path);
  if (!entries) return entries.error();
  Checkpoints& loaded = state.loaded;
  // Kafka starts from nothing where a checkpoint cannot be read: the logs themselves tell what is missing.
  const auto read_or_empty = [&](std::string_view name) {
    auto offsets = read_offset_checkpoint(files, join_path(path, name));
    if (offsets) return std::move(*offsets);
    wire::log::warn("ignoring a checkpoint: {}", offsets.error().detail);
    state.has_damaged_checkpoint = true;
    return OffsetCheckpoint();
  };
  loaded.recovery_points = read_or_empty(kRecoveryPointFile);
  loaded.log_starts = read_or_empty(kLogStartOffsetFile);
  loaded.high_watermarks = read_or_empty(kHighWatermarkFile);
  loaded.compacted = read_or_empty(kCleanerOffsetFile);
  // Nothing tells then whether a log is missing.
  owner_.is_damaged_ |= state.clean && !files.exists(join_path(path, kRecoveryPointFile)) &&
                        !files.exists(join_path(path, kHighWatermarkFile));
  state.has_kept_manifests = !is_of_another_program(files, join_path(path, kLogStartOffsetFile));
  names_.clear();
  for (const DirectoryEntry& entry : *entries) {
    if (!entry.is_directory || is_ignored_directory(entry.name)) continue;
    if (auto status = find_log(state, entry.name); !status) return status;
  }
  // The last process has removed these logs, and ended before it wrote the checkpoints.
  for (const auto* offsets :
       {&loaded.recovery_points, &loaded.log_starts, &loaded.high_watermarks, &loaded.compacted}) {
    for (const auto& [name, offset] : *offsets) {
      if (!names_.contains(name)) state.checkpoints.mark_stale(name);
    }
  }
  return {};
}

void LogDirectories::Loading::note_lost_logs() {
  for (const auto& state : owner_.states_) {
    if (!state->directory->online()) continue;
    // Either file may be gone with the log.
    OffsetCheckpoint ends = state->loaded.recovery_points;
    ends.insert(state->loaded.high_watermarks.begin(), state->loaded.high_watermarks.end());
    for (const auto& [name, offset] : ends) {
      if (offset == 0 || all_names_.contains(name) || renamed_[state.get()].contains(name))
        continue;
      // After a crash it may have been deleted in the last second.
      if (state->clean) {
        wire::log::warn(
            "{} has lost the log of {}, which had the offsets below {}. Another replica, if there "
            "is one, gives them back",
            state->directory->path(), name.to_string(), offset);
      }
      owner_.lost_.insert(name);
      owner_.is_damaged_ = true;
    }
  }
}

std::vector<Log*> LogDirectories::Loading::logs_for_journal_of(
    const LogDirectory& directory) const {
  std::vector<Log*> logs;
  if (directory.online()) logs = owner_.open_logs(&directory);
  for (const Found& found : found_) {
    const LogDirectory& other = *found.state->directory;
    if (found.is_checkpointed || found.is_future || &other == &directory || !other.online())
      continue;
    Log* const log = owner_.find(found.name);
    if (log != nullptr && &log->directory() == &other) logs.push_back(log);
  }
  return logs;
}

wire::Status LogDirectories::Loading::find_log(State& state, const std::string& entry) {
  const std::string& directory = state.directory->path();
  std::string path = join_path(directory, entry);
  if (entry == kMetadataLogDirectory) {
    const std::string& expected = owner_.options_.metadata_directory;
    if (directory == expected) return {};
    return wire::Error{
        ErrorCode::kInvalidConfig,
        fmt::format("{} holds a metadata log, but metadata.log.dir is '{}'", path, expected)};
  }
  if (is_misplaced_state(entry)) {
    owner_.removals_.push_back({state.directory, std::move(path)});
    return {};
  }
  auto parsed = parse_partition_directory(entry);
  if (!parsed) {
    return wire::Error{
        ErrorCode::kInvalidConfig,
        fmt::format("{} is not a partition's directory (topic-partition): a log directory must "
                    "hold nothing else",
                    path)};
  }
  (parsed->suffix.empty() ? all_names_ : renamed_[&state]).insert(parsed->name);
  if (parsed->suffix == kDeleteDirectorySuffix) {
    owner_.removals_.push_back({state.directory, std::move(path)});
    return {};
  }
  if (parsed->suffix == kStrayDirectorySuffix) {
    wire::log::warn("leaving {} as it is", path);
    return {};
  }
  if (names_.insert(parsed->name).second) return add_log(state, *parsed, std::move(path));
  if (parsed->suffix != kFutureDirectorySuffix) {
    return wire::Error{ErrorCode::kInvalidConfig,
                       fmt::format("{} is a second directory of {} in {}: remove one of them", path,
                                   parsed->name.to_string(), directory)};
  }
  // Entries are sorted, so a log comes before its future logs.  No move stays in one directory.
  owner_.removals_.push_back({state.directory, std::move(path)});
  return {};
}

wire::Status LogDirectories::Loading::add_log(State& state, const PartitionDirectory& parsed,
                                              std::string path) {
  const TopicPartition& name = parsed.name;
  Checkpoints& loaded = state.loaded;
  const bool is_future = parsed.suffix == kFutureDirectorySuffix;
  const auto has = [&](std::string_view file) {
    return owner_.services_.files.exists(join_path(path, file));
  };
  // A power cut may have kept the directory of a new copy, and none of its files.
  if (has(kStaleCheckpointsFile) || (is_future && !has(kPartitionMetadataFile))) {
    has(kStaleCheckpointsFile) ? state.checkpoints.on_marker_found(name)
                               : state.checkpoints.mark_stale(name);
    // A clean shutdown has written the checkpoints, whichever broker made it.
    for (auto* offsets : {&loaded.recovery_points, &loaded.log_starts, &loaded.high_watermarks,
                          &loaded.compacted}) {
      if (!state.clean) offsets->erase(name);
    }
  }
  const auto source =
      is_future ? read_move_marker(owner_.services_.files, path) : std::optional<wire::Uuid>();
  if (!source) return source.error();
  const auto has_crashed = [](const auto& each) { return !each->clean; };
  // An operator may have brought it from there.
  const bool may_be_torn = state.clean && !loaded.recovery_points.contains(name) &&
                           std::ranges::any_of(owner_.states_, has_crashed);
  found_.push_back({.state = &state,
                    .name = name,
                    .how = {.name = name,
                            .path = std::move(path),
                            .options = options_of_(name.topic),
                            .topic_id = {},
                            // Older releases did not close future logs.
                            .clean_shutdown = state.clean && !is_future && !may_be_torn,
                            .nothing_lost = state.nothing_lost && !may_be_torn,
                            .recovery_point = offset_in(loaded.recovery_points, name),
                            .log_start_offset = offset_in(loaded.log_starts, name),
                            .high_watermark = offset_in(loaded.high_watermarks, name),
                            .doubts_page_cache = owner_.options_.doubts_page_cache,
                            .keeps_manifest = true,
                            .trusts_manifest = state.has_kept_manifests},
                    .is_future = is_future,
                    .is_checkpointed = loaded.recovery_points.contains(name),
                    .source = *source});
  return {};
}

// What recovery found goes to the disk with the next checkpoint: a start must not wait for a sync
// of each of thousands of logs.  Of so many, though, that the files which recovery holds open would
// be too many, the first do now.
void LogDirectories::Loading::open_logs() {
  note_lost_logs();
  const size_t unsynced_max = std::max<size_t>(owner_.options_.unsynced_logs_max, 1);
  while (opened_ < found_.size()) {
    const size_t left = found_.size() - opened_;
    if (recovered_.size() + left > unsynced_max) {
      sync_recovered(std::min(recovered_.size(), recovered_.size() + left - unsynced_max));
    }
    open_round(std::min(left, unsynced_max - recovered_.size()));
  }
}

void LogDirectories::Loading::open_round(size_t count) {
  std::vector<LogLoader> loaders;
  loaders.reserve(count);
  for (size_t i = opened_; i < opened_ + count; ++i) {
    loaders.emplace_back(*found_[i].state->directory, std::move(found_[i].how));
  }
  std::vector<std::optional<wire::Result<std::unique_ptr<Log>>>> results(count);
  do_side_by_side(
      count, [&](size_t i) { results[i] = loaders[i].load(); }, helpers_);
  owner_.is_damaged_ |= std::ranges::any_of(loaders, &LogLoader::is_damaged);
  for (auto& result : results) take_over(found_[opened_++], std::move(*result));
}

void LogDirectories::Loading::take_over(const Found& found,
                                        wire::Result<std::unique_ptr<Log>> opened) {
  LogDirectory& directory = *found.state->directory;
  if (!directory.online()) return;
  if (!opened) {
    // Bytes that no reader can make sense of are this disk's failure too.
    directory.fail({ErrorCode::kKafkaStorageError,
                    fmt::format("{}: {}", found.name.to_string(), opened.error().detail)});
    return;
  }
  Log& log = **opened;
  if (found.is_future || owner_.logs_.contains(found.name)) {
    // open_log() decides what becomes of it.
    owner_.found_[found.name].push_back({.log = std::move(*opened),
                                         .is_future = found.is_future,
                                         .is_checkpointed = found.is_checkpointed,
                                         .source = found.source});
  } else {
    owner_.logs_[found.name] = std::move(*opened);
  }
  const OffsetCheckpoint& compacted = found.state->loaded.compacted;
  if (const auto entry = compacted.find(found.name); entry != compacted.end()) {
    // What was copied since a truncation is not compacted.  The cleaner would drop its tombstones, and keep
    // the values that they delete.
    const TruncationMarker* const truncation = log.markers().truncation();
    log.swaps().compacted_offset =
        std::min(entry->second, truncation != nullptr ? truncation->offset : INT64_MAX);
  }
  if (log.syncs().has_files_to_sync()) recovered_.push_back(&log);
}

void LogDirectories::Loading::sync_recovered(size_t count) {
  std::vector<std::pair<Log*, SyncWork>> syncs;
  for (size_t i = 0; i < count; ++i) {
    if (auto work = recovered_[i]->syncs().begin_checkpoint()) {
      syncs.emplace_back(recovered_[i], std::move(*work));
    }
  }
  recovered_.erase(recovered_.begin(), recovered_.begin() + static_cast<ptrdiff_t>(count));
  do_side_by_side(
      syncs.size(), [&](size_t i) { syncs[i].second.run(); }, helpers_);
  // An error is the directory's, which complete_sync() has told.
  for (auto& [log, work] : syncs) {
    if (log->syncs().complete_sync(work)) log->syncs().release_synced_file();
  }
}

}  // namespace storage
