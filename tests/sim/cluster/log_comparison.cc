#include "sim/cluster/log_comparison.h"

#include <algorithm>
#include <utility>

#include "sim/cluster/sim_node.h"

namespace sim {
namespace {

constexpr char kRemovedValue[] = "compaction has removed a value";
constexpr char kRemovedAborted[] = "compaction has removed an aborted record";
constexpr char kRemovedTombstone[] = "compaction has removed a tombstone";
constexpr char kRemovedMarker[] = "compaction has removed a marker";
constexpr char kMissedEnd[] = "a follower lags longer than delete.retention.ms; the run ends";

// The check cannot wait for a thread, and must not get the error that a thread has met a moment ago.
wire::Result<storage::FetchedRecords> read_now(storage::Log& log,
                                               const storage::ReadRequest& request) {
  if (auto read = log.read(request); read ? !read->cold : !log.directory().is_queuing())
    return read;
  log.directory().stop_queuing();
  auto read = log.read(request);
  log.directory().start_queuing();
  // The read may have made a deferred write, whose failure then waits in the queue.
  if (!read) {
    log.directory().stop_queuing();
    log.directory().start_queuing();
  }
  return read;
}

}  // namespace

void LogComparison::declare(Coverage& coverage) {
  for (const char* name :
       {kRemovedValue, kRemovedAborted, kRemovedTombstone, kRemovedMarker, kMissedEnd})
    coverage.situation(name);
}

void LogComparison::rewind() {
  compared_ = 0;
  keys_.clear();
  transactions_.clear();
}

void LogComparison::advance(storage::Log& log, wire::Offset high_watermark) {
  note_log_end(log.log_end_offset());
  const wire::Offset refused_at = std::exchange(first_refused_, INT64_MAX);
  if (refused_at < compared_ && committed_.is_compacted()) rewind();
  compared_ = std::min(compared_, refused_at);
  compared_ = std::max(compared_, log.log_start_offset());
  while (compared_ < high_watermark && !world_.history.is_over()) {
    const auto read = read_now(
        log, {.offset = compared_, .max_bytes = 1 << 20, .upper_bound_offset = high_watermark});
    if (!log.directory().online()) return;
    // To refuse is right while it waits for its repair.
    const bool is_rotten = log.suspect_mark() || world_.model.is_damaged(node_, log.name().topic);
    if (is_rotten && (!read.ok() || read->records.empty())) {
      // What it commits meanwhile lies behind the damage.
      const auto refused = committed_.from(compared_);
      if (refused.empty()) return;
      first_refused_ = std::min(first_refused_, compared_);
      compared_ = refused.front().next;
      // The batch may end a transaction, or replace a value.
      keys_.clear();
      transactions_.clear();
      continue;
    }
    const auto entries = read.ok() ? parse_entries(read->records) : std::vector<LogEntry>();
    if (entries.empty()) {
      // The high watermark of a checkpoint may lie in a gap.
      if (read.ok() && committed_.is_compacted()) break;
      return world_.history.fail("{}: node {} cannot read at {}, below its high watermark {}: {}",
                                 committed_.name(), node_, compared_, high_watermark,
                                 read.ok() ? "no records" : read.error().detail);
    }
    for (const LogEntry& entry : entries) {
      check_epochs_in_gap(log, entry.base);
      compare(entry);
    }
  }
  furthest_ = std::max(furthest_, compared_);
  for (auto& [record, furthest] : std::exchange(awaiting_marker_, {})) {
    // What counts is whether the replica had the record before.
    const wire::Offset now = std::exchange(furthest_, std::min(furthest, furthest_));
    if (committed_.awaits_marker(record)) {
      awaiting_marker_.emplace_back(std::move(record), furthest);
    } else {
      check_removed(committed_.from(record.offset).front(), record);
    }
    furthest_ = now;
  }
}

void LogComparison::compare(const LogEntry& entry) {
  if (entry.next <= compared_) {
    return world_.history.fail("{}: node {} gives offset {} to a reader at {}", committed_.name(),
                               node_, entry.base, compared_);
  }
  check_gap(entry.base);
  world_.history.on_committed(node_, committed_, entry);
  if (world_.history.is_over()) return;
  if (committed_.is_compacted() && entry.batch) {
    const CommittedEntry& committed = committed_.from(entry.base).front();
    if (entry.batch->is_transactional() && !entry.batch->is_control())
      transactions_[entry.batch->producer_id()] = entry.next - 1;
    if (committed.crc == entry.crc) {
      check_kept(committed, committed.records);
    } else {
      check_kept(committed, keyed_records(entry));
    }
  }
  compared_ = entry.next;
}

void LogComparison::check_epochs_in_gap(const storage::Log& log, wire::Offset end) {
  if (end <= compared_) return;
  for (const CommittedEntry& entry : committed_.from(compared_)) {
    if (entry.base >= end) return;
    const auto known = log.leader_epochs().epoch_of(entry.next - 1);
    // A kill can take back a new log start offset, but not the removal of the epochs below it.
    if (!known && entry.next <= committed_.highest_start) continue;
    // Nothing precedes epoch 0, so a copy need not know where it begins.
    const wire::Epoch epoch = known.value_or(0);
    if (entry.epoch == wire::kNoEpoch || entry.epoch == epoch) continue;
    return world_.history.fail("{}: node {} has offset {} in epoch {}, but it was committed in {}",
                               committed_.name(), node_, entry.next - 1, epoch, entry.epoch);
  }
}

void LogComparison::check_gap(wire::Offset end) {
  if (end <= compared_) return;
  for (const CommittedEntry& entry : committed_.from(compared_)) {
    if (entry.base >= end) return;
    if (!committed_.is_compacted())
      return world_.model.on_loss(committed_,
                                  fmt::format("node {} lacks offset {}", node_, entry.base));
    check_kept(entry, {});
  }
}

void LogComparison::check_kept(const CommittedEntry& committed,
                               const std::vector<KeyedRecord>& kept) {
  const bool is_marker = committed.kind == CommittedEntry::Kind::kMarker;
  for (const KeyedRecord& record : committed.records) {
    if (record.offset < compared_) continue;  // the log starts within the batch
    if (std::ranges::count(kept, record.offset, &KeyedRecord::offset) == 0) {
      check_removed(committed, record);
    } else if (!is_marker) {
      keys_[record.key] = record.offset;
    }
  }
  if (is_marker) transactions_.erase(committed.batch->producer_id());
}

void LogComparison::check_removed(const CommittedEntry& entry, const KeyedRecord& record) {
  using Kind = CommittedEntry::Kind;
  if (entry.kind == Kind::kAborted) {
    ++world_.coverage.situation(kRemovedAborted);
    return;
  }
  if (entry.kind == Kind::kData && committed_.is_superseded(record)) {
    ++world_.coverage.situation(kRemovedValue);
    return;
  }
  if (committed_.awaits_marker(record)) {
    world_.trace("node {} has compacted {} at {} before a marker is committed", node_,
                 committed_.name(), record.offset);
    return awaiting_marker_.push_back({record, furthest_});
  }
  if (entry.kind == Kind::kData && record.value) {
    return world_.model.on_loss(
        committed_,
        fmt::format("node {} lacks offset {}, the latest value of its key", node_, record.offset));
  }
  const wire::DurationMs age_ms = world_.scheduler.now() - entry.committed_ms;
  if (age_ms < world_.settings.delete_retention_ms &&
      !world_.model.has_left(FaultModel::Departure::kLeaderClock)) {
    return world_.model.on_loss(
        committed_, fmt::format("node {} lacks the tombstone or marker at {} after only {} ms",
                                node_, record.offset, age_ms));
  }
  entry.kind == Kind::kMarker ? check_removed_marker(entry) : check_removed_tombstone(record);
}

void LogComparison::check_removed_tombstone(const KeyedRecord& tombstone) {
  ++world_.coverage.situation(kRemovedTombstone);
  const auto value = keys_.find(tombstone.key);
  if (value == keys_.end() || value->second < committed_.highest_start) return;
  if (value->second > tombstone.offset) return;
  if (tombstone.offset >= furthest_) {
    world_.model.leave(FaultModel::Departure::kLagBeyondTombstones);
    committed_.keys_without_tombstone.insert(tombstone.key);
    // The coordinator on this node would know a deleted group.
    if (!is_internal(committed_.name())) return;
    ++world_.coverage.situation(kMissedEnd);
    return world_.model.end_run(committed_.name() + ": a follower has missed a tombstone");
  }
  if (committed_.keys_without_tombstone.contains(tombstone.key)) return;
  world_.history.fail(
      "{}: a deleted key is back on node {}: offset {} is there, its tombstone {} not",
      committed_.name(), node_, value->second, tombstone.offset);
}

void LogComparison::check_removed_marker(const CommittedEntry& marker) {
  ++world_.coverage.situation(kRemovedMarker);
  const auto data = transactions_.find(marker.batch->producer_id());
  if (data == transactions_.end()) return;
  if (marker.base >= furthest_) {
    // The transaction stays open on this node, or ends as the next one does.
    ++world_.coverage.situation(kMissedEnd);
    world_.model.leave(FaultModel::Departure::kLagBeyondTombstones);
    return world_.model.end_run(committed_.name() + ": a follower has missed a marker");
  }
  if (data->second < committed_.highest_start) return;
  world_.history.fail("{}: node {} has offset {} of a transaction, and has lost its marker {}",
                      committed_.name(), node_, data->second, marker.base);
}

}  // namespace sim
