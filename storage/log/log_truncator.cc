#include "storage/log/log_truncator.h"

#include <algorithm>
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
  const bool can_copy = log_.checks.is_on() || log_.markers.suspect();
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
  const bool drops_all = cut->next_offset < segments.start_offset;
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
  return log_.producers.take_snapshot();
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
    for (size_t i = segments.size(); status && i > keep; --i)
      status = keep_segment(log_.folder, segments[i - 1]);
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

int64_t LogTruncator::whole_bytes() const {
  int64_t bytes = 0;
  for (const auto& segment : log_.segments.all())
    bytes += segment->loss() ? segment->loss()->whole_size : segment->size();
  return std::max(bytes, log_.markers.suspect()->whole_bytes);
}

int64_t LogTruncator::bytes_to_copy() const {
  if (!log_.markers.suspect()) return 0;
  int64_t bytes = whole_bytes();
  for (size_t i = count_sound_segments(); i > 0; --i) bytes -= log_.segments[i - 1].size();
  return bytes;
}

// After a crash before the last step the log is not copying, and all of this is done again.
wire::Status LogTruncator::begin_copy(wire::Offset leader_start) {
  SuspectMark mark = *log_.markers.suspect();
  mark.end_offset = std::max(mark.end_offset, log_.segments.end_offset);
  mark.whole_bytes = whole_bytes();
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
