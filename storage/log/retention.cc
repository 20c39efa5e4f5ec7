#include "storage/log/retention.h"

#include <algorithm>

#include "storage/log/log.h"
#include "wire/base/elapsed.h"

namespace storage {

namespace {

// An empty one is right if the records have no timestamps.
wire::Result<bool> has_damaged_time_index(Segment& segment) {
  if (!segment.may_hide(INT64_MAX)) return false;
  const auto first = segment.first_timestamp();
  if (!first && first.error().code != wire::ErrorCode::kCorruptMessage) return first.error();
  return !first || *first >= 0;
}

bool is_too_old(const LogFolder& folder, const Segment& segment, wire::TimestampMs time) {
  const wire::DurationMs retention_ms = folder.options().retention_ms;
  const auto now_ms = expiry_now_ms(folder.clock(), retention_ms, segment, time);
  return wire::elapsed_ms(time, now_ms) > retention_ms;
}

wire::Result<bool> has_expired(const LogFolder& folder, Segment& segment) {
  auto newest = segment.retention_timestamp();
  if (!newest) return newest.error();
  if (!is_too_old(folder, segment, *newest)) return false;
  const auto is_damaged = has_damaged_time_index(segment);
  if (!is_damaged) return is_damaged.error();
  // Nothing in the file is younger than it.  With a damaged time index that would be the only witness.
  if (!*is_damaged && is_too_old(folder, segment, segment.modified_ms())) return true;
  const auto checked = segment.check_timestamps();
  if (!checked) return checked.error();
  if (!*checked) return false;
  newest = segment.retention_timestamp();
  if (!newest) return newest.error();
  return is_too_old(folder, segment, *newest);
}

wire::Result<bool> is_retention_breached(const LogFolder& folder, const LogSegments& segments,
                                         size_t index, int64_t excess_bytes) {
  if (!folder.expiry().trusts_wall_clock()) return segments.end_of(index) <= segments.start_offset;
  const LogOptions& options = folder.options();
  if (!options.delete_by_retention) return false;
  if (options.retention_bytes >= 0 && excess_bytes >= segments[index].size()) return true;
  if (options.retention_ms < 0) return false;
  // Of the records that a segment has lost it is only known that they were written before the next one.
  size_t next = index;
  while (segments[next].loss() && next + 1 < segments.size()) ++next;
  if (next != index && !is_too_old(folder, segments[next], segments[next].modified_ms()))
    return false;
  return has_expired(folder, segments[index]);
}

wire::Result<int64_t> count_bytes_from(const LogSegments& segments, wire::Offset offset) {
  const size_t first = segments.index_of(offset);
  const auto batch = segments[first].find(offset);
  if (!batch) return batch.error();
  int64_t bytes = *batch ? segments[first].size() - (*batch)->position : 0;
  for (size_t i = first + 1; i < segments.size(); ++i) bytes += segments[i].size();
  return bytes;
}

wire::Result<bool> has_unexpired_below(Log& log, wire::Offset offset) {
  const wire::DurationMs retention_ms = log.options().retention_ms;
  const wire::TimestampMs kept_from_ms =
      log.folder().clock().expiry_now_ms(retention_ms) - retention_ms;
  const auto kept = log.offset_for_timestamp(std::max<wire::TimestampMs>(kept_from_ms, 0));
  if (!kept) return kept.error();
  if (*kept && (*kept)->offset < offset) return true;
  // The lookup passes over records without timestamps.  They are as old as their segment.
  const LogSegments& segments = log.segments();
  for (size_t i = segments.index_of(segments.start_offset); i <= segments.index_of(offset - 1);
       ++i) {
    const auto newest = segments[i].retention_timestamp();
    if (!newest) return newest.error();
    if (*newest < kept_from_ms || segments[i].size() == 0) continue;
    const auto first = segments[i].first_timestamp();
    if (!first) return first.error();
    if (*first < 0) return true;
  }
  return false;
}

}  // namespace

wire::Status delete_segments_below_start(Log& log) {
  // The cleaner does this for compacted logs, between two compactions.
  if (log.options().compact || log.segments().end_of(0) > log.log_start_offset() ||
      log.directory().is_backlogged())
    return {};
  const auto deleted = log.apply_retention();
  if (!deleted) return is_being_read(deleted.error()) ? wire::Status() : deleted.error();
  // With file.delete.delay.ms=0, a full disk gets its room before the follower catches up.
  log.sweep();
  return {};
}

wire::Result<bool> retains_records_below(Log& log, wire::Offset offset) {
  const LogOptions& options = log.options();
  if (offset <= log.log_start_offset()) return false;
  if (!options.delete_by_retention) return true;
  if (options.retention_bytes >= 0) {
    if (auto status = log.write_gathered(); !status) return status.error();
    const auto rest = count_bytes_from(log.segments(), offset);
    if (!rest) return rest.error();
    if (*rest >= options.retention_bytes) return false;
  }
  if (options.retention_ms < 0) return true;
  return has_unexpired_below(log, offset);
}

// Only time that was skipped after the last write counts, whatever timestamps the clients have chosen.
wire::TimestampMs expiry_now_ms(const wire::Clock& clock, wire::DurationMs lifetime_ms,
                                const Segment& segment, wire::TimestampMs newest) {
  const wire::TimestampMs with_all_skips = clock.expiry_now_ms(INT64_MAX);
  const wire::TimestampMs now = clock.wall_ms();
  if (with_all_skips <= now) return now;
  return clock.expiry_now_ms(
      wire::elapsed_ms(wire::elapsed_ms(newest, segment.modified_ms()), lifetime_ms));
}

wire::Result<size_t> count_expired_segments(const LogFolder& folder, const LogSegments& segments) {
  size_t count = 0;
  int64_t excess = segments.size_bytes() - std::max<int64_t>(folder.options().retention_bytes, 0);
  for (; count < segments.size(); ++count) {
    Segment& segment = segments[count];
    const bool is_last = count + 1 == segments.size();
    const wire::Offset next_base = segments.end_of(count);
    if (next_base > segments.high_watermark || (is_last && segment.size() == 0)) break;
    if (is_last || next_base > segments.start_offset) {
      const auto breached = is_retention_breached(folder, segments, count, excess);
      if (!breached) return breached.error();
      if (!*breached) break;
    }
    excess -= segment.size();
  }
  return count;
}

}  // namespace storage
