#include "storage/manager/directory_loader.h"

#include <algorithm>
#include <string_view>

#include <fmt/core.h>

#include "storage/directory/boot_mark.h"
#include "storage/directory/checkpoint_text.h"
#include "storage/manager/move_marker.h"
#include "storage/recovery/log_loader.h"
#include "storage/sync/journal_replay.h"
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

bool remove_if_empty(FileSystem& files, const std::string& folder) {
  if (files.exists(join_path(folder, kPartitionMetadataFile))) return false;
  const auto entries = files.list(folder);
  return entries && entries->empty() && files.remove_directory(folder).ok();
}

// A sync only waits for the disk, which serves several at once. So it needs no core of its own.
Helpers for_syncs(Helpers helpers) {
  constexpr size_t kSyncsAtOnce = 8;
  return {.disk = helpers.disk, .count = std::max(helpers.count, kSyncsAtOnce - 1)};
}

}  // namespace

wire::Result<DirectoryDamage> DirectoryLoader::load() {
  for (const auto& directory : directories_.all()) {
    if (directory->online()) listings_.push_back({directory.get(), stop_marks_.of(*directory)});
  }
  for (Listing& listing : listings_) {
    const auto status = find_logs(listing);
    if (status) continue;
    if (status.error().code != ErrorCode::kKafkaStorageError) return status.error();
    listing.directory->fail(status.error());
  }
  note_lost_logs();
  if (damage_.may_lack_records || !directories_.are_all_online()) stop_marks_.forget_broker_epoch();
  for (const Listing& listing : listings_) {
    LogDirectory& directory = *listing.directory;
    if (!directory.online()) continue;
    if (auto status = stop_marks_.remove(directory); !status) directory.fail(status.error());
  }
  open_logs();
  replay_journals();
  // Not before what an earlier run of the machine may have lost has been found.
  for (const Listing& listing : listings_) {
    LogDirectory& directory = *listing.directory;
    if (!directory.online() || listing.stop.nothing_lost) continue;
    if (auto status = mark_in_use(files_, directory.path()); !status)
      directory.fail(status.error());
  }
  return std::move(damage_);
}

wire::Status DirectoryLoader::find_logs(Listing& listing) {
  const std::string& path = listing.directory->path();
  const auto entries = files_.list(path);
  if (!entries) return entries.error();
  Checkpoints& loaded = listing.loaded;
  // Kafka starts from nothing where a checkpoint cannot be read: the logs themselves tell what is missing.
  const auto read_or_empty = [&](std::string_view name) {
    auto offsets = read_offset_checkpoint(files_, join_path(path, name));
    if (offsets) return std::move(*offsets);
    wire::log::warn("ignoring a checkpoint: {}", offsets.error().detail);
    damage_.damaged_checkpoints.insert(listing.directory);
    return OffsetCheckpoint();
  };
  loaded.recovery_points = read_or_empty(kRecoveryPointFile);
  loaded.log_starts = read_or_empty(kLogStartOffsetFile);
  loaded.high_watermarks = read_or_empty(kHighWatermarkFile);
  loaded.compacted = read_or_empty(kCleanerOffsetFile);
  // Nothing tells then whether a log is missing.
  damage_.may_lack_records |= listing.stop.is_clean &&
                              !files_.exists(join_path(path, kRecoveryPointFile)) &&
                              !files_.exists(join_path(path, kHighWatermarkFile));
  listing.has_kept_manifests = !is_of_another_program(files_, join_path(path, kLogStartOffsetFile));
  for (const DirectoryEntry& entry : *entries) {
    if (!entry.is_directory || is_ignored_directory(entry.name)) continue;
    if (auto status = find_log(listing, entry.name); !status) return status;
  }
  // The last process has removed these logs, and ended before it wrote the checkpoints.
  for (const auto* offsets :
       {&loaded.recovery_points, &loaded.log_starts, &loaded.high_watermarks, &loaded.compacted}) {
    for (const auto& [name, offset] : *offsets) {
      if (!listing.names.contains(name))
        directories_.checkpoints(*listing.directory).mark_stale(name);
    }
  }
  return {};
}

wire::Status DirectoryLoader::find_log(Listing& listing, const std::string& entry) {
  const std::string& directory = listing.directory->path();
  std::string path = join_path(directory, entry);
  if (entry == kMetadataLogDirectory) {
    const std::string& expected = options_.metadata_directory;
    if (directory == expected) return {};
    return wire::Error{
        ErrorCode::kInvalidConfig,
        fmt::format("{} holds a metadata log, but metadata.log.dir is '{}'", path, expected)};
  }
  if (is_misplaced_state(entry)) {
    remover_.add_leftover(*listing.directory, std::move(path));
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
  // A crash may leave the folder of a new log without its kStaleCheckpointsFile.  By the checkpoint of
  // the deleted log of that name, it would have lost its records.  So it counts as a missing folder.
  if (!listing.stop.is_clean && parsed->suffix.empty() &&
      listing.loaded.recovery_points.contains(parsed->name) && remove_if_empty(files_, path))
    return {};
  (parsed->suffix.empty() ? all_names_ : listing.renamed).insert(parsed->name);
  if (parsed->suffix == kDeleteDirectorySuffix) {
    remover_.add_leftover(*listing.directory, std::move(path));
    return {};
  }
  if (parsed->suffix == kStrayDirectorySuffix) {
    wire::log::warn("leaving {} as it is", path);
    listing.directory->note_stray();
    return {};
  }
  if (listing.names.insert(parsed->name).second) return add_log(listing, *parsed, std::move(path));
  if (parsed->suffix != kFutureDirectorySuffix) {
    return wire::Error{ErrorCode::kInvalidConfig,
                       fmt::format("{} is a second directory of {} in {}: remove one of them", path,
                                   parsed->name.to_string(), directory)};
  }
  // Entries are sorted, so a log comes before its future logs.  No move stays in one directory.
  remover_.add_leftover(*listing.directory, std::move(path));
  return {};
}

wire::Status DirectoryLoader::add_log(Listing& listing, const PartitionDirectory& parsed,
                                      std::string path) {
  const TopicPartition& name = parsed.name;
  Checkpoints& loaded = listing.loaded;
  const bool is_future = parsed.suffix == kFutureDirectorySuffix;
  const auto has = [&](std::string_view file) { return files_.exists(join_path(path, file)); };
  // A power cut may have kept the directory of a new copy, and none of its files.
  if (has(kStaleCheckpointsFile) || (is_future && !has(kPartitionMetadataFile))) {
    CheckpointWriter& writer = directories_.checkpoints(*listing.directory);
    has(kStaleCheckpointsFile) ? writer.on_marker_found(name) : writer.mark_stale(name);
    // A clean shutdown has written the checkpoints, whichever broker made it.
    for (auto* offsets : {&loaded.recovery_points, &loaded.log_starts, &loaded.high_watermarks,
                          &loaded.compacted}) {
      if (!listing.stop.is_clean) offsets->erase(name);
    }
  }
  const auto source = is_future ? read_move_marker(files_, path) : std::optional<wire::Uuid>();
  if (!source) return source.error();
  // An operator may have brought it from there.
  const bool may_be_torn = listing.stop.is_clean && !loaded.recovery_points.contains(name) &&
                           !stop_marks_.are_all_clean();
  found_.push_back({.listing = &listing,
                    .name = name,
                    .how = {.name = name,
                            .path = std::move(path),
                            .options = options_.options_of(name.topic),
                            .topic_id = {},
                            // Older releases did not close future logs.
                            .clean_shutdown = listing.stop.is_clean && !is_future && !may_be_torn,
                            .nothing_lost = listing.stop.nothing_lost && !may_be_torn,
                            .recovery_point = offset_in(loaded.recovery_points, name),
                            .log_start_offset = offset_in(loaded.log_starts, name),
                            .high_watermark = offset_in(loaded.high_watermarks, name),
                            .doubts_page_cache = options_.doubts_page_cache,
                            .keeps_manifest = true,
                            .trusts_manifest = listing.has_kept_manifests,
                            .role = LogRole::kFollower},
                    .is_future = is_future,
                    .is_checkpointed = loaded.recovery_points.contains(name),
                    .source = *source});
  return {};
}

void DirectoryLoader::note_lost_logs() {
  for (const Listing& listing : listings_) {
    if (!listing.directory->online()) continue;
    // Either file may be gone with the log.
    OffsetCheckpoint ends = listing.loaded.recovery_points;
    ends.insert(listing.loaded.high_watermarks.begin(), listing.loaded.high_watermarks.end());
    for (const auto& [name, offset] : ends) {
      if (offset == 0 || all_names_.contains(name) || listing.renamed.contains(name)) continue;
      // After a crash it may have been deleted in the last second.
      if (listing.stop.is_clean) {
        wire::log::warn(
            "{} has lost the log of {}, which had the offsets below {}. Another replica, if there "
            "is one, gives them back",
            listing.directory->path(), name.to_string(), offset);
      }
      damage_.lost_logs.insert(name);
      damage_.may_lack_records = true;
    }
  }
}

// What recovery found goes to the disk with the next checkpoint: a start must not wait for a sync
// of each of thousands of logs.  Of so many, though, that the files which recovery holds open would
// be too many, the first do now.
void DirectoryLoader::open_logs() {
  const size_t unsynced_max = std::max<size_t>(options_.unsynced_logs_max, 1);
  while (opened_ < found_.size()) {
    const size_t left = found_.size() - opened_;
    if (recovered_.size() + left > unsynced_max) {
      sync_recovered(std::min(recovered_.size(), recovered_.size() + left - unsynced_max));
    }
    open_round(std::min(left, unsynced_max - recovered_.size()));
  }
}

void DirectoryLoader::open_round(size_t count) {
  std::vector<LogLoader> loaders;
  loaders.reserve(count);
  for (size_t i = opened_; i < opened_ + count; ++i) {
    loaders.emplace_back(*found_[i].listing->directory, std::move(found_[i].how));
  }
  std::vector<std::optional<wire::Result<std::unique_ptr<Log>>>> results(count);
  do_side_by_side(
      count, [&](size_t i) { results[i] = loaders[i].load(); }, options_.helpers);
  for (auto& result : results) take_over(found_[opened_++], std::move(*result));
}

void DirectoryLoader::take_over(const Found& found, wire::Result<std::unique_ptr<Log>> opened) {
  LogDirectory& directory = *found.listing->directory;
  if (!directory.online()) return;
  if (!opened) {
    // Bytes that no reader can make sense of are this disk's failure too.
    directory.fail({ErrorCode::kKafkaStorageError,
                    fmt::format("{}: {}", found.name.to_string(), opened.error().detail)});
    return;
  }
  Log& log = **opened;
  // A power cut before the first sync may keep records without partition.metadata, on all replicas.
  // LogClaims would take that for damage, and only this start knows that no checkpoint has the log.
  const bool may_be_unsynced = !found.listing->stop.is_clean &&
                               !damage_.damaged_checkpoints.contains(&directory) &&
                               offset_in(found.listing->loaded.recovery_points, found.name) == 0;
  if (may_be_unsynced && log.topic_id().is_zero() && log.log_end_offset() > 0 &&
      !log.suspect_mark()) {
    return remover_.set_aside(std::move(*opened),
                              "it has no topic id after a crash before its first checkpoint");
  }
  if (found.is_future || table_.current.contains(found.name)) {
    // LogClaims decides what becomes of it.
    table_.unclaimed[found.name].push_back({.log = std::move(*opened),
                                            .is_future = found.is_future,
                                            .is_checkpointed = found.is_checkpointed,
                                            .source = found.source});
  } else {
    table_.current[found.name] = std::move(*opened);
  }
  const OffsetCheckpoint& compacted = found.listing->loaded.compacted;
  if (const auto entry = compacted.find(found.name); entry != compacted.end()) {
    // What was copied since a truncation is not compacted.  The cleaner would drop its tombstones, and keep
    // the values that they delete.
    const TruncationMarker* const truncation = log.markers().truncation();
    log.swaps().compacted_offset =
        std::min(entry->second, truncation != nullptr ? truncation->offset : INT64_MAX);
  }
  if (log.syncs().has_files_to_sync()) recovered_.push_back(&log);
}

void DirectoryLoader::sync_recovered(size_t count) {
  std::vector<std::pair<Log*, SyncWork>> syncs;
  for (size_t i = 0; i < count; ++i) {
    if (auto work = recovered_[i]->syncs().begin_checkpoint()) {
      syncs.emplace_back(recovered_[i], std::move(*work));
    }
  }
  recovered_.erase(recovered_.begin(), recovered_.begin() + static_cast<ptrdiff_t>(count));
  do_side_by_side(
      syncs.size(), [&](size_t i) { syncs[i].second.run(); }, for_syncs(options_.helpers));
  // An error is the directory's, which complete_sync() has told.
  for (auto& [log, work] : syncs) {
    if (log->syncs().complete_sync(work)) log->syncs().release_synced_file();
  }
}

void DirectoryLoader::replay_journals() {
  for (const auto& directory : directories_.all()) {
    const std::vector<Log*> logs = logs_for_journal_of(*directory);
    // Logs may have been rescued from a disk that can still be read.
    if (!directory->online() && logs.empty()) continue;
    const auto replayed = replay_journal(*directory, logs, for_syncs(options_.helpers));
    if (!replayed) directory->fail(replayed.error());
    damage_.may_lack_records |= replayed && replayed->may_have_lost_records;
  }
}

std::vector<Log*> DirectoryLoader::logs_for_journal_of(const LogDirectory& directory) const {
  std::vector<Log*> logs;
  if (directory.online()) logs = table_.open_logs(&directory);
  for (const Found& found : found_) {
    const LogDirectory& other = *found.listing->directory;
    if (found.is_checkpointed || found.is_future || &other == &directory || !other.online())
      continue;
    Log* const log = table_.find(found.name);
    if (log != nullptr && &log->directory() == &other) logs.push_back(log);
  }
  return logs;
}

}  // namespace storage
