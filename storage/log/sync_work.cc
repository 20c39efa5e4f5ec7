#include "storage/log/sync_work.h"

#include "storage/log/leader_epochs.h"

namespace storage {

void SyncWork::run() {
  result_ = run_all();
}

void SyncWork::run_timed(const wire::Clock& clock) {
  const int64_t began_ns = clock.precise_ns();
  run();
  duration_micros_ = static_cast<uint64_t>(clock.precise_ns() - began_ns) / 1'000;
}

void SyncWork::add_time_to(wire::LatencyHistogram& times) const {
  if (duration_micros_) times.add(*duration_micros_);
}

void SyncWork::abandon() {
  if (changes_) changes_->abandoned = true;
}

// In this order: what a file says is never newer than the data that it is about.
wire::Status SyncWork::run_all() {
  if (changes_ && changes_->syncs_names_first) {
    if (auto status = apply_edits(); !status) return status;
  }
  for (const FileWrites& writes : std::exchange(write_, {})) {
    if (auto status = writes.file->make_writes(writes.last, writes.caching); !status) return status;
  }
  // Data before names: a new segment must not be found beside an old one that lacks its end.
  for (auto& file : sync_) {
    if (auto status = file->sync(); !status) return status;
    // Of a file deleted meanwhile this may be the last holder: it is for this thread to wait until
    // the file system has taken the blocks back.
    file.reset();
  }
  for (const std::string& directory : directories_) {
    if (auto status = files_->sync_directory(directory); !status) return status;
  }
  if (changes_ && !changes_->epochs_temporary.empty()) {
    if (auto status = replace_epochs(); !status) return status;
  }
  return lock_ ? lock_->check_in_place() : wire::Status();
}

wire::Status SyncWork::apply_edits() {
  // A segment that is cut, beside later ones that a power cut brings back, would be a hole in the log.
  if (auto status = files_->sync_directory(changes_->directory); !status) return status;
  for (FileEdit& edit : changes_->edits) {
    if (changes_->abandoned)
      return file_failure("truncate", changes_->directory, "the log is closed");
    if (auto status = edit.apply(); !status) return status;
    sync_.push_back(std::move(edit.file));
  }
  return {};
}

wire::Status SyncWork::replace_epochs() {
  const std::string temporary = join_path(changes_->directory, changes_->epochs_temporary);
  const auto file = files_->open(temporary, OpenMode::kCreate);
  if (!file) return file.error();
  if (auto status = (*file)->write(0, changes_->epochs); !status) return status;
  if (auto status = (*file)->sync(); !status) return status;
  // If this is false, the file was created in the log's own directory.  Should another directory take
  // that path from now on, the rename finds nothing there.
  if (changes_->abandoned) {
    (void)files_->remove(temporary);  // or the next start does
    return file_failure("rename", temporary, "the log is closed");
  }
  auto status = files_->rename(temporary, join_path(changes_->directory, kEpochsFile));
  return status ? files_->sync_directory(changes_->directory) : status;
}

}  // namespace storage
