#include "storage/manager/log_sweeper.h"

#include <algorithm>
#include <bit>
#include <string>
#include <utility>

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
// A log counts as large when it has grown by so many bytes since its checkpoint.
constexpr int64_t kLargeGrowthBytes = int64_t{1} << 20;
// After so many it waits for no turn, because the next recovery would take long.
constexpr int64_t kGrowthBytesMax = int64_t{8} << 20;

}  // namespace

void LogSweeper::begin_round() {
  // Of thousands of partitions most rest, and cost nothing but once a minute.
  const bool everything = rounds_++ % kCheckpointsOfEverything == 0;
  dirty_before_ = std::exchange(dirty_, 0);
  for (const auto& directory : directories_.all()) {
    Progress& progress = progress_[directory.get()];
    std::vector<TopicPartition>& resting = progress.resting;
    if (everything && resting.empty()) {
      for (const Log* log : table_.open_logs(directory.get())) resting.push_back(log->name());
    }
    for (size_t i = 0; i < kRestingLogsPerTurn && !resting.empty(); ++i, resting.pop_back()) {
      for (const Log* log : {table_.find(resting.back()), table_.future(resting.back())}) {
        if (log != nullptr) log->folder().activity().take();
      }
    }
    progress.unswept = directory->active_logs().size();
  }
}

bool LogSweeper::continue_round(size_t logs_max) {
  for (const auto& directory : directories_.all()) {
    Progress& progress = progress_[directory.get()];
    if (!progress.unswept) continue;
    const ActiveLogs& active = directory->active_logs();
    const size_t end = std::min(*progress.unswept, active.size());
    const size_t count = std::min(end, logs_max);
    for (Log* log : active.between(end - count, end)) tend(*log);
    logs_max -= count;
    progress.unswept = end - count;
    if (end > count) return true;
    progress.unswept.reset();
    directories_.checkpoints(*directory).write_if_changed();
  }
  return false;
}

void LogSweeper::tend(Log& log) {
  if (auto status = log.continue_retention(); !status)
    wire::log::error("retention of {}: {}", log.name().to_string(), status.error().detail);
  log.sweep();
  if (!log.syncs().needs_checkpoint()) return;
  ++dirty_;
  if (log.syncs().needs_checkpoint_soon() || has_its_turn(log)) sync_queue_.checkpoint(log);
}

bool LogSweeper::has_its_turn(const Log& log) const {
  const int64_t growth_bytes = log.syncs().bytes_since_checkpoint();
  if (growth_bytes >= kGrowthBytesMax) return true;
  const bool is_large = growth_bytes >= kLargeGrowthBytes;
  size_t turns = dirty_before_ <= kDirtyLogsMax || is_large ? 1 : kTurns;
  if (sync_queue_.uses_journals()) {
    // A power of two: a log keeps its turn while the number of dirty logs varies.
    turns = std::min(std::bit_ceil(dirty_before_ / kFlushedLogsPerTurn),
                     is_large ? kFlushedTurnsOfLargeMax : kFlushedTurnsMax);
  }
  const size_t place = std::hash<std::string>()(log.name().topic) +
                       static_cast<size_t>(log.name().partition) + rounds_;
  return place % turns == 0;
}

}  // namespace storage
