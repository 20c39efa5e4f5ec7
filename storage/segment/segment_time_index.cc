// Segment: what the time index tells about its records.
#include <algorithm>
#include <iterator>
#include <memory>
#include <optional>

#include "storage/segment/segment.h"

namespace storage {
namespace {

// A shorter scan of headers costs less than the reads that confirm a skip.
constexpr int64_t kSkippedBytesMin = 128 << 10;

}  // namespace

bool Segment::prefetch_max_timestamp() {
  if (max_timestamp_ || time_index_.loaded()) return true;
  if (last_time_entry_ != nullptr) return last_time_entry_->is_read;
  last_time_entry_ = std::make_shared<LastTimeEntry>();
  // The job opens the file, so that no write queues behind a cold open.  If the file is renamed first, the
  // job finds no entry, and max_timestamp() loads the index.
  directory_.jobs(LogDirectory::Job::kRead)
      .run([last = last_time_entry_, &files = directory_.services().files,
            path = path(kTimeIndexSuffix)] { last->entry = read_last_time_entry(files, path); },
           [last = last_time_entry_] { last->is_read = true; });
  return false;
}

wire::Result<MaxTimestamp> Segment::max_timestamp() {
  if (max_timestamp_) return *max_timestamp_;
  if (directory_.is_queuing() && !prefetch_max_timestamp())
    return being_read(path(kTimeIndexSuffix));
  std::optional<TimeIndexEntry> last;
  if (!time_index_.loaded()) {
    last = last_time_entry_ != nullptr && last_time_entry_->is_read
               ? last_time_entry_->entry
               : read_last_time_entry(directory_.services().files, path(kTimeIndexSuffix));
  }
  if (!last) {
    if (auto status = load_time_index(); !status) return status.error();
    const auto& entries = time_index_.entries();
    // The entry of the newest record may be gone.  A recovery that has dropped it finds it again.
    const bool is_emptied = entries.empty() && time_index_.has_file() && !time_index_.dirty();
    if (is_emptied || time_index_.is_damaged()) doubt_timestamps(INT64_MAX);
    last = entries.empty() ? TimeIndexEntry() : entries.back();
  }
  last_time_entry_.reset();
  max_timestamp_ = MaxTimestamp{last->timestamp, base_offset_ + last->relative_offset};
  return *max_timestamp_;
}

wire::Result<wire::Offset> Segment::first_candidate(wire::TimestampMs timestamp,
                                                    wire::Offset start_offset) {
  if (auto status = load_indexes(); !status) return status.error();
  // Everything up to the entry below the target is older than it.  The index has no checksum, so the search
  // begins one entry earlier: that is right if either of the two is.
  const TimeIndexEntry* below = time_index_.lookup(timestamp);
  if (below != nullptr) below = time_index_.lookup(below->timestamp - 1);
  const wire::Offset candidate =
      std::max(start_offset, base_offset_ + (below == nullptr ? 0 : below->relative_offset));
  const TimeIndexEntry* const older = timestamp > 0 ? time_index_.lookup(timestamp - 1) : nullptr;
  if (older == nullptr || time_index_.is_damaged()) return candidate;
  return skip_older_batches(*older, candidate);
}

// The time index gets no entry while timestamps do not rise, for example behind one record from the future.
// But a newer record gets its entry together with the next one of the offset index.  So no newer record lies
// before the last indexed batch that precedes the next entry's.
wire::Result<wire::Offset> Segment::skip_older_batches(const TimeIndexEntry& older,
                                                       wire::Offset candidate) {
  auto newer = max_timestamp();
  if (!newer) return newer.error();
  if (&older != &time_index_.entries().back()) {
    const TimeIndexEntry& next = *std::next(&older);
    newer = MaxTimestamp{next.timestamp, base_offset_ + next.relative_offset};
  }
  const OffsetIndexEntry* const indexed = offset_index_.lookup(
      newer->timestamp > older.timestamp ? newer->offset - base_offset_ - 1 : INT64_MAX);
  const auto from = scan_start(candidate);
  if (!from) return from.error();
  if (indexed == nullptr || indexed->position - *from < kSkippedBytesMin) return candidate;
  // The batches must confirm all three entries.
  const wire::Offset target = base_offset_ + indexed->relative_offset;
  const auto of_older = header_timestamp(base_offset_ + older.relative_offset);
  const auto of_target = header_timestamp(target);
  const auto of_newer = header_timestamp(newer->offset);
  for (const auto* each : {&of_older, &of_target, &of_newer}) {
    if (!*each) return each->error();
  }
  const bool is_confirmed = *of_older == older.timestamp && *of_newer == newer->timestamp &&
                            of_target->value_or(INT64_MAX) <= older.timestamp;
  return is_confirmed ? target : candidate;
}

wire::Result<std::optional<wire::TimestampMs>> Segment::header_timestamp(wire::Offset offset) {
  const auto entry = find(offset);
  if (!entry && is_being_read(entry.error())) return entry.error();
  // The scan that follows reports the damage if it lies in its way.
  if (!entry || !*entry) return std::optional<wire::TimestampMs>();
  return std::optional((*entry)->max_timestamp);
}

}  // namespace storage
