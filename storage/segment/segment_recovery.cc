// Segment: rebuilds the indexes from the file, and cuts it behind the last good batch.
#include <algorithm>
#include <array>
#include <utility>

#include <fmt/core.h>

#include "storage/segment/damage.h"
#include "storage/segment/segment.h"
#include "wire/base/log.h"

namespace storage {
namespace {

wire::Result<bool> is_followed_by(const File& file, const LogEntry& entry, wire::Offset offset) {
  if (entry.magic < 2) return false;
  std::array<uint8_t, wire::kBatchHeaderSize> header{};
  const auto count = file.read(entry.end(), header);
  if (!count) return count.error();
  const auto following = read_log_entry(std::span(header).first(*count), entry.end());
  return following && *following && (*following)->base_offset == offset;
}

// No checksum covers the base offset.  It is damaged if the next batch goes on as if there were no gap.
wire::Result<bool> has_raised_offset(const File& file, const LogEntry& entry,
                                     wire::Offset expected) {
  return is_followed_by(file, entry, expected + (entry.last_offset - entry.base_offset) + 1);
}

// A trusted batch is read only because the index is sparse.  Its damage is left to a repair, as that of
// any older one: a cut would take the valid batches behind it.
wire::Result<bool> may_stay_damaged(const File& file, const LogEntry& entry,
                                    const Segment::Recovery& how) {
  if (how.refuses_damage || entry.last_offset >= how.trusted_offset) return false;
  return is_followed_by(file, entry, entry.last_offset + 1);
}

// Whether the last of the entries is that of a batch which has moved within its gap.
wire::Result<bool> ends_with_moved_batch(const File& file, int64_t size, IndexedOffsets indexed) {
  const size_t count = indexed.entries.size();
  const int64_t position = indexed.entries.back().position;
  SegmentScanner scanner(file, count > 1 ? indexed.entries[count - 2].position : 0, size,
                         SegmentScanner::Read::kHeaders);
  wire::Offset free_from = indexed.base_offset;
  wire::Result<bool> more = scanner.next();
  for (; more && *more && scanner.entry().position < position; more = scanner.next())
    free_from = scanner.entry().last_offset + 1;
  if (!more || !*more) return more;
  const LogEntry entry = scanner.entry();
  more = scanner.next();
  if (!more) return more;
  return indexed.has_moved(file, entry, free_from,
                           *more ? scanner.entry().base_offset : entry.last_offset + 1);
}

}  // namespace

wire::Result<int64_t> Segment::trim_indexes(wire::Offset offset) {
  if (auto status = load_indexes(); !status) return status.error();
  const auto& offsets = offset_index_.entries();
  auto keep = std::partition_point(offsets.begin(), offsets.end(), [&](const auto& e) {
    return base_offset_ + e.relative_offset < offset && e.position < size_;
  });
  if (keep != offsets.begin()) {
    const OffsetIndexEntry& last = *std::prev(keep);
    const auto open = file();
    if (!open) return open.error();
    SegmentScanner scanner(**open, last.position, size_, SegmentScanner::Read::kHeaders);
    const auto more = scanner.next();
    if (!more) return more.error();
    const bool agrees = *more && scanner.entry().last_offset == base_offset_ + last.relative_offset;
    // The entry stays: by it a read finds the damage, and another replica repairs it.
    const auto has_moved =
        agrees ? false
               : ends_with_moved_batch(**open, size_, {base_offset_, {offsets.begin(), keep}});
    if (!has_moved) return has_moved.error();
    if (!agrees && !*has_moved) keep = offsets.begin();
  }
  offset_index_.truncate(static_cast<size_t>(keep - offsets.begin()));
  const int32_t last_kept = offsets.empty() ? -1 : offsets.back().relative_offset;
  const auto& times = time_index_.entries();
  time_index_.truncate(static_cast<size_t>(
      std::partition_point(times.begin(), times.end(),
                           [&](const auto& e) { return e.relative_offset <= last_kept; }) -
      times.begin()));
  return offsets.empty() ? int64_t{0} : int64_t{offsets.back().position};
}

wire::Result<Segment::Recovered> Segment::recover(const Recovery& how, const Visit& visit) {
  const int64_t file_size = size_;
  auto last = rebuild_from_file(how, visit);
  if (!last) return last.error();
  if (how.check == Check::kLastBatch && *last) {
    const auto open = file();
    if (!open) return open.error();
    const auto intact = is_intact(**open, **last);
    if (!intact) return intact.error();
    if (!*intact) {
      // Of several batches in one write others may be damaged, too.
      size_ = file_size;
      Recovery thorough = how;
      thorough.check = Check::kEveryBatch;
      last = rebuild_from_file(thorough, visit);
      if (!last) return last.error();
    }
  }
  if (size_ == file_size) return Recovered{};
  const auto open = file();
  if (!open) return open.error();
  const wire::Offset next_offset = *last ? (*last)->last_offset + 1 : base_offset_;
  const auto is_damaged = ends_in_damage(how, next_offset);
  if (!is_damaged) return is_damaged.error();
  if (*is_damaged && how.refuses_damage) {
    return wire::Error{wire::ErrorCode::kCorruptMessage,
                       fmt::format("{} is damaged at byte {}", path(kLogSuffix), size_)};
  }
  if (*is_damaged) {
    if (auto status = how.on_damage ? how.on_damage(next_offset) : wire::Status(); !status)
      return status.error();
    const std::string aside = join_path(folder_, segment_file_name(next_offset, kDamagedSuffix));
    keep_damaged_bytes(directory_.services().files, **open, size_, aside);
  }
  if (auto status = (*open)->truncate(size_); !status) return status.error();
  (*open)->set_modified(modified_ms_);
  unchecked_bytes_ = std::min(unchecked_bytes_, size_);
  return Recovered{.cut_bytes = file_size - size_, .is_damaged = *is_damaged};
}

wire::Result<bool> Segment::ends_in_damage(const Recovery& how, wire::Offset next_offset) {
  if (next_offset >= how.end_offset) return false;
  if (next_offset < how.synced_offset) return true;
  auto is_damaged = is_damaged_at(*file_, {size_, next_offset, how.has_later_segments});
  if (!is_damaged || !*is_damaged || !how.has_later_segments || how.refuses_damage)
    return is_damaged;
  // Later segments alone set no mark: if a disk tears writes in another way, a power cut would mark all replicas.
  auto precedes_batch = is_damaged_at(*file_, {size_, next_offset});
  if (precedes_batch && !*precedes_batch) {
    wire::log::error(
        "{} is damaged at offset {}, and is cut off there. All later records may be lost, "
        "unless the journal or another replica has them. Check the disk",
        path(kLogSuffix), next_offset);
  }
  return precedes_batch;
}

wire::Result<std::optional<LogEntry>> Segment::rebuild_from_file(const Recovery& how,
                                                                 const Visit& visit) {
  auto from = trim_indexes(how.trusted_offset);
  if (!from) return from.error();
  if (auto status = trim_transaction_index(how.trusted_offset); !status) return status.error();
  max_timestamp_.reset();
  first_timestamp_.reset();
  if (auto max = max_timestamp(); !max) return max.error();
  const auto open = file();
  if (!open) return open.error();
  const bool whole = how.check != Check::kLastBatch;
  SegmentScanner scanner(**open, *from, size_,
                         whole ? SegmentScanner::Read::kWhole : SegmentScanner::Read::kHeaders);
  size_ = *from;
  // The batch of the last entry kept is read again: it has its entry.
  bytes_since_index_entry_ = 0;
  last_batch_ = {};
  wire::Offset next = std::max(base_offset_, *from == 0 ? how.expected_offset : base_offset_);
  std::optional<LogEntry> last;
  for (;;) {
    const auto more = scanner.next();
    if (!more) return more.error();
    if (!*more) break;
    const LogEntry& entry = scanner.entry();
    if (entry.base_offset < next || entry.last_offset >= how.end_offset) break;
    if (entry.base_offset > next) {
      const auto is_misplaced = has_raised_offset(**open, entry, next);
      if (!is_misplaced) return is_misplaced.error();
      if (*is_misplaced) break;
    }
    bool is_damaged = false;
    if (whole) {
      // No checksum covers these two.
      const bool follows_gap = entry.base_offset > next && (last || *from == 0);
      if (how.refuses_damage && (follows_gap || (last && entry.leader_epoch < last->leader_epoch)))
        break;
      auto bytes = scanner.bytes();
      if (!bytes) return bytes.error();
      is_damaged = !has_valid_crc(entry, *bytes);
      const auto stays = is_damaged ? may_stay_damaged(**open, entry, how) : true;
      if (!stays) return stays.error();
      if (!*stays) break;
      if (entry.magic == 2) visit(wire::RecordBatchView::trusted(std::move(*bytes)));
    } else if (entry.magic == 2) {
      visit(scanner.header());
    }
    note_batch({.last_offset = entry.last_offset,
                .max_timestamp = is_damaged ? wire::kNoTimestamp : entry.max_timestamp,
                .size = entry.size,
                .follows_gap = entry.magic == 2 && entry.base_offset > next},
               how.index_interval_bytes);
    next = entry.last_offset + 1;
    last = entry;
  }
  return last;
}

}  // namespace storage
