#include "storage/recovery/segment_recovery.h"

#include <algorithm>
#include <string>
#include <utility>

#include "storage/segment/damage.h"
#include "wire/base/log.h"

namespace storage {
namespace {

// A stop cuts the padding off, but an operator may bring a log from a running or killed broker.  Returns
// the offset at which the padding begins, or INT64_MAX if there is none or records may have been there.
wire::Result<wire::Offset> padded_end(const LoadingLog& log, Segment& segment) {
  if (segment.size() % kUncachedPageBytes != 0) return INT64_MAX;
  const auto file = segment.file();
  if (!file) return file.error();
  SegmentScanner scanner(**file, 0, segment.size(), SegmentScanner::Read::kHeaders);
  wire::Offset end = segment.base_offset();
  auto more = scanner.next();
  for (; more && *more && scanner.entry().base_offset >= end; more = scanner.next())
    end = scanner.entry().last_offset + 1;
  if (!more) return more.error();
  if (*more || end < std::max(log.known.durable_end(), log.segments.high_watermark))
    return INT64_MAX;
  const auto rest = read_part(**file, scanner.position(), kUncachedPageBytes);
  if (!rest) return rest.error();
  return !rest->empty() && is_padding(rest->span(), segment.size()) ? end : INT64_MAX;
}

}  // namespace

wire::Result<SegmentRecovery::Cut> SegmentRecovery::recover(size_t index, Segment::Recovery how) {
  const StartFacts& known = log_.known;
  Segment& segment = log_.segments[index];
  const auto indexed = segment.indexed_offsets();
  if (!indexed) return indexed.error();
  found_indexes_.try_emplace(segment.base_offset(), indexed->entries.begin(),
                             indexed->entries.end());
  how.end_offset = std::min(how.end_offset, truncated_end(index));
  if (known.is_clean && !known.refuses_damage && index + 1 == log_.segments.size()) {
    const auto padding = padded_end(log_, segment);
    if (!padding) return padding.error();
    how.end_offset = std::min(how.end_offset, *padding);
  }
  how.index_interval_bytes = log_.folder.options().index_interval_bytes;
  how.refuses_damage = known.refuses_damage;
  how.has_later_segments = std::ranges::any_of(std::span(log_.segments.all()).subspan(index + 1),
                                               [](const auto& later) { return later->size() > 0; });
  how.synced_offset = known.is_clean
                          ? INT64_MAX
                          : std::max({how.synced_offset, known.synced_offset, known.durable_end()});
  how.on_damage = [this, index](wire::Offset offset) { return on_damage(index, offset); };
  const auto recovered = segment.recover(how, [this](const wire::RecordBatchView& batch) {
    if (batch.is_control() && batch.is_transactional())
      first_marker_ = std::min(first_marker_.value_or(INT64_MAX), batch.base_offset());
    epochs_.note_batch(batch);
  });
  if (!recovered) return recovered.error();
  const int64_t cut_bytes = recovered->cut_bytes;
  const auto end = segment.read_next_offset();
  if (!end) return end.error();
  if (auto status = write_back(segment, *end, cut_bytes != 0); !status) return status.error();
  if (cut_bytes == 0 || *end == truncated_end(index)) return Cut::kNone;
  if (leaves_gap(index, *end))
    segment.set_loss(Segment::Loss{.whole_size = segment.size() + cut_bytes});
  if (recovered->is_damaged) return Cut::kDamaged;
  wire::log::debug("{}: cut off a torn end of {} bytes", segment.path(kLogSuffix), cut_bytes);
  return Cut::kTorn;
}

wire::Offset SegmentRecovery::truncated_end(size_t index) const {
  if (log_.markers.truncation() == nullptr || index + 1 == log_.segments.size()) return INT64_MAX;
  const wire::Offset next_base = log_.segments[index + 1].base_offset();
  return next_base >= log_.markers.truncation()->offset ? next_base : INT64_MAX;
}

bool SegmentRecovery::leaves_gap(size_t index, wire::Offset end_offset) const {
  const LogSegments& segments = log_.segments;
  return index + 1 < segments.size() &&
         std::max(end_offset, segments.start_offset) < segments.end_of(index) &&
         segments[index].size() < manifest_.size_of(segments[index]).value_or(INT64_MAX);
}

wire::Status SegmentRecovery::on_damage(size_t index, wire::Offset offset) {
  const std::string path = log_.segments[index].path(kLogSuffix);
  const bool is_last = index + 1 == log_.segments.size();
  if (!is_last && !leaves_gap(index, offset)) {
    wire::log::warn(
        "{} has damaged bytes outside the log's records, which are cut off. Check the disk", path);
    return {};
  }
  wire::log::error(
      "{} is damaged at offset {}, and is cut off there. The records are copied from a whole "
      "replica, if there is one",
      path, offset);
  // Also if the later segments are dropped next: a crash may leave them, with a gap before them.
  return is_last ? mark_lost_end(offset)
                 : log_.mark_suspect(SuspectMark::Cause::kLostSegment, offset);
}

wire::Status SegmentRecovery::write_back(Segment& segment, wire::Offset end_offset, bool is_cut) {
  const bool is_active = &segment == &log_.segments.active();
  auto indexes = is_active && !is_cut ? segment.write_indexes() : segment.seal();
  if (!indexes) return indexes.error();
  // What was only in the page cache when the last process died is still not on the disk.
  const bool is_synced = end_offset <= log_.known.recovery_point;
  if (is_synced && !is_cut && indexes->empty()) return {};
  auto file = segment.file();
  if (!file) return file.error();
  // All its records are synced, so a write that has failed was of none of them.
  if (log_.known.doubts_page_cache && is_synced) (*file)->forget_failed_writes();
  Unsynced& unsynced = log_.folder.unsynced();
  unsynced.files.push_back(std::move(*file));
  unsynced.add_files(std::move(*indexes));
  unsynced.names = true;
  return {};
}

wire::Status SegmentRecovery::drop_from(size_t index, wire::Offset end_offset) {
  if (index == log_.segments.size()) return {};
  if (std::max(end_offset, log_.segments.start_offset) < log_.known.durable_end()) {
    if (auto status = mark_lost_end(end_offset); !status) return status;
  }
  if (auto status = log_.folder.clear_manifest(); !status) return status;
  // The mark may be that of a start which has crashed here.
  const auto& mark = log_.markers.suspect();
  const bool keeps_records = mark && !mark->is_copying;
  while (log_.segments.size() > index) {
    Segment& segment = log_.segments.active();
    const std::string data = segment.path(kLogSuffix);
    if (keeps_records && segment.size() > 0) {
      const std::string aside = unused_damaged_path(log_.files(), segment.path(kDamagedSuffix));
      wire::log::error("{} lies after the damage, and is kept as {}", data, aside);
      if (auto status = log_.files().rename(data, aside); !status) return status;
    } else {
      wire::log::debug("removing {}: it lies after the end of the log", data);
    }
    for (const auto suffix :
         {kLogSuffix, kOffsetIndexSuffix, kTimeIndexSuffix, kTransactionIndexSuffix}) {
      const std::string path = segment.path(suffix);
      if (!log_.files().exists(path)) continue;
      if (auto status = log_.files().remove(path); !status) return status;
    }
    log_.listing.note_changed();
    log_.segments.erase(log_.segments.size() - 1, 1);
  }
  return {};
}

wire::Status SegmentRecovery::mark_lost_end(wire::Offset end_offset) {
  has_lost_end_ = true;
  return log_.mark_suspect(SuspectMark::Cause::kLostEnd, end_offset);
}

wire::Result<std::span<const OffsetIndexEntry>> SegmentRecovery::found_index(
    Segment& segment) const {
  const auto found = found_indexes_.find(segment.base_offset());
  if (found != found_indexes_.end()) return std::span(found->second);
  const auto indexed = segment.indexed_offsets();
  if (!indexed) return indexed.error();
  return indexed->entries;
}

}  // namespace storage
