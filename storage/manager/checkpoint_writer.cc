#include "storage/manager/checkpoint_writer.h"

#include <algorithm>
#include <atomic>
#include <iterator>
#include <utility>

#include <fmt/core.h>

#include "storage/log/log.h"

namespace storage {

namespace {

// Reached only while the disk hangs.
constexpr size_t kWaitingMax = 100'000;

void append(std::vector<CheckpointWriter::Done>& to, std::vector<CheckpointWriter::Done> more) {
  std::move(more.begin(), more.end(), std::back_inserter(to));
}

}  // namespace

struct CheckpointWriter::Round {
  // On the DiskExecutor.
  wire::Status run(FileSystem& files);
  void apply_updates();
  wire::Status write_if_different(FileSystem& files, std::string_view name,
                                  const OffsetCheckpoint& offsets, std::string& text) const;

  std::string path;
  std::shared_ptr<const DirectoryLock> lock;
  Checkpoints checkpoints;
  bool has_all_logs = false;  // in `updates`
  std::vector<std::pair<TopicPartition, CheckpointedOffsets>> updates;
  std::vector<std::string> unmarked_paths;
  Texts texts;  // what the files hold, before and after run()
  wire::Status status;
  std::atomic<bool> cancelled = false;

  // Used on the shard only.
  std::set<TopicPartition> stale;
  std::vector<Done> waiting;
  std::vector<Done> waiting_for_unmarked;
};

void CheckpointWriter::Round::apply_updates() {
  if (has_all_logs) checkpoints = {};
  const auto set = [](OffsetCheckpoint& offsets, const TopicPartition& name,
                      std::optional<wire::Offset> offset) {
    if (offset) {
      offsets[name] = *offset;
    } else {
      offsets.erase(name);
    }
  };
  for (const auto& [name, offsets] : std::exchange(updates, {})) {
    set(checkpoints.recovery_points, name, offsets.recovery_point);
    set(checkpoints.high_watermarks, name, offsets.high_watermark);
    // Also where the first segment implies it: a power cut may bring deleted segments back.
    set(checkpoints.log_starts, name,
        offsets.log_start > 0 ? std::optional(offsets.log_start) : std::nullopt);
    set(checkpoints.compacted, name, offsets.compacted);
  }
}

wire::Status CheckpointWriter::Round::run(FileSystem& files) {
  apply_updates();
  if (auto in_place = lock->check_in_place(); !in_place) return in_place;
  for (const std::string& log_path : unmarked_paths) {
    // The log may have been removed since.
    if (auto synced = files.sync_directory(log_path); !synced && files.exists(log_path)) {
      return synced;
    }
  }
  auto done = write_if_different(files, kRecoveryPointFile, checkpoints.recovery_points, texts[0]);
  if (done) done = write_if_different(files, kLogStartOffsetFile, checkpoints.log_starts, texts[1]);
  if (done) {
    done = write_if_different(files, kHighWatermarkFile, checkpoints.high_watermarks, texts[2]);
  }
  if (done &&
      (!checkpoints.compacted.empty() || files.exists(join_path(path, kCleanerOffsetFile)))) {
    done = write_if_different(files, kCleanerOffsetFile, checkpoints.compacted, texts[3]);
  }
  // This also makes the renames of removed logs durable.
  return done ? files.sync_directory(path) : done;
}

wire::Status CheckpointWriter::Round::write_if_different(FileSystem& files, std::string_view name,
                                                         const OffsetCheckpoint& offsets,
                                                         std::string& text) const {
  // A wrong digit in these would delete records, or tombstones without their records.
  const bool is_checked = name == kLogStartOffsetFile || name == kCleanerOffsetFile;
  std::string next = is_checked ? to_checked_checkpoint_text(offsets) : to_checkpoint_text(offsets);
  if (next == text) return {};
  text = next;
  const std::string file_path = join_path(path, name);
  const std::string pending = file_path + ".pending";
  const auto file = files.open(pending, OpenMode::kCreate);
  if (!file) return file.error();
  wire::Status written = (*file)->truncate(0);
  if (written) written = (*file)->write(0, wire::Bytes::adopt(std::move(next)));
  if (written) written = (*file)->sync();
  return written ? files.rename(pending, file_path) : written;
}

CheckpointWriter::CheckpointWriter(LogDirectory& directory, Logs logs)
    : directory_(directory), logs_(std::move(logs)) {}

CheckpointWriter::~CheckpointWriter() {
  if (!round_) return;
  round_->cancelled = true;
  // The job may be the last owner of the round, and on another thread.
  round_->waiting.clear();
  round_->waiting_for_unmarked.clear();
}

void CheckpointWriter::mark_stale(const TopicPartition& name) {
  stale_.insert(name);
  marked_.erase(name);
}

void CheckpointWriter::on_marker_found(const TopicPartition& name) {
  stale_.insert(name);
  marked_.insert(name);
}

wire::Status CheckpointWriter::prepare_new_log(const TopicPartition& name,
                                               const std::string& path) {
  if (!stale_.contains(name) && !(round_ && round_->stale.contains(name))) return {};
  marked_.insert(name);
  return directory_.change([path](FileSystem& files) {
    if (auto status = files.make_directory(path); !status) return status;
    // It needs no sync of its own: the sync that makes the first segment's name durable covers it.
    const auto marker = files.open(join_path(path, kStaleCheckpointsFile), OpenMode::kCreate);
    return marker ? wire::Status() : marker.error();
  });
}

void CheckpointWriter::write_if_changed() {
  if (round_ || closed_ || !directory_.online()) return;
  if (!entries_ || !stale_.empty() || !unmarked_.empty() ||
      !std::ranges::all_of(directory_.active_logs().all(), &Log::is_checkpointed))
    start_round();
}

void CheckpointWriter::write(Done done) {
  if (!directory_.online()) return done(directory_.failure());
  if (closed_) {
    return done(wire::Error{wire::ErrorCode::kKafkaStorageError, directory_.path() + " is closed"});
  }
  if (waiting_.size() >= kWaitingMax) {
    return done(
        wire::Error{wire::ErrorCode::kRequestTimedOut,
                    fmt::format("{} requests wait for the checkpoints of {}: its disk hangs",
                                waiting_.size(), directory_.path())});
  }
  waiting_.push_back(std::move(done));
  if (!round_) start_round();
}

std::shared_ptr<CheckpointWriter::Round> CheckpointWriter::collect() {
  auto round = std::make_shared<Round>();
  round->path = directory_.path();
  round->lock = directory_.lock();
  round->has_all_logs = closed_ || !entries_ || !stale_.empty() || !unmarked_.empty();
  round->stale = std::exchange(stale_, {});
  round->checkpoints = std::exchange(entries_, std::nullopt).value_or(Checkpoints());
  for (Log* log : round->has_all_logs ? logs_() : directory_.active_logs().all()) {
    if (!round->has_all_logs && log->is_checkpointed()) continue;
    round->updates.emplace_back(log->name(), log->offsets_to_checkpoint());
    log->note_checkpointed();
    if (unmarked_.contains(log->name())) round->unmarked_paths.push_back(log->path());
  }
  unmarked_.clear();
  return round;
}

void CheckpointWriter::start_round() {
  round_ = collect();
  round_->texts = std::exchange(written_, {});
  round_->waiting = std::exchange(waiting_, {});
  round_->waiting_for_unmarked = std::exchange(waiting_for_unmarked_, {});
  const bool is_awaited = !round_->waiting.empty() || !round_->waiting_for_unmarked.empty();
  directory_.jobs(is_awaited ? LogDirectory::Job::kAwaited : LogDirectory::Job::kBackground)
      .run(
          [round = round_, &files = directory_.services().files] {
            if (!round->cancelled) round->status = round->run(files);
          },
          [this, round = round_] {
            if (!round->cancelled) finish_round(*round);
          });
}

void CheckpointWriter::finish_round(Round& round) {
  round_.reset();
  written_ = std::move(round.texts);
  entries_ = std::move(round.checkpoints);
  if (const auto status = round.status ? remove_markers() : round.status; !status) {
    directory_.fail(status.error());
  }
  std::vector<Done> ready = std::move(round.waiting_for_unmarked);
  const bool is_online = directory_.online();
  append(is_online && !unmarked_.empty() ? waiting_for_unmarked_ : ready, std::move(round.waiting));
  if (!is_online) append(ready, std::exchange(waiting_, {}));
  if (!waiting_.empty() || !waiting_for_unmarked_.empty()) start_round();
  const wire::Status result = is_online ? wire::Status() : wire::Status(directory_.failure());
  for (Done& done : ready) done(result);
}

// On the shard, because only there the path is certain to be that of this log.
wire::Status CheckpointWriter::remove_markers() {
  if (marked_.empty() || !directory_.online()) return {};
  for (const Log* log : logs_()) {
    if (stale_.contains(log->name()) || marked_.erase(log->name()) == 0) continue;
    const std::string marker = join_path(log->path(), kStaleCheckpointsFile);
    if (auto status = directory_.remove(marker); !status) return status;
    unmarked_.insert(log->name());
  }
  return {};
}

wire::Status CheckpointWriter::close() {
  closed_ = true;
  if (round_) round_->cancelled = true;
  // After a clean shutdown the start trusts the checkpoints, so a marker may come back.
  unmarked_.clear();
  const auto status = collect()->run(directory_.services().files);
  return status ? remove_markers() : status;
}

}  // namespace storage
