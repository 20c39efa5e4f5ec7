// LogDirectories: checkpoints, retention and the end.
#include <algorithm>
#include <bit>
#include <span>
#include <utility>

#include "storage/manager/log_directories.h"
#include "storage/manager/log_directories_state.h"
#include "storage/sync/journal_replay.h"
#include "wire/base/log.h"

namespace storage {

namespace {

constexpr unsigned kCheckpointsOfEverything = kRestingSweepMs / kSweepIntervalMs;
constexpr size_t kRestingLogsPerTurn = 1'000;
// So many dirty logs are synced each second, whatever they hold; of more, small ones take turns.  A
// sync costs as much as dozens of small produce requests.
constexpr size_t kDirtyLogsMax = 64;
constexpr size_t kTurns = 5;
// With a journal the records are on the disk already.  A checkpoint only shortens the next recovery,
// and its syncs are in the way of those that producers wait for.
constexpr size_t kFlushedLogsPerTurn = 8;
constexpr size_t kFlushedTurnsMax = 64;
constexpr size_t kFlushedTurnsOfLargeMax = 8;
// Four files of each are open meanwhile.  Descriptors may be short until closed logs give theirs back.
constexpr size_t kClosedAtOnceMin = 16;
constexpr size_t kClosedAtOnceMax = 64;

}  // namespace

LogDirectories::State& LogDirectories::state_of(const LogDirectory& directory) const {
  const auto found = std::find_if(states_.begin(), states_.end(), [&](const auto& state) {
    return state->directory == &directory;
  });
  CHECK(found != states_.end());
  return **found;
}

void LogDirectories::tend(Log& log) {
  log.sweep();
  if (!log.syncs().needs_checkpoint()) return;
  ++dirty_;
  if (log.syncs().needs_checkpoint_soon() || has_its_turn(log)) sync_queue_->checkpoint(log);
}

bool LogDirectories::has_its_turn(const Log& log) const {
  size_t turns = dirty_before_ <= kDirtyLogsMax || log.syncs().has_grown_much() ? 1 : kTurns;
  if (sync_queue_->uses_journals()) {
    // A power of two: a log keeps its turn while the number of dirty logs varies.
    turns = std::min(std::bit_ceil(dirty_before_ / kFlushedLogsPerTurn),
                     log.syncs().has_grown_much() ? kFlushedTurnsOfLargeMax : kFlushedTurnsMax);
  }
  const size_t place = std::hash<std::string>()(log.name().topic) +
                       static_cast<size_t>(log.name().partition) + checkpoints_;
  return place % turns == 0;
}

void LogDirectories::checkpoint() {
  begin_checkpoint();
  continue_checkpoint(SIZE_MAX);
}

void LogDirectories::begin_checkpoint() {
  // Of thousands of partitions most rest, and cost nothing but once a minute.
  const bool everything = checkpoints_++ % kCheckpointsOfEverything == 0;
  dirty_before_ = std::exchange(dirty_, 0);
  for (const auto& state : states_) {
    std::vector<TopicPartition>& resting = state->resting;
    if (everything && resting.empty()) {
      for (const Log* log : open_logs(state->directory)) resting.push_back(log->name());
    }
    for (size_t i = 0; i < kRestingLogsPerTurn && !resting.empty(); ++i, resting.pop_back()) {
      for (const Log* log : {find(resting.back()), future(resting.back())}) {
        if (log != nullptr) log->folder().activity().take();
      }
    }
    state->unswept = state->directory->active_logs().size();
  }
}

bool LogDirectories::continue_checkpoint(size_t logs_max) {
  for (const auto& state : states_) {
    if (!state->unswept) continue;
    const ActiveLogs& active = state->directory->active_logs();
    const size_t end = std::min(*state->unswept, active.size());
    const size_t count = std::min(end, logs_max);
    for (Log* log : active.between(end - count, end)) tend(*log);
    logs_max -= count;
    state->unswept = end - count;
    if (end > count) return true;
    state->unswept.reset();
    state->checkpoints.write_if_changed();
  }
  continue_promotions();
  remove_due_directories();
  return false;
}

void LogDirectories::rewrite_damaged_checkpoints() {
  for (const auto& state : states_) {
    if (state->has_damaged_checkpoint) state->checkpoints.write_if_changed();
  }
}

void LogDirectories::watch() {
  for (const auto& directory : directories_) {
    directory->watch();
    directory->check_in_place();
  }
}

void LogDirectories::remove_due_directories() {
  const wire::DurationMs now = services_.clock.monotonic_ms();
  for (Removal& removal : removals_) {
    if (removal.due_ms > now) continue;
    removal.directory->jobs(LogDirectory::Job::kIdle)
        .run(
            [&files = services_.files, path = std::move(removal.path)] {
              // Its rename has failed.
              if (!files.exists(path)) return;
              // A power cut must not bring the old name back with half of the files.
              auto status = files.sync_directory(parent_path(path));
              if (status) status = remove_tree(files, path);
              // A leftover is found, and removed, at the next start.
              if (!status) wire::log::warn("{}", status.error().detail);
            },
            [] {});
    removal.path.clear();
  }
  std::erase_if(removals_, [](const Removal& removal) { return removal.path.empty(); });
}

Log* LogDirectories::find_for_retention(const TopicPartition& name,
                                        const LogDirectory& directory) const {
  for (Log* log : {find(name), future(name)}) {
    if (log == nullptr || &log->directory() != &directory) continue;
    return cleaner_ && cleaner_->is_compacting(*log) ? nullptr : log;
  }
  return nullptr;
}

bool LogDirectories::apply_retention() {
  bool is_done = true;
  for (const auto& state : states_) {
    if (!state->retention.is_running()) state->retention.begin(open_logs(state->directory));
    is_done &= !state->retention.is_running();
  }
  return is_done;
}

// Each waits for the disk several times, and file systems commit for many who wait together.
wire::Status LogDirectories::close_logs(std::span<Log*> logs) {
  wire::Status result;
  std::vector<std::pair<Log*, SyncWork>> closing;
  for (Log* log : logs) {
    // A round of syncs may still be under way.
    sync_queue_->forget(*log);
    if (auto work = log->syncs().begin_close()) {
      closing.emplace_back(log, std::move(*work));
    } else if (result.ok()) {
      result = work.error();
    }
  }
  do_side_by_side(closing.size(), [&](size_t i) { closing[i].second.run(); },
                  {.disk = &services_.disk, .count = SyncQueue::kJobsMax});
  for (const auto& [log, work] : closing) {
    if (auto status = log->syncs().complete_close(work); !status && result.ok()) result = status;
  }
  return result;
}

wire::Status LogDirectories::shut_down(int64_t broker_epoch) {
  wire::Status result;
  sync_queue_->report_failed_jobs();
  for (const auto& directory : directories_) directory->stop_queuing();
  std::vector<Log*> open = open_logs();
  for (size_t from = 0, count = 0; from < open.size(); from += count) {
    count = std::min(std::clamp(from / 4, kClosedAtOnceMin, kClosedAtOnceMax), open.size() - from);
    const auto closed = close_logs(std::span(open).subspan(from, count));
    if (!closed && result.ok()) result = closed;
  }
  finish_promotions();
  for (const auto& state : states_) {
    const std::string& path = state->directory->path();
    if (!state->directory->online()) continue;
    auto status = state->checkpoints.close();
    if (status) status = remove_journal(*state->directory);
    if (status) {
      status = replace_file(services_.files, join_path(path, kCleanShutdownFile),
                            wire::Bytes::adopt(to_clean_shutdown_text(broker_epoch)));
    }
    if (!status && result.ok()) result = status;
  }
  logs_.clear();
  futures_.clear();
  found_.clear();
  return result;
}

}  // namespace storage
