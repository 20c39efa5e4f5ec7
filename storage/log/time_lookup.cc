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

wire::Status check_for_lookup(Segment& segment) {
  const auto checked = segment.check_timestamps(TimestampCheck::Urgency::kAwaited);
  if (!checked) return checked.error();
  return *checked ? wire::Status() : being_read(segment.path(kLogSuffix));
}

// Learns the greatest timestamps of segments for one try of a lookup.  The lookup goes on past a segment that
// is being read, so that it waits once for many reads.
class SegmentSurvey {
 public:
  // Short segments are read for what their headers may hide from `hidden_from` on.
  SegmentSurvey(const LogSegments& segments, wire::TimestampMs hidden_from)
      : hidden_from_(hidden_from), is_long_(segments.size() > kReadsAtOnceMax) {}

  // Nothing if the segment is being read.  Fails with being_read() once enough of them are.
  wire::Result<std::optional<MaxTimestamp>> visit(Segment& segment) {
    const auto max = read(segment);
    if (max) return std::optional(*max);
    // The lookup may end before this segment, so an earlier wait takes precedence over an error.
    if (status_) status_ = max.error();
    if (!is_being_read(max.error()) || ++reads_ == kReadsAtOnceMax) return status_.error();
    return std::optional<MaxTimestamp>();
  }
  // being_read() if a visited segment is.
  const wire::Status& status() const { return status_; }

 private:
  static constexpr size_t kReadsAtOnceMax = 32;
  static constexpr int64_t kPageBytes = 4 << 10;

  wire::Result<MaxTimestamp> read(Segment& segment) {
    const bool is_short = take_budget(segment);
    // Even where the shard may wait for the disk, it must not open thousands of files.
    if (is_long_ && !segment.prefetch_max_timestamp())
      return being_read(segment.path(kTimeIndexSuffix));
    if (is_short) {
      if (auto status = check_for_lookup(segment); !status) return status.error();
    }
    return segment.max_timestamp();
  }
  // A segment that is checked already counts, too.  Otherwise each try would read the next ones.
  bool take_budget(const Segment& segment) {
    if (!segment.may_have_hidden(hidden_from_)) return false;
    const int64_t unchecked = segment.unchecked_bytes();
    const int64_t bytes = std::max(unchecked > 0 ? unchecked : segment.size(), kPageBytes);
    if (bytes > readable_bytes_) return false;
    readable_bytes_ -= bytes;
    return true;
  }

  const wire::TimestampMs hidden_from_;
  const bool is_long_;
  int64_t readable_bytes_ = TimestampCheck::kReadAtOnceMax;
  size_t reads_ = 0;
  wire::Status status_;
};

struct NewestSegment {
  Segment* segment = nullptr;
  MaxTimestamp max;
};

wire::Result<NewestSegment> find_newest_segment(const LogSegments& segments,
                                                wire::TimestampMs hidden_from) {
  const size_t first = segments.index_of(segments.start_offset);
  // If no record has a time, the first is as new as any.
  NewestSegment newest{&segments[first], {.offset = segments.start_offset}};
  SegmentSurvey survey(segments, hidden_from);
  for (size_t i = first; i < segments.size(); ++i) {
    const auto max = survey.visit(segments[i]);
    if (!max) return max.error();
    if (*max && (*max)->timestamp > newest.max.timestamp) newest = {&segments[i], **max};
  }
  if (!survey.status()) return survey.status().error();
  return newest;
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
    if (auto status = check_for_lookup(segment); !status) return status.error();
  }
  auto misdated = find_misdated(segment, timestamp, start);
  if (!misdated) return misdated;
  const bool is_first = *misdated && (!by_header || (*misdated)->offset < by_header->offset);
  return is_first ? *misdated : by_header;
}

}  // namespace

wire::Result<std::optional<TimestampOffset>> find_offset_for_timestamp(
    const LogSegments& segments, LogChecks& checks, wire::TimestampMs timestamp) {
  SegmentSurvey survey(segments, timestamp);
  for (size_t i = segments.index_of(segments.start_offset); i < segments.size(); ++i) {
    Segment& segment = segments[i];
    const auto max = survey.visit(segment);
    if (!max) return max.error();
    if (!*max) continue;
    // Of long segments only the last one is read for what its headers hide: it may be many GiB.  So is
    // one whose time index is damaged, which may hide any time.
    const bool may_hide = segment.may_hide(&segment == &segments.active() ? timestamp : INT64_MAX);
    const bool seems_older = (*max)->timestamp < timestamp;
    if (seems_older && !may_hide) continue;
    if (!survey.status()) break;
    // The search relies on the greatest timestamp.
    if (auto status = seems_older ? check_for_lookup(segment) : wire::Status(); !status)
      return status.error();
    auto found = search_segment(segment, checks, segments.start_offset, timestamp);
    if (!found || *found) return found;
  }
  if (!survey.status()) return survey.status().error();
  return std::optional<TimestampOffset>();
}

wire::Result<std::optional<TimestampOffset>> find_max_timestamp(const LogSegments& segments,
                                                                LogChecks& checks) {
  // The indexes come first: only a segment that was written after their newest record can hide a newer one.
  auto newest = find_newest_segment(segments, INT64_MAX);
  if (newest) newest = find_newest_segment(segments, newest->max.timestamp);
  if (!newest) return newest.error();
  if (auto status = checks.check_scan(newest->max.offset, 0); !status) return status.error();
  const auto entry = newest->segment->find(newest->max.offset);
  if (!entry) return entry.error();
  if (!*entry) return std::optional<TimestampOffset>();
  const auto file = newest->segment->file();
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
