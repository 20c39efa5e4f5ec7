#include "storage/log/log_truncator.h"

#include <algorithm>
#include <cmath>
#include <iterator>
#include <utility>

#include <fmt/core.h>

#include "storage/log/kept_segments.h"
#include "wire/base/log.h"

namespace storage {
namespace {

// Unlike Segment::find_cut(), it reads nothing of a segment that may be damaged.
Segment::Cut cut_before(const Segment& segment) {
  return {.offset = segment.base_offset(), .next_offset = segment.base_offset()};
}

// CORRUPT_MESSAGE also if the cut lies too early: a raised base offset looks like a gap that reaches `offset`.
wire::Result<Segment::Cut> find_checked_cut(Segment& segment, const LogChecks& checks,
                                            wire::Offset offset) {
  auto cut = segment.find_cut(offset);
  if (!cut || cut->next_offset >= offset) return cut;
  const auto damage = checks.locate_damage(cut->next_offset);
  if (!damage) return damage.error();
  if (damage->value_or(offset) >= offset) return cut;
  return wire::Error{wire::ErrorCode::kCorruptMessage,
                     fmt::format("{} is damaged at offset {}", segment.path(kLogSuffix), **damage)};
}

// The part of `bytes`, which hold the offsets of `range`, from `offset` on.  It takes all records to be of
// one size, because a damaged segment cannot be searched.
int64_t share_from(wire::Offset offset, OffsetRange range, int64_t bytes) {
  if (std::max(offset, range.first) >= range.end) return 0;
  if (offset <= range.first) return bytes;
  const double share =
      static_cast<double>(range.end - offset) / static_cast<double>(range.end - range.first);
  return static_cast<int64_t>(std::ceil(share * static_cast<double>(bytes)));
}

}  // namespace

// Everything is read before anything is changed, so that a caller can ask again.
wire::Result<bool> LogTruncator::truncate_to(wire::Offset offset) {
  LogSegments& segments = log_.segments;
  if (offset >= segments.end_offset) {
    if (segments.start_offset == segments.end_offset)
      log_.epochs.note_empty(log_.epochs.last_known());
    log_.epochs.truncate_from_end(segments.end_offset);
    return false;
  }
  const auto fail = [this](const wire::Error& error) {
    return is_being_read(error) ? error : log_.folder.fail(error);
  };
  const size_t index = segments.index_of(offset);
  wire::Result<Segment::Cut> cut = Segment::Cut{.next_offset = offset};
  const bool can_copy = log_.checks.has_other_replicas() || log_.markers.suspect();
  if (offset >= segments.start_offset) {
    cut = can_copy ? find_checked_cut(segments[index], log_.checks, offset)
                   : segments[index].find_cut(offset);
  }
  // A replica that cannot reach `offset` keeps that whole segment aside, and copies it again.
  const bool is_hidden = can_copy && !cut && cut.error().code == wire::ErrorCode::kCorruptMessage;
  const std::string damage = is_hidden ? cut.error().detail : "";
  // So does a suspect one that drops committed records: they may be the last copy.
  const bool keeps_segment =
      is_hidden || (cut && log_.markers.suspect() && offset < segments.high_watermark &&
                    segments.start_offset < segments.high_watermark);
  if (keeps_segment && offset >= segments.start_offset) cut = cut_before(segments[index]);
  if (!cut) return fail(cut.error());
  // A suspect log takes its leader's start without comparing the records below, so its producers may come
  // from records that were never committed.
  const bool doubts_start =
      log_.markers.suspect() && segments.high_watermark == segments.start_offset;
  const bool drops_all = cut->next_offset < segments.start_offset ||
                         (doubts_start && cut->next_offset == segments.start_offset);
  wire::Result<ReplayedProducers> producers = ReplayedProducers{};
  if (!drops_all) producers = log_.producers.replay(cut->next_offset, index, cut->size);
  if (!producers) return fail(producers.error());

  wire::Status marked;
  const wire::Offset end = std::max(cut->next_offset, segments.start_offset);
  if (is_hidden) {
    wire::log::warn(
        "{}. The log is truncated to offset {} instead of {}, and copied again from there. Check "
        "the disk",
        damage, end, offset);
  }
  if (keeps_segment) marked = log_.markers.mark_suspect(SuspectMark::Cause::kLostEnd, end, offset);
  if (marked && can_copy && producers->first_damage != wire::kNoOffset)
    marked = log_.markers.mark_suspect(SuspectMark::Cause::kWrongState, producers->first_damage,
                                       cut->next_offset);
  if (!marked) return fail(marked.error());
  if (drops_all) {
    const wire::Offset start = std::min(offset, segments.start_offset);
    if (auto status = restart_at(start, start); !status) return status.error();
    return true;
  }
  if (auto status = truncate(index, *cut, std::move(*producers)); !status)
    return log_.folder.fail(status.error());
  return true;
}

wire::Status LogTruncator::truncate(size_t index, const Segment::Cut& cut,
                                    ReplayedProducers producers) {
  LogSegments& segments = log_.segments;
  Segment& last = segments[index];
  const wire::Offset end = cut.next_offset;
  const bool keeps_last = cut.size > 0;
  // Consumers have read only below the high watermark.  Followers verify checksums.
  if (keeps_last && end < segments.high_watermark) {
    if (auto status = last.leave_file_to_readers(); !status) return status;
  }
  if (keeps_last) last.truncate(cut);
  if (auto status = continue_at(keeps_last ? index + 1 : index, end, segments.start_offset);
      !status)
    return status;
  if (keeps_last) {
    auto edits = last.seal_truncated();
    if (!edits) return edits.error();
    std::ranges::move(*edits, std::back_inserter(log_.folder.unsynced().edits));
  }
  auto& compacted_offset = log_.swaps.compacted_offset;
  if (compacted_offset) compacted_offset = std::min(*compacted_offset, end);
  segments.high_watermark = std::min(segments.high_watermark, end);
  log_.epochs.truncate_from_end(end);
  log_.producers.adopt(std::move(producers));
  return log_.producers.begin_snapshot();
}

wire::Status LogTruncator::restart_at(wire::Offset base_offset, wire::Offset log_start_offset) {
  LogSegments& segments = log_.segments;
  log_.producers.clear();
  const bool is_there = segments[0].base_offset() == base_offset &&
                        segments.end_offset == base_offset &&
                        segments.start_offset == log_start_offset;
  if (!is_there) {
    if (auto status = continue_at(0, base_offset, log_start_offset); !status)
      return log_.folder.fail(status.error());
  }
  segments.high_watermark = log_start_offset;
  log_.swaps.compacted_offset.reset();
  log_.epochs.clear();
  return {};
}

wire::Status LogTruncator::continue_at(size_t keep, wire::Offset offset,
                                       wire::Offset log_start_offset) {
  LogSegments& segments = log_.segments;
  log_.reader.forget_cached();
  segments.note_truncated();
  wire::Status status = drop_files(keep, offset);
  log_.syncs.note_truncated(offset);
  if (!status) return status;
  log_.producers.keep_snapshots(INT64_MIN, offset);
  status = log_.markers.remove_rolls(keep == 0 ? INT64_MIN : offset, INT64_MAX);
  if (!status) return status;
  status =
      log_.markers.mark_truncation({.offset = offset,
                                    .log_start_offset = log_start_offset,
                                    .start_lowered = log_start_offset < segments.start_offset});
  if (!status) return status;
  auto segment = log_.roller.create_segment(offset, offset);
  if (!segment) return segment.error();
  segments.erase(keep, segments.size() - keep);
  segments.push_back(std::move(*segment));
  segments.start_offset = log_start_offset;
  segments.end_offset = offset;
  return {};
}

// From the back, so that a crash in between leaves a log without a hole.
wire::Status LogTruncator::drop_files(size_t keep, wire::Offset offset) {
  LogSegments& segments = log_.segments;
  wire::Status status = log_.swaps.discard_unused();
  const auto& mark = log_.markers.suspect();
  std::vector<std::shared_ptr<File>> to_sync;
  if (mark && !mark->is_copying) {
    // On the disk, only the journal may have their last records, and it will not keep them.
    to_sync = std::exchange(log_.folder.unsynced().files, {});
    if (log_.syncs.needs_active_file()) {
      if (auto file = segments.active().file()) to_sync.push_back(std::move(*file));
    }
    // Before the truncation marker: behind that, a recovery takes damage for a torn end, and deletes the rest.
    for (size_t i = segments.size(); status && i > keep; --i) {
      const bool is_deleted =
          segments[i - 1].size() > 0 && segments.end_of(i - 1) <= segments.start_offset;
      if (!is_deleted) status = keep_segment(log_.folder, segments[i - 1]);
    }
  }
  if (status) status = log_.folder.clear_manifest();
  if (!status) return status;
  // Without it, a start after a crash would miss the deleted segments, and report damage.
  const wire::Offset first_dropped =
      keep == 0 ? std::min(offset, segments[0].base_offset()) : offset;
  status = log_.markers.mark_truncation(
      {.offset = first_dropped, .log_start_offset = segments.start_offset});
  for (size_t i = segments.size(); status && i > keep; --i)
    status = segments.delete_files(segments[i - 1]);
  log_.folder.unsynced().add_files(std::move(to_sync));
  return status;
}

// --- The copy of a suspect log -------------------------------------------------------------------

size_t LogTruncator::count_sound_segments() const {
  const LogSegments& segments = log_.segments;
  const SuspectMark& mark = *log_.markers.suspect();
  const bool has_damage = !mark.is_copying && mark.cause != SuspectMark::Cause::kLostEnd;
  const size_t marked = has_damage ? segments.index_of(mark.first_offset) : segments.size();
  size_t sound = 0;
  while (sound < marked && !segments[sound].loss()) ++sound;
  if (sound == segments.size() && mark.is_copying) return sound;
  // The leader may have compacted away the tombstones and markers that belong to the older records.
  return log_.folder.options().compact || mark.cause == SuspectMark::Cause::kLateStart ? 0 : sound;
}

int64_t LogTruncator::segment_bytes_from(wire::Offset offset, size_t count) const {
  const LogSegments& segments = log_.segments;
  offset = std::max(offset, segments.start_offset);
  int64_t bytes = 0;
  for (size_t i = 0; i < count; ++i) {
    const Segment& segment = segments[i];
    bytes += share_from(offset, {segment.base_offset(), segments.end_of(i)},
                        segment.loss() ? segment.loss()->whole_size : segment.size());
  }
  return bytes;
}

int64_t LogTruncator::whole_bytes_from(wire::Offset offset) const {
  const LogSegments& segments = log_.segments;
  const SuspectMark& mark = *log_.markers.suspect();
  const int64_t uncopied =
      std::max<int64_t>(mark.whole_bytes - segment_bytes_from(0, segments.size()), 0);
  return segment_bytes_from(offset, segments.size()) +
         share_from(offset, {segments.end_offset, mark.end_offset}, uncopied);
}

int64_t LogTruncator::bytes_to_copy() const {
  if (!log_.markers.suspect()) return 0;
  return whole_bytes_from(0) - segment_bytes_from(0, count_sound_segments());
}

std::optional<wire::Offset> LogTruncator::first_loss_from(wire::Offset offset) const {
  const LogSegments& segments = log_.segments;
  const SuspectMark& mark = *log_.markers.suspect();
  const size_t marked = segments.index_of(mark.first_offset);
  // Only a start sets Segment::loss(), and only a start finds all lost segments.
  if (mark.is_copying || mark.cause != SuspectMark::Cause::kLostSegment ||
      mark.first_offset < segments[0].base_offset() || !segments[marked].loss())
    return std::nullopt;
  for (size_t i = marked; i + 1 < segments.size(); ++i) {
    const auto& loss = segments[i].loss();
    if (!loss) continue;
    if (segments.end_of(i) > offset) return i == marked ? mark.first_offset : loss->first_offset;
    // Without that snapshot, the producers may have been replayed across the gap.
    if (!segments[i + 1].loss() && !log_.producers.has_snapshot_at(segments.end_of(i)))
      return std::nullopt;
  }
  return segments.end_offset;
}

SuspectMark LogTruncator::mark_from(wire::Offset leader_start) const {
  SuspectMark mark = *log_.markers.suspect();
  if (mark.whole_bytes > 0) mark.whole_bytes = whole_bytes_from(leader_start);
  const auto first_loss = first_loss_from(leader_start);
  if (!first_loss) return mark;
  mark.first_offset = *first_loss;
  if (*first_loss < log_.segments.end_offset) return mark;
  if (mark.end_offset > log_.segments.end_offset) {
    mark.cause = SuspectMark::Cause::kLostEnd;
  } else {
    mark.is_copying = true;
  }
  return mark;
}

// After a crash before the last step the log is not copying, and all of this is done again.
wire::Status LogTruncator::begin_copy(wire::Offset leader_start) {
  SuspectMark mark = *log_.markers.suspect();
  mark.end_offset = std::max(mark.end_offset, log_.segments.end_offset);
  mark.whole_bytes = whole_bytes_from(leader_start);
  if (auto status = log_.markers.set_suspect(mark); !status) return status;
  if (auto status = drop_unsound_segments(leader_start); !status) return status;
  mark = *log_.markers.suspect();
  mark.is_copying = true;
  return log_.markers.set_suspect(mark);
}

wire::Status LogTruncator::drop_unsound_segments(wire::Offset leader_start) {
  const LogSegments& segments = log_.segments;
  for (size_t sound = count_sound_segments(); sound < segments.size();
       sound = count_sound_segments()) {
    const Segment::Cut cut = cut_before(segments[sound]);
    if (sound == 0 || cut.offset <= std::max(leader_start, segments.start_offset))
      return restart_at(leader_start, leader_start);
    auto producers = log_.producers.replay(cut.offset, sound, 0);
    if (!producers && is_being_read(producers.error())) return producers.error();
    if (!producers) wire::log::warn("{}. The whole log is copied", producers.error().detail);
    const wire::Offset damage = producers ? producers->first_damage : segments.start_offset;
    if (damage == wire::kNoOffset) return truncate(sound, cut, std::move(*producers));
    // That damage lies before the cut, so each round goes further back.
    if (auto status =
            log_.markers.mark_suspect(SuspectMark::Cause::kDamagedBatch, damage, cut.offset);
        !status)
      return status;
  }
  return {};
}

}  // namespace storage
