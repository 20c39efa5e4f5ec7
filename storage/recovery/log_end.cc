#include "storage/recovery/log_end.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include <fmt/core.h>

#include "storage/recovery/crash_recovery.h"
#include "storage/segment/damage.h"
#include "wire/base/log.h"

namespace storage {
namespace {

// No checksum covers its base offset and its leader epoch, and no later batch confirms them.  With too high
// an offset, a follower would never copy the records in the gap.  With a wrong epoch, it would keep a batch
// that its leader has replaced.
struct LastBatch {
  LogEntry entry;
  wire::Offset gap_start = 0;  // where the batch before it ends
  uint32_t crc = 0;

  bool follows_gap() const { return gap_start < entry.base_offset; }
};

// Nothing if it has an old format, or there is damage on the way.
wire::Result<std::optional<LastBatch>> read_last_batch(const LoadingLog& log) {
  const auto filled = std::find_if(log.segments.all().rbegin(), log.segments.all().rend(),
                                   [](const auto& segment) { return segment->size() > 0; });
  if (filled == log.segments.all().rend()) return std::optional<LastBatch>();
  Segment& segment = **filled;
  // The last entry of the index may be that of the last batch.
  auto from = segment.last_indexed(segment.size() - 1);
  if (from) from = segment.last_indexed(*from - 1);
  if (!from) return from.error();
  const auto file = segment.file();
  if (!file) return file.error();
  SegmentScanner scanner(**file, *from, segment.size(), SegmentScanner::Read::kHeaders);
  LastBatch last{.entry = {.last_offset = segment.base_offset() - 1}};
  auto more = scanner.next();
  for (; more && *more; more = scanner.next()) {
    const LogEntry& entry = scanner.entry();
    last = {.entry = entry,
            .gap_start = std::min(last.entry.last_offset + 1, entry.base_offset),
            .crc = entry.magic == 2 ? scanner.header().crc() : 0};
  }
  if (!more) return more.error();
  // Damage on the way is reported when it is read.
  if (scanner.invalid() || last.entry.magic < 2 ||
      last.entry.last_offset < log.segments.start_offset)
    return std::optional<LastBatch>();
  // A later segment confirms its offsets.
  if (filled != log.segments.all().rbegin()) last.gap_start = last.entry.base_offset;
  return std::optional(last);
}

// A follower syncs the index with such a batch.  A recovery rebuilds that index from the batches.
wire::Result<bool> is_gap_confirmed(const LoadingLog& log, const SegmentRecovery& recovery,
                                    const LastBatch& last) {
  // The high watermark is no proof: the journal may have the batches up to it.
  if (log.segments.end_offset == log.known.recovery_point && !recovery.has_lost_end()) return true;
  Segment& segment = log.segments.active();
  const auto indexed = recovery.found_index(segment);
  if (!indexed) return indexed.error();
  return std::ranges::any_of(*indexed, [&](const OffsetIndexEntry& entry) {
    return entry.position == last.entry.position &&
           segment.base_offset() + entry.relative_offset == last.entry.last_offset;
  });
}

wire::Status cut_last_batch(LoadingLog& log, SegmentRecovery& recovery, const LastBatch& last) {
  Segment& segment = log.segments.active();
  const auto file = segment.file();
  if (!file) return file.error();
  const std::string text = fmt::format(
      "{} ends at offset {}, but its last batch has the offset {}. That batch is cut off",
      segment.path(kLogSuffix), last.gap_start, last.entry.base_offset);
  if (last.gap_start < log.known.recovery_point) {
    wire::log::error("{}. The records are copied from a whole replica, if there is one", text);
    if (auto status = recovery.mark_lost_end(last.gap_start); !status) return status;
  } else {
    // A crash may have come between the batch and its index entry.
    wire::log::info("{}", text);
  }
  keep_damaged_bytes(log.files(), **file, last.entry.position,
                     log.folder.path_of(last.gap_start, kDamagedSuffix));
  const auto cut = recovery.recover(
      log.segments.size() - 1, {.trusted_offset = last.gap_start, .end_offset = last.gap_start});
  return cut ? wire::Status() : cut.error();
}

// True if the log end has to be read again.
wire::Result<bool> cut_wrong_last_batch(LoadingLog& log, SegmentRecovery& recovery,
                                        const LastBatch& last) {
  // No recovery has checked the header that the log end offset is taken from.
  if (log.known.is_clean && log.segments.end_offset > log.known.recovery_point &&
      log.segments.active().size() > 0) {
    const auto file = log.segments.active().file();
    const auto intact = file ? is_intact(**file, last.entry) : file.error();
    if (!intact) return intact.error();
    if (!*intact) {
      const auto cut =
          recovery.recover(log.segments.size() - 1, {.trusted_offset = last.gap_start});
      if (!cut) return cut.error();
      return true;
    }
  }
  // After a clean stop, a log without a checkpoint was brought here by hand.
  if (!last.follows_gap() || log.known.refuses_damage ||
      (log.known.is_clean && log.known.recovery_point == 0))
    return false;
  const auto is_confirmed = is_gap_confirmed(log, recovery, last);
  if (!is_confirmed) return is_confirmed.error();
  if (*is_confirmed) return false;
  // Other programs do not sync the index.
  if (!log.known.trusts_manifest && last.gap_start >= log.known.recovery_point) return false;
  if (auto status = cut_last_batch(log, recovery, last); !status) return status.error();
  return true;
}

// See LogChecks::UnconfirmedBatch.
void note_unconfirmed_batch(LoadingLog& log, const EpochRecovery& epochs, const LastBatch& last) {
  const wire::Epoch epoch = last.entry.leader_epoch;
  const bool begins_epoch = epoch > log.epochs.recovered().epoch_of(last.gap_start - 1).value_or(0);
  const bool is_in_stored_epoch =
      epoch >= epochs.stored().epoch_of(last.entry.base_offset).value_or(wire::kNoEpoch);
  // cut_wrong_last_batch() has left it only if another program has written it.
  const bool has_unconfirmed_gap = last.follows_gap() && !log.known.trusts_manifest &&
                                   log.segments.end_offset != log.known.recovery_point;
  if (!has_unconfirmed_gap && !begins_epoch && is_in_stored_epoch) return;
  const wire::Offset first = has_unconfirmed_gap ? last.gap_start : last.entry.base_offset;
  // A consumer that has seen too high an epoch refuses all metadata.  This also carries the doubt over a
  // clean stop that comes before the first fetch.
  wire::Offset& high_watermark = log.segments.high_watermark;
  if (!log.known.is_clean && last.entry.last_offset >= log.known.recovery_point)
    high_watermark = std::min(high_watermark, first);
  if (high_watermark > last.entry.base_offset) return;
  log.checks.set_unconfirmed({{.fetch_offset = first,
                               .base_offset = last.entry.base_offset,
                               .epoch = epoch,
                               .crc = last.crc,
                               .log_end_offset = log.segments.end_offset}});
}

wire::Status find_log_end(LoadingLog& log, SegmentRecovery& recovery) {
  const auto& segments = log.segments.all();
  if (segments.empty()) return prepare_active_segment(log);
  auto end = segments.back()->resume_at_end();
  if (!end && end.error().code == wire::ErrorCode::kCorruptMessage) {
    auto cut = recovery.recover(segments.size() - 1);
    // Only padding counts as a torn end here.
    if (!cut || *cut != SegmentRecovery::Cut::kTorn)
      wire::log::warn("after a clean shutdown: {}", end.error().detail);
    if (!cut) return cut.error();
    end = segments.back()->resume_at_end();
  }
  if (!end) return end.error();
  log.segments.end_offset = *end;
  if (*end < log.segments.start_offset) {
    // After a crash only records are missing that were deleted anyway.
    if (log.known.is_clean) {
      wire::log::warn("{} ends at {}, below its log start offset {}: starting over there",
                      log.folder.path(), *end, log.segments.start_offset);
    }
    if (auto status = recovery.drop_from(0, log.segments.start_offset); !status) return status;
    log.epochs.clear();
  }
  return prepare_active_segment(log);
}

// A segment with offsets more than 2^31 above its base may have index entries that wrapped around.  A
// recovery drops an index whose last entry does not agree with the file.
wire::Status check_wide_segments(LoadingLog& log, SegmentRecovery& recovery) {
  const auto& segments = log.segments.all();
  for (size_t i = 0; i < segments.size(); ++i) {
    const wire::Offset base = segments[i]->base_offset();
    const wire::Offset bound =
        i + 1 < segments.size() ? segments[i + 1]->base_offset() : log.segments.end_offset;
    if (bound - 1 - base <= INT32_MAX) continue;
    const auto end = segments[i]->read_next_offset();
    // Damage is reported when it is read, as in any other segment.
    if (!end && end.error().code != wire::ErrorCode::kCorruptMessage) return end.error();
    if (!end || *end - 1 - base <= INT32_MAX) continue;
    const auto cut =
        recovery.recover(i, {.trusted_offset = *end, .check = Segment::Check::kLastBatch});
    if (!cut) return cut.error();
    if (*cut != SegmentRecovery::Cut::kNone && i + 1 == segments.size())
      return find_log_end(log, recovery);
  }
  return {};
}

wire::Status check_log_end(LoadingLog& log, SegmentRecovery& recovery, EpochRecovery& epochs) {
  auto last = read_last_batch(log);
  if (!last) return last.error();
  const wire::Offset end_offset = log.segments.end_offset;
  const auto is_cut = *last ? cut_wrong_last_batch(log, recovery, **last) : false;
  if (!is_cut) return is_cut.error();
  if (auto status = *is_cut ? find_log_end(log, recovery) : wire::Status(); !status) return status;
  if (auto status = check_wide_segments(log, recovery); !status) return status;
  if (log.segments.end_offset != end_offset) last = read_last_batch(log);
  if (!last) return last.error();
  if (*last && (*last)->entry.leader_epoch >= 0) note_unconfirmed_batch(log, epochs, **last);
  return {};
}

// For a log that ends below offsets which were synced.
wire::Status record_lost_end(LoadingLog& log, SegmentRecovery& recovery) {
  const wire::Offset end = log.segments.end_offset;
  wire::log::error(
      "{} has lost the offsets {} to {}, which were synced. They are copied from a whole replica, "
      "if there is one",
      log.folder.path(), end, log.known.durable_end() - 1);
  wire::Status status = recovery.mark_lost_end(end);
  // The manifest and the checkpoint would vouch for the records that are appended next.
  if (status) status = log.folder.clear_manifest();
  if (status)
    status =
        log.markers.mark_truncation({.offset = end, .log_start_offset = log.segments.start_offset});
  if (!status) return status;
  log.markers.allow_checkpoints(false);
  log.listing.note_changed();
  // Its indexes and snapshots may still name what is lost.
  log.known.is_clean = false;
  const auto cut = recovery.recover(log.segments.size() - 1, {.trusted_offset = end});
  return cut ? find_log_end(log, recovery) : cut.error();
}

}  // namespace

wire::Status recover_log_end(LoadingLog& log, SegmentRecovery& recovery, EpochRecovery& epochs) {
  wire::Status status =
      log.known.is_clean ? wire::Status() : recover_from_crash(log, recovery, epochs);
  if (status) status = find_log_end(log, recovery);
  if (status) status = check_log_end(log, recovery, epochs);
  const size_t roll_markers = log.markers.rolls().size();
  if (status) status = log.markers.remove_rolls(log.segments.end_offset, INT64_MAX);
  if (log.markers.rolls().size() != roll_markers) log.listing.note_changed();
  if (!status || log.segments.end_offset >= log.known.durable_end()) return status;
  return record_lost_end(log, recovery);
}

wire::Status prepare_active_segment(LoadingLog& log) {
  if (log.segments.all().empty()) {
    auto segment =
        Segment::create(log.folder.directory(), log.folder.path(), log.segments.start_offset);
    if (!segment) return segment.error();
    log.segments.push_back(std::move(*segment));
    log.segments.end_offset = log.segments.start_offset;
    log.folder.unsynced().names = true;
  }
  Segment& active = log.segments.active();
  if (auto status = active.load_indexes(); !status) return status;
  if (auto max = active.max_timestamp(); !max) return max.error();
  // An append cannot wait for it.  If it is unreadable, the append says so.
  if (log.folder.directory().services().queues_calls && active.size() > 0)
    (void)active.first_timestamp();
  return {};
}

}  // namespace storage
