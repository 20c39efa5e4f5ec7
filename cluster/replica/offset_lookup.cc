#include "cluster/replica/offset_lookup.h"

#include <algorithm>
#include <optional>
#include <string>

namespace cluster::replica {

using wire::Error;
using wire::ErrorCode;
using wire::Offset;
using wire::Result;

namespace {

OffsetAndTimestamp result_of(const storage::TimestampOffset& found) {
  return {found.offset, found.timestamp, found.leader_epoch};
}

Error not_available() {
  return {ErrorCode::kOffsetNotAvailable, "the high watermark of this epoch is not known yet"};
}

}  // namespace

Result<OffsetAndTimestamp> find_offset(const ReplicaLog& replica, wire::TimestampMs timestamp,
                                       const LookupBounds& bounds) {
  storage::Log& log = replica.log();
  switch (timestamp) {
    case kLatestTimestamp:
      if (bounds.is_high_watermark_stale) return not_available();
      return OffsetAndTimestamp{bounds.latest, wire::kNoTimestamp, bounds.leader_epoch};
    case kEarliestTimestamp:
    case kEarliestLocalTimestamp:
      return result_of(log.earliest());
    case kLatestTieredTimestamp:
    case kEarliestPendingUploadTimestamp:
      return OffsetAndTimestamp{};  // nothing is tiered
    default:
      break;
  }
  if (timestamp < 0 && timestamp != kMaxTimestamp) {
    return Error{ErrorCode::kUnsupportedVersion,
                 "no offset is named by timestamp " + std::to_string(timestamp)};
  }
  const auto found = timestamp == kMaxTimestamp ? log.offset_of_max_timestamp()
                                                : log.offset_for_timestamp(timestamp);
  if (!found && storage::is_being_read(found.error())) return OffsetAndTimestamp{.is_cold = true};
  if (!found) return replica.report(found.error());
  if (!found->has_value()) return OffsetAndTimestamp{};
  const Offset offset = (*found)->offset;
  if (bounds.is_high_watermark_stale && offset >= replica.high_watermark()) return not_available();
  return offset < bounds.findable_end ? result_of(**found) : OffsetAndTimestamp{};
}

Result<std::vector<Offset>> find_segment_offsets(const ReplicaLog& replica,
                                                 wire::TimestampMs timestamp, size_t limit,
                                                 bool for_consumer) {
  storage::Log& log = replica.log();
  if (timestamp == kEarliestTimestamp)
    return std::vector<Offset>(std::min<size_t>(limit, 1), log.log_start_offset());
  const bool from_end = timestamp == kLatestTimestamp;
  auto offsets =
      log.segment_offsets_before(from_end ? std::nullopt : std::optional(timestamp), limit);
  if (!offsets) return replica.report(offsets.error());
  const Offset high_watermark = replica.high_watermark();
  if (!for_consumer || offsets->empty() || offsets->front() <= high_watermark) return offsets;
  std::erase_if(*offsets, [high_watermark](Offset offset) { return offset > high_watermark; });
  offsets->insert(offsets->begin(), high_watermark);
  return offsets;
}

}  // namespace cluster::replica
