// LogLoader: reads the segments that a crash may have torn, and ends the log at the first flaw.
#include <algorithm>
#include <limits>
#include <utility>

#include <fmt/core.h>

#include "storage/log/log_loader.h"
#include "wire/base/log.h"

namespace storage {

wire::Result<bool> LogLoader::recover(size_t index, wire::Offset trusted, wire::Offset expected,
                                      Segment::Check check, wire::Offset end_offset) {
  Segment& segment = *segments()[index];
  const auto indexed = segment.indexed_offsets();
  if (!indexed) return indexed.error();
  indexes_before_recovery_.try_emplace(segment.base_offset(), indexed->entries.begin(),
                                       indexed->entries.end());
  const auto recovered = segment.recover(
      {.trusted_offset = trusted,
       .expected_offset = expected,
       .end_offset = std::min(end_offset, truncated_end(index)),
       .index_interval_bytes = log_.options().index_interval_bytes,
       .check = check,
       .refuses_damage = refuses_damage_,
       .has_later_segments =
           refuses_damage_ &&
           std::ranges::any_of(std::span(segments()).subspan(index + 1),
                               [](const auto& later) { return later->size() > 0; }),
       .synced_offset = clean_ ? INT64_MAX : std::max(recovery_point_, synced_offset_)},
      [&](const wire::RecordBatchView& batch) {
        if (batch.is_control() && batch.is_transactional()) {
          first_marker_ = std::min(first_marker_.value_or(INT64_MAX), batch.base_offset());
        }
        // The file has the epochs below the recovery point, and the batch may be damaged.
        const auto stored = batch.next_offset() <= recovery_point_
                                ? stored_epochs_.epoch_of(batch.next_offset() - 1)
                                : std::nullopt;
        note_epoch({stored.value_or(batch.partition_leader_epoch()), batch.base_offset()},
                   batch.next_offset());
      });
  if (!recovered) return recovered.error();
  const bool is_cut = recovered->cut_bytes != 0;
  const auto end = segment.read_next_offset();
  if (!end) return end.error();
  const bool last = index + 1 == segments().size();
  auto indexes = last && !is_cut ? segment.write_indexes() : segment.seal();
  if (!indexes) return indexes.error();
  // What was only in the page cache when the last process died is still not on the disk.
  if (is_cut || *end > recovery_point_ || !indexes->empty()) {
    auto file = segment.file();
    if (!file) return file.error();
    // All its records are synced, so a write that has failed was of none of them.
    if (doubts_page_cache_ && *end <= recovery_point_) (*file)->forget_failed_writes();
    unsynced().files.push_back(std::move(*file));
    for (auto& each : *indexes) unsynced().files.push_back(std::move(each));
    unsynced().names = true;
  }
  if (!is_cut || *end == truncated_end(index)) return false;
  if (recovered->is_damaged) {
    is_damaged_ = true;
    wire::log::warn(
        "{} is damaged at offset {}. {} bytes from there on are cut off. A replica copies the "
        "records again",
        segment.path(kLogSuffix), *end, recovered->cut_bytes);
  } else {
    wire::log::debug("{}: cut off a torn end of {} bytes", segment.path(kLogSuffix),
                     recovered->cut_bytes);
  }
  return true;
}

// A segment begins where the one before it ends.  A gap behind the recovery point is what a power cut
// leaves that kept a new file and lost the last records of the old one.  Compaction leaves gaps, too,
// and so does a follower that copies a compacted log.
wire::Result<bool> LogLoader::is_lost_before(size_t index, wire::Offset expected) {
  if (nothing_lost_) return false;
  Segment& segment = *segments()[index];
  const auto was_reached = [&](wire::Offset end) {
    return end > expected && end <= segment.base_offset();
  };
  if (std::ranges::any_of(log_.markers_.rolls(), was_reached)) return true;
  if (log_.options().compact) return false;
  const auto first = segment.find(segment.base_offset());
  if (!first && first.error().code != wire::ErrorCode::kCorruptMessage) return first.error();
  // See LogAppender::roll_offset().
  return !first || !*first || (*first)->last_offset - expected <= INT32_MAX;
}

wire::Status LogLoader::forget_failed_writes(const std::string& path) {
  if (!doubts_page_cache_ || !files().exists(path)) return {};
  const auto file = files().open(path, OpenMode::kRead);
  if (!file) return file.error();
  (*file)->forget_failed_writes();
  return {};
}

wire::Status LogLoader::forget_failed_writes(Segment& segment) {
  if (!doubts_page_cache_) return {};
  if (const auto end = segment.read_next_offset(); end && *end <= recovery_point_) return {};
  // By the segment's own descriptor: Linux reports a failure to each one that is open.
  const auto file = segment.file();
  if (!file) return file.error();
  (*file)->forget_failed_writes();
  for (const auto suffix : {kOffsetIndexSuffix, kTimeIndexSuffix, kTransactionIndexSuffix}) {
    if (auto status = forget_failed_writes(segment.path(suffix)); !status) return status;
  }
  return {};
}

wire::Status LogLoader::recover_end() {
  const bool has_older_damage = std::exchange(is_damaged_, false);
  wire::Status status = clean_ ? wire::Status() : recover_segments();
  if (status) status = find_log_end();
  if (status) status = check_log_end();
  if (!status) return status;
  const bool has_lost_end =
      is_damaged_ || std::max(recovery_point_, listed_end()) > log_.log_end_offset();
  is_damaged_ |= has_older_damage;
  if (!has_lost_end || refuses_damage_) return {};
  changed_ = true;
  return log_.markers_.set_incomplete(true);
}

wire::Status LogLoader::recover_segments() {
  const auto& segments = log_.segments_.all();
  if (segments.empty()) return {};
  stored_epochs_ = epochs();
  last_batch_end_ = segments.front()->base_offset();
  // The file of epochs may know more than the records: of a truncation that a power cut has undone.
  if (epochs().truncate_from_end(recovery_point_)) unsynced().epochs = true;
  size_t first = log_.segments_.index_of(recovery_point_);
  if (truncation() != nullptr) {
    const wire::Offset truncated_to = truncation()->offset;
    first = std::min(first, log_.segments_.index_of(truncated_to - 1));
    // The file may be that of the log that was dropped.
    if (truncated_to <= segments.front()->base_offset()) epochs().clear();
    unsynced().epochs = true;
  }
  const auto check = nothing_lost_ ? Segment::Check::kLastBatch : Segment::Check::kEveryBatch;
  wire::Offset expected = 0;
  std::optional<size_t> behind_gap;  // while no records have been found behind it
  for (size_t i = first; i < segments.size(); ++i) {
    const wire::Offset base = segments[i]->base_offset();
    if (base < expected) return drop_segments_from(i);
    if (auto status = forget_failed_writes(*segments[i]); !status) return status;
    if (i != first && base > expected && base > recovery_point_) {
      const auto lost = is_lost_before(i, expected);
      if (!lost) return lost.error();
      if (!behind_gap) behind_gap = i;
      if (*lost && refuses_damage_ && expected < synced_offset_ && truncation() == nullptr) {
        return wire::Error{
            wire::ErrorCode::kOffsetOutOfRange,
            fmt::format("{} has lost the offsets {} to {}: their segment is missing or too short. "
                        "Restore it from a backup, or copy the metadata log of another node",
                        log_.path(), expected, base - 1)};
      }
      if (*lost) return drop_segments_from(*behind_gap);
    }
    const auto cut = recover(i, recovery_point_, expected, check);
    if (!cut) return cut.error();
    if (segments[i]->size() > 0) behind_gap.reset();
    if (*cut) return drop_segments_from(behind_gap.value_or(i + 1));
    const auto next = segments[i]->read_next_offset();
    if (!next) return next.error();
    expected = *next;
  }
  return behind_gap ? drop_segments_from(*behind_gap) : wire::Status();
}

// A segment with offsets more than 2^31 above its base may have index entries that wrapped around.  A
// recovery drops an index whose last entry does not agree with the file.
wire::Status LogLoader::check_wide_segments() {
  const auto& segments = log_.segments_.all();
  for (size_t i = 0; i < segments.size(); ++i) {
    const wire::Offset base = segments[i]->base_offset();
    const wire::Offset bound =
        i + 1 < segments.size() ? segments[i + 1]->base_offset() : log_.segments_.end_offset;
    if (bound - 1 - base <= INT32_MAX) continue;
    const auto end = segments[i]->read_next_offset();
    // Damage is reported when it is read, as in any other segment.
    if (!end && end.error().code != wire::ErrorCode::kCorruptMessage) return end.error();
    if (!end || *end - 1 - base <= INT32_MAX) continue;
    const auto cut = recover(i, *end, 0, Segment::Check::kLastBatch);
    if (!cut) return cut.error();
    if (*cut && i + 1 == segments.size()) return find_log_end();
  }
  return {};
}

wire::Status LogLoader::drop_segments_from(size_t index) {
  if (index < segments().size()) {
    if (auto status = log_.folder_.clear_manifest(); !status) return status;
    is_damaged_ |=
        std::max(segments()[index]->base_offset(), log_.log_start_offset()) < listed_end();
  }
  while (segments().size() > index) {
    Segment& segment = *segments().back();
    const std::string data = segment.path(kLogSuffix);
    if (is_damaged_ && segment.size() > 0) {
      wire::log::warn("{} lies behind the damage, and is kept as {}", data,
                      segment.path(kDamagedSuffix));
      if (auto status = files().rename(data, segment.path(kDamagedSuffix)); !status) return status;
    } else {
      wire::log::debug("removing {}: it lies behind the end of the log", data);
    }
    for (const auto suffix :
         {kLogSuffix, kOffsetIndexSuffix, kTimeIndexSuffix, kTransactionIndexSuffix}) {
      const std::string path = segment.path(suffix);
      if (!files().exists(path)) continue;
      if (auto status = files().remove(path); !status) return status;
    }
    changed_ = true;
    log_.segments_.erase(segments().size() - 1, 1);
  }
  return {};
}

}  // namespace storage
