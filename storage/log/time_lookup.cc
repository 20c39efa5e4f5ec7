#include "storage/log/time_lookup.h"

#include <algorithm>
#include <utility>

#include "wire/records/record.h"
#include "wire/records/record_batch.h"

namespace storage {

namespace {

// The record of the entry that `is_better` than the one found so far, if there is one; with `first` the
// first that is found.
template <typename IsBetter>
wire::Result<std::optional<TimestampOffset>> find_record(const File& file, const LogEntry& entry,
                                                         bool first, IsBetter is_better) {
  // Of an old format the entry itself is the answer: its offset is that of its last message.
  if (entry.magic < 2) {
    return std::optional(TimestampOffset{entry.max_timestamp, entry.last_offset, wire::kNoEpoch});
  }
  auto bytes = read_whole(file, entry);
  if (!bytes) return bytes.error();
  std::optional<TimestampOffset> found;
  auto status = wire::for_each_record_view(
      wire::RecordBatchView::trusted(std::move(*bytes)), wire::kDefaultInflateLimit,
      [&](const wire::RecordView& record) {
        if (!is_better(record, found)) return true;
        found = TimestampOffset{record.timestamp, record.offset, entry.leader_epoch};
        return !first;
      });
  if (!status && !found) return status.error();
  return found;
}

// The first record of that time or later in a batch whose header is older.
wire::Result<std::optional<TimestampOffset>> find_misdated(Segment& segment,
                                                           wire::TimestampMs timestamp,
                                                           wire::Offset start_offset) {
  const auto& ranges = segment.misdated();
  auto range = std::partition_point(ranges.begin(), ranges.end(),
                                    [&](const auto& each) { return each.newest < timestamp; });
  if (range == ranges.end()) return std::optional<TimestampOffset>();
  const auto file = segment.file();
  if (!file) return file.error();
  for (; range != ranges.end(); ++range) {
    SegmentScanner scanner(**file, range->position, range->end, SegmentScanner::Read::kHeaders);
    for (;;) {
      const auto more = scanner.next();
      if (!more) return more.error();
      if (!*more) break;
      if (scanner.entry().last_offset < start_offset) continue;
      auto found = find_record(
          **file, scanner.entry(), true, [&](const wire::RecordView& record, const auto&) {
            return record.timestamp >= timestamp && record.offset >= start_offset;
          });
      if (!found || *found) return found;
    }
  }
  return std::optional<TimestampOffset>();
}

// Reads the records of a segment whose headers may hide that time, if they are no more than `readable`
// bytes, which it takes off.
wire::Status check_if_short(Segment& segment, wire::TimestampMs timestamp, int64_t& readable) {
  if (!segment.may_hide(timestamp) || segment.unchecked_bytes() > readable) return {};
  readable -= segment.unchecked_bytes();
  const auto checked = segment.check_timestamps();
  if (!checked) return checked.error();
  return *checked ? wire::Status() : being_read(segment.path(kLogSuffix));
}

wire::Result<std::optional<LogEntry>> find_checked(Segment& segment, LogChecks& checks,
                                                   wire::TimestampMs timestamp, wire::Offset from) {
  auto entry = segment.find_by_timestamp(timestamp, from);
  if (!checks.is_on() || (!entry && is_being_read(entry.error()))) return entry;
  const auto candidate = segment.first_candidate(timestamp, from);
  if (!candidate) return candidate.error();
  const int64_t end = entry && *entry ? (*entry)->end() : segment.size();
  if (auto status = checks.check_scan(*candidate, end); !status) return status.error();
  return entry;
}

wire::Result<std::optional<TimestampOffset>> search_segment(Segment& segment, LogChecks& checks,
                                                            wire::Offset log_start_offset,
                                                            wire::TimestampMs timestamp) {
  const wire::Offset start = std::max(log_start_offset, segment.base_offset());
  std::optional<TimestampOffset> by_header;
  int64_t position = segment.size();  // of its batch
  for (wire::Offset from = start; !by_header;) {
    const auto entry = find_checked(segment, checks, timestamp, from);
    if (!entry) return entry.error();
    if (!*entry) break;
    const auto file = segment.file();
    if (!file) return file.error();
    auto found =
        find_record(**file, **entry, true, [&](const wire::RecordView& record, const auto&) {
          return record.timestamp >= timestamp && record.offset >= log_start_offset;
        });
    if (!found) return found;
    by_header = *found;
    position = (*entry)->position;
    // The header may have promised a timestamp that no record (left) has.
    from = (*entry)->last_offset + 1;
  }
  // No header of what may be misdated tells of that time, though a part of it was written later.
  if (segment.may_hide(timestamp) && position >= segment.unchecked_bytes()) {
    const auto checked = segment.check_timestamps();
    if (!checked) return checked.error();
    if (!*checked) {
      return wire::Error{wire::ErrorCode::kOffsetNotAvailable,
                         segment.path(kLogSuffix) + " is being read for its timestamps"};
    }
  }
  auto misdated = find_misdated(segment, timestamp, start);
  if (!misdated) return misdated;
  const bool is_first = *misdated && (!by_header || (*misdated)->offset < by_header->offset);
  return is_first ? *misdated : by_header;
}

}  // namespace

wire::Result<std::optional<TimestampOffset>> find_offset_for_timestamp(
    const LogSegments& segments, LogChecks& checks, wire::TimestampMs timestamp) {
  int64_t readable = TimestampCheck::kReadAtOnceMax;
  for (size_t i = segments.index_of(segments.start_offset); i < segments.size(); ++i) {
    Segment& segment = segments[i];
    auto status = check_if_short(segment, timestamp, readable);
    if (!status) return status.error();
    const auto max = segment.max_timestamp();
    if (!max) return max.error();
    // Of long segments only the last one is read for what its headers hide: it may be many GiB.  So is
    // one whose time index is damaged, which may hide any time.
    const bool may_hide = segment.may_hide(&segment == &segments.active() ? timestamp : INT64_MAX);
    if (max->timestamp < timestamp && !may_hide) continue;
    auto found = search_segment(segment, checks, segments.start_offset, timestamp);
    if (!found || *found) return found;
  }
  return std::optional<TimestampOffset>();
}

wire::Result<std::optional<TimestampOffset>> find_max_timestamp(const LogSegments& segments,
                                                                LogChecks& checks) {
  Segment* newest = nullptr;
  MaxTimestamp max;
  int64_t readable = TimestampCheck::kReadAtOnceMax;
  for (size_t i = segments.index_of(segments.start_offset); i < segments.size(); ++i) {
    auto status = check_if_short(segments[i], max.timestamp, readable);
    if (!status) return status.error();
    const auto each = segments[i].max_timestamp();
    if (!each) return each.error();
    if (each->timestamp <= max.timestamp) continue;
    max = *each;
    newest = &segments[i];
  }
  if (newest == nullptr) {
    // No record has a time: the first is as new as any.
    newest = &segments[segments.index_of(segments.start_offset)];
    max.offset = segments.start_offset;
  }
  if (auto status = checks.check_scan(max.offset, 0); !status) return status.error();
  const auto entry = newest->find(max.offset);
  if (!entry) return entry.error();
  if (!*entry) return std::optional<TimestampOffset>();
  const auto file = newest->file();
  if (!file) return file.error();
  return find_record(**file, **entry, false, [](const wire::RecordView& record, const auto& found) {
    return !found || record.timestamp > found->timestamp;
  });
}

std::vector<wire::Offset> find_segment_offsets(const LogSegments& segments,
                                               std::optional<wire::TimestampMs> timestamp,
                                               size_t limit, wire::TimestampMs now_ms) {
  std::vector<wire::Offset> offsets;
  // An empty active segment begins at the log end, which is then named once.  The log end's time is
  // now.
  if (segments.active().size() > 0 && (!timestamp || *timestamp >= now_ms))
    offsets.push_back(segments.end_offset);
  for (size_t i = segments.size(); i > 0 && offsets.size() < limit; --i) {
    const Segment& segment = segments[i - 1];
    if (offsets.empty() && timestamp && segment.modified_ms() > *timestamp) continue;
    offsets.push_back(std::max(segment.base_offset(), segments.start_offset));
  }
  if (offsets.size() > limit) offsets.resize(limit);
  return offsets;
}

}  // namespace storage
