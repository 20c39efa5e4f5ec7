#include "storage/log/log_syncs.h"

#include <utility>

#include <fmt/core.h>

#include "storage/directory/checkpoints.h"

namespace storage {

namespace {

// A producer that fills one partition after the other is back sooner than this.
constexpr wire::DurationMs kPaddingKeptMs = 10'000;

// For a close: whether the sync under way still comes to its end is unknown.
void take_back(const Unsynced& syncing, Unsynced& unsynced) {
  unsynced.add_files(syncing.files);
  unsynced.edits.insert(unsynced.edits.begin(), syncing.edits.begin(), syncing.edits.end());
  if (syncing.swap) unsynced.swap = syncing.swap;
  unsynced.first_snapshot = std::min(unsynced.first_snapshot, syncing.first_snapshot);
  unsynced.truncation |= syncing.truncation;
  unsynced.epochs |= syncing.epochs;
  unsynced.names |= syncing.names;
  unsynced.parent |= syncing.parent;
  unsynced.topic_id |= syncing.topic_id;
}

}  // namespace

LogSyncs::LogSyncs(const Parts& parts)
    : folder_(parts.folder),
      segments_(parts.segments),
      epochs_(parts.epochs),
      producers_(parts.producers),
      markers_(parts.markers),
      manifest_(parts.manifest),
      swaps_(parts.swaps),
      writes_(parts.writes) {}

std::optional<SyncWork> LogSyncs::begin_sync() {
  Unsynced& unsynced = folder_.unsynced();
  if (!may_begin() || (synced_offset_ == segments_.end_offset && !unsynced.any()))
    return std::nullopt;
  const LogDirectory& directory = folder_.directory();
  SyncWork work(directory.services().files, directory.lock());
  work.up_to_ = segments_.end_offset;
  work.appended_bytes_ = appended_bytes_;
  if (unsynced.epochs || unsynced.truncation) {
    work.changes_ = std::make_shared<SyncWork::Changes>();
    work.changes_->directory = folder_.path();
    work.changes_->syncs_names_first = unsynced.truncation;
    work.changes_->edits = unsynced.edits;
  }
  if (unsynced.epochs) {
    work.changes_->epochs = wire::Bytes::adopt(epochs_.take_text(segments_.end_offset));
    work.changes_->epochs_temporary =
        fmt::format("{}.{:x}.tmp", kEpochsFile, directory.services().random.next());
  }
  if (auto status = add_files(work); !status) {
    folder_.fail(status.error());
    return std::nullopt;
  }
  if (unsynced.names) work.directories_.push_back(folder_.path());
  if (unsynced.parent) work.directories_.push_back(parent_path(folder_.path()));
  syncs_more_than_batches_ = unsynced.any();
  folder_.syncing() = std::exchange(unsynced, {});
  sync_in_progress_ = true;
  sync_limit_ = INT64_MAX;
  return work;
}

wire::Status LogSyncs::add_files(SyncWork& work) {
  work.sync_ = folder_.unsynced().files;
  if (synced_offset_ != segments_.end_offset) {
    auto file = segments_.active().file();
    if (!file) return file.error();
    work.sync_.push_back(std::move(*file));
  }
  if (folder_.unsynced().topic_id) {
    auto file =
        folder_.directory().open(folder_.path_of(kPartitionMetadataFile), OpenMode::kUpdate);
    if (!file) return file.error();
    work.sync_.push_back(std::move(*file));
  }
  return {};
}

bool LogSyncs::needs_checkpoint() const {
  return recovery_point_ != segments_.end_offset || epochs_.has_grown() || folder_.unsynced().any();
}

bool LogSyncs::needs_checkpoint_soon() const {
  if (has_files_to_sync() || folder_.unsynced().truncation || folder_.unsynced().suspect_mark)
    return true;
  // Compaction waits for it.
  if (recovery_point_ < segments_.active().base_offset()) return true;
  const wire::DurationMs flush_ms = folder_.options().flush_ms;
  return flush_ms != INT64_MAX && folder_.clock().monotonic_ms() - synced_ms_ >= flush_ms;
}

std::optional<SyncWork> LogSyncs::begin_checkpoint() {
  if (!may_begin()) return std::nullopt;
  Unsynced& unsynced = folder_.unsynced();
  // What a checkpoint adds, a recovery can rebuild.
  const bool has_more_than_batches = unsynced.any();
  auto indexes = segments_.active().write_indexes();
  if (!indexes) {
    folder_.fail(indexes.error());
    return std::nullopt;
  }
  if (!indexes->empty()) unsynced.names = true;
  unsynced.add_files(std::move(*indexes));
  if (producers_.needs_snapshot() && !producers_.begin_snapshot()) return std::nullopt;
  bytes_since_checkpoint_ = 0;
  if (epochs_.has_grown()) unsynced.epochs = true;
  auto work = begin_sync();
  if (work) {
    work->is_checkpoint_ = true;
    syncs_more_than_batches_ = has_more_than_batches;
  } else if (folder_.directory().online()) {
    // Group commits have brought everything to the disk.
    folder_.activity().take();
    recovery_point_ = synced_offset_;
  }
  return work;
}

wire::Status LogSyncs::complete_sync(const SyncWork& work) {
  sync_in_progress_ = syncs_more_than_batches_ = false;
  synced_ms_ = folder_.clock().monotonic_ms();
  // A change in the queue may have failed, which the work did not notice.
  wire::Status status = work.result() ? folder_.check_online() : work.result();
  if (status) status = note_synced(work);
  folder_.syncing() = {};
  if (status) {
    markers_.checkpoint_truncation();
  } else {
    folder_.fail(status.error());
  }
  return status;
}

wire::Status LogSyncs::note_synced(const SyncWork& work) {
  // Behind a truncation that came in between, what is there now is not what was synced.
  const wire::Offset synced = std::min(work.up_to(), sync_limit_);
  synced_offset_ = std::max(synced_offset_, synced);
  flushed_offset_ = std::max(flushed_offset_, synced);
  writes_.note_written(synced);
  journaled_.covered_bytes = std::max(journaled_.covered_bytes, work.appended_bytes_);
  if (work.is_checkpoint_) recovery_point_ = std::max(recovery_point_, synced);
  const Unsynced& syncing = folder_.syncing();
  if (syncing.truncation && !folder_.unsynced().truncation) markers_.note_truncation_synced();
  if (syncing.swap) {
    if (auto status = swaps_.finish(*syncing.swap); !status) return status;
  }
  return markers_.remove_rolls(INT64_MIN, synced_offset_);
}

// The flushed offset never rises here: until the next sync, a power cut brings the old log end back.
void LogSyncs::note_truncated(wire::Offset offset) {
  flushed_offset_ = std::min(flushed_offset_, offset);
  synced_offset_ = std::min(synced_offset_, offset);
  recovery_point_ = std::min(recovery_point_, offset);
  sync_limit_ = std::min(sync_limit_, offset);
  journaled_ = {};
  writes_.note_truncated(offset);
}

void LogSyncs::release_synced_file() {
  if (needs_active_file()) return;
  // The first call may only forget that it was used.
  Segment& active = segments_.active();
  if (!active.release_unused(true)) active.release_unused(true);
}

void LogSyncs::cut_idle_padding() {
  Segment& active = segments_.active();
  if (!active.may_be_padded() || needs_active_file() || has_files_to_sync() ||
      folder_.clock().monotonic_ms() - synced_ms_ < kPaddingKeptMs)
    return;
  auto file = active.cut_padding();
  if (!file) return (void)folder_.fail(file.error());
  // A clean stop vouches for the end of the file.
  folder_.unsynced().files.push_back(std::move(*file));
}

void LogSyncs::update_manifest() {
  // A power cut may still undo these.
  if (markers_.has_unsynced_truncation() || swaps_.awaits_sync()) return;
  manifest_.update(recovery_point_);
}

wire::Result<SyncWork> LogSyncs::begin_close() {
  if (auto status = folder_.check_online(); !status) {
    folder_.note_closed();
    return status.error();
  }
  Segment& active = segments_.active();
  Unsynced& unsynced = folder_.unsynced();
  if (folder_.options().preallocate) {
    const auto file = active.file();
    if (!file) return folder_.fail(file.error());
    (*file)->release_allocated();
  }
  if (!active.has_indexes()) unsynced.names = true;
  auto indexes = active.seal();
  if (!indexes) return folder_.fail(indexes.error());
  unsynced.add_files(std::move(*indexes));
  if (auto status = producers_.take_snapshot(); !status) return status.error();
  if (epochs_.has_grown()) unsynced.epochs = true;
  if (std::exchange(sync_in_progress_, false)) take_back(folder_.syncing(), unsynced);
  if (auto work = begin_sync()) return std::move(*work);
  if (auto status = folder_.check_online(); !status) return status.error();
  SyncWork nothing(folder_.directory().services().files, nullptr);
  nothing.up_to_ = synced_offset_;
  return nothing;
}

wire::Status LogSyncs::complete_close(const SyncWork& work) {
  markers_.allow_checkpoints(false);
  if (auto status = complete_sync(work); !status) return status;
  recovery_point_ = synced_offset_;
  update_manifest();
  folder_.remove_due(INT64_MAX);
  release_synced_file();
  folder_.note_closed();
  return {};
}

}  // namespace storage
