#include "storage/recovery/crash_recovery.h"

#include <algorithm>
#include <optional>

#include <fmt/core.h>

namespace storage {
namespace {

// A segment begins where the one before it ends.  A gap after the recovery point is what a power cut
// leaves that kept a new file and lost the last records of the old one.  Compaction leaves gaps, too,
// and so does a follower that copies a compacted log.
wire::Result<bool> is_lost_before(const LoadingLog& log, size_t index, wire::Offset expected) {
  if (log.known.nothing_lost) return false;
  Segment& segment = log.segments[index];
  const auto was_reached = [&](wire::Offset end) {
    return end > expected && end <= segment.base_offset();
  };
  if (std::ranges::any_of(log.markers.rolls(), was_reached)) return true;
  if (log.folder.options().compact) return false;
  const auto first = segment.find(segment.base_offset());
  if (!first && first.error().code != wire::ErrorCode::kCorruptMessage) return first.error();
  // See LogAppender::roll_offset().
  return !first || !*first || (*first)->last_offset - expected <= INT32_MAX;
}

wire::Status forget_failed_segment_writes(const LoadingLog& log, Segment& segment) {
  if (!log.known.doubts_page_cache) return {};
  if (const auto end = segment.read_next_offset(); end && *end <= log.known.recovery_point)
    return {};
  // By the segment's own descriptor: Linux reports a failure to each one that is open.
  const auto file = segment.file();
  if (!file) return file.error();
  (*file)->forget_failed_writes();
  for (const auto suffix : {kOffsetIndexSuffix, kTimeIndexSuffix, kTransactionIndexSuffix}) {
    if (auto status = log.forget_failed_writes(segment.path(suffix)); !status) return status;
  }
  return {};
}

}  // namespace

wire::Status recover_from_crash(LoadingLog& log, SegmentRecovery& recovery, EpochRecovery& epochs) {
  const auto& segments = log.segments.all();
  if (segments.empty()) return {};
  epochs.rewind();
  const TruncationMarker* const truncation = log.markers.truncation();
  size_t first = log.segments.index_of(log.known.recovery_point);
  if (truncation != nullptr) first = std::min(first, log.segments.index_of(truncation->offset - 1));
  const auto check =
      log.known.nothing_lost ? Segment::Check::kLastBatch : Segment::Check::kEveryBatch;
  wire::Offset expected = 0;
  wire::Offset end = 0;             // of the segments that stay
  std::optional<size_t> after_gap;  // while no records have been found after it
  for (size_t i = first; i < segments.size(); ++i) {
    const wire::Offset base = segments[i]->base_offset();
    if (base < expected) return recovery.drop_from(i, base);
    if (auto status = forget_failed_segment_writes(log, *segments[i]); !status) return status;
    if (i != first && base > expected && base > log.known.recovery_point) {
      const auto lost = is_lost_before(log, i, expected);
      if (!lost) return lost.error();
      if (!after_gap) after_gap = i;
      if (*lost && log.known.refuses_damage && expected < log.known.synced_offset &&
          truncation == nullptr) {
        return wire::Error{
            wire::ErrorCode::kOffsetOutOfRange,
            fmt::format("{} has lost the offsets {} to {}: their segment is missing or too short. "
                        "Restore it from a backup, or copy the metadata log of another node",
                        log.folder.path(), expected, base - 1)};
      }
      if (*lost) return recovery.drop_from(*after_gap, end);
    }
    const auto cut = recovery.recover(
        i,
        {.trusted_offset = log.known.recovery_point, .expected_offset = expected, .check = check});
    if (!cut) return cut.error();
    if (segments[i]->size() > 0) after_gap.reset();
    const auto next = segments[i]->read_next_offset();
    if (!next) return next.error();
    expected = *next;
    if (!after_gap) end = *next;
    if (*cut == SegmentRecovery::Cut::kDamaged) {
      if (auto status = recovery.mark_lost_end(end); !status) return status;
    }
    if (*cut != SegmentRecovery::Cut::kNone)
      return recovery.drop_from(after_gap.value_or(i + 1), end);
  }
  return after_gap ? recovery.drop_from(*after_gap, end) : wire::Status();
}

}  // namespace storage
