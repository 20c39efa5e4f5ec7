#include "storage/recovery/segment_checks.h"

#include <algorithm>
#include <optional>

#include "wire/base/log.h"

namespace storage {
namespace {

// See LogAppender::roll_offset().
constexpr wire::Offset kRolledGapMin = INT32_MAX / 2;

// A segment without its indexes cannot be trusted either, whatever the shutdown was.
wire::Status rebuild_missing_indexes(LoadingLog& log, SegmentRecovery& recovery) {
  for (size_t i = 0; i < log.segments.size(); ++i) {
    const bool last = i + 1 == log.segments.size();
    if ((log.segments[i].has_indexes() && !log.segments[i].loss()) || (last && !log.known.is_clean))
      continue;
    // A kill tears no segment that later records follow.
    const bool was_whole = log.known.nothing_lost && !last && log.segments[i + 1].size() > 0;
    if (auto cut = recovery.recover(i, {.synced_offset = was_whole ? INT64_MAX : 0}); !cut)
      return cut.error();
  }
  return {};
}

// With a damaged length or offset a batch only seems to be the last one.  An offset that has grown leaves a
// gap before the batch, and the true last one after it.
wire::Result<bool> is_last_valid_batch(Segment& segment, const LogEntry& batch) {
  const auto file = segment.file();
  if (!file) return file.error();
  SegmentScanner scanner(**file, 0, segment.size(), SegmentScanner::Read::kHeaders);
  wire::Offset gap_start = segment.base_offset();
  auto more = scanner.next();
  for (; more && *more && scanner.entry().position <= batch.position; more = scanner.next()) {
    if (scanner.entry().position < batch.position) gap_start = scanner.entry().last_offset + 1;
  }
  if (!more) return more.error();
  if (*more && gap_start != batch.base_offset) return false;
  return is_intact(**file, batch);
}

wire::Result<bool> may_have_grown(const LoadingLog& log, const FoundManifest& manifest,
                                  size_t index) {
  Segment& segment = log.segments[index];
  if (const auto size = manifest.size_of(segment)) return segment.size() > *size;
  // The manifest may be older than the checkpoint, or be gone.  A recovery reads the later segments.
  const wire::Offset end = log.segments.end_of(index);
  if (end > log.known.recovery_point && !log.known.is_clean) return false;
  const auto last = segment.find(end - 1);
  // Damage is reported when it is read.
  if (!last && last.error().code != wire::ErrorCode::kCorruptMessage) return last.error();
  if (!last || !*last || (*last)->last_offset != end - 1 || (*last)->end() >= segment.size())
    return false;
  return is_last_valid_batch(segment, **last);
}

// Retention would count their bytes, and delete as many records.
wire::Status cut_grown_segments(LoadingLog& log, const FoundManifest& manifest,
                                SegmentRecovery& recovery) {
  if (!log.known.trusts_manifest) return {};
  for (size_t index = 0; index + 1 < log.segments.size(); ++index) {
    const auto has_grown = may_have_grown(log, manifest, index);
    if (!has_grown) return has_grown.error();
    if (!*has_grown) continue;
    Segment& segment = log.segments[index];
    const int64_t size = segment.size();
    // Whole batches stay: another program may have compacted two segments into one.
    const wire::Offset end = log.segments.end_of(index);
    const auto cut = recovery.recover(index, {.trusted_offset = end, .end_offset = end});
    if (!cut) return cut.error();
    if (segment.size() == size || *cut == SegmentRecovery::Cut::kDamaged) continue;
    wire::log::warn("{} had {} bytes after its records, which are cut off. Check the disk",
                    segment.path(kLogSuffix), size - segment.size());
  }
  return {};
}

// How large a closed segment was at least; 0 if that is not known.
wire::Result<int64_t> whole_size_of(const LoadingLog& log, const FoundManifest& manifest,
                                    size_t index) {
  Segment& segment = log.segments[index];
  if (const int64_t size = manifest.size_of(segment).value_or(0); size > 0) return size;
  if (segment.loss()) return segment.loss()->whole_size;
  if (!manifest.is_older_than(segment)) return int64_t{0};
  // No compaction has left a gap after so new a segment.  An older copy may be in its place.
  const auto next = segment.read_next_offset();
  if (!next && next.error().code != wire::ErrorCode::kCorruptMessage) return next.error();
  const wire::Offset gap = next ? log.segments.end_of(index) - *next : 0;
  return gap > 0 && gap < kRolledGapMin ? segment.size() + 1 : 0;
}

// Sets or clears the losses of the closed segments that end at `end_offset` or before.
wire::Status mark_lost_segments(LoadingLog& log, const FoundManifest& manifest,
                                wire::Offset end_offset) {
  const LogSegments& segments = log.segments;
  std::optional<wire::Offset> first_lost;
  for (size_t i = 0; i + 1 < segments.size() && segments.end_of(i) <= end_offset; ++i) {
    const auto whole_size = whole_size_of(log, manifest, i);
    if (!whole_size) return whole_size.error();
    segments[i].set_loss(std::nullopt);
    if (segments[i].size() >= *whole_size) continue;
    const auto first = segments[i].read_next_offset();
    if (!first) return first.error();
    if (std::max(*first, segments.start_offset) >= segments.end_of(i)) continue;
    segments[i].set_loss(Segment::Loss{.whole_size = *whole_size, .first_offset = *first});
    if (!first_lost) first_lost = *first;
  }
  return first_lost ? log.mark_suspect(SuspectMark::Cause::kLostSegment, *first_lost)
                    : wire::Status();
}

}  // namespace

wire::Status check_segments(LoadingLog& log, const FoundManifest& manifest,
                            SegmentRecovery& recovery) {
  manifest.set_expectations();
  if (auto status = rebuild_missing_indexes(log, recovery); !status) return status;
  if (auto status = cut_grown_segments(log, manifest, recovery); !status) return status;
  return mark_lost_segments(log, manifest, log.known.durable_end());
}

wire::Result<bool> report_lost_segments(LoadingLog& log, const FoundManifest& manifest) {
  // A recovery may have made it the last one.
  log.segments.active().set_loss(std::nullopt);
  if (auto status = mark_lost_segments(log, manifest, INT64_MAX); !status) return status.error();
  bool has_loss = false;
  // From the back, so that each finds the time of a later segment that has records.
  for (size_t index = log.segments.size() - 1; index-- > 0;) {
    Segment& segment = log.segments[index];
    if (!segment.loss()) continue;
    has_loss = true;
    wire::log::error(
        "{} has lost the offsets {} to {}: their segment is missing or too short. They are copied "
        "from a whole replica, if there is one",
        log.folder.path(), segment.loss()->first_offset, log.segments.end_of(index) - 1);
    if (segment.size() > 0) continue;
    // Once the loss is accepted, retention deletes it neither before nor after the next one.
    const auto time = log.segments[index + 1].retention_timestamp();
    if (!time) return time.error();
    if (auto status = segment.set_modified(*time); !status) return status.error();
  }
  return has_loss;
}

}  // namespace storage
