// Which segments of a log have outlived retention.ms, retention.bytes or the log start offset.
#pragma once

#include <cstddef>

#include "storage/log/log_segments.h"

namespace storage {

class Log;

// How many, from the first on.  None holds a record at or above the high watermark.  On a follower
// only the log start offset counts, which it takes from its leader.
wire::Result<size_t> count_expired_segments(const LogFolder& folder, const LogSegments& segments);

// For a follower whose log start offset has risen: deletes the segments below it now, so that its disk
// does not wait for a second log.retention.check.interval.ms.  May leave them to that check.
wire::Status delete_segments_below_start(Log& log);

// Whether retention.ms and retention.bytes would keep any record below `offset` if a segment began
// there.  May fail with being_read().  REQUIRES: `offset` is not above the log end offset.
wire::Result<bool> retains_records_below(Log& log, wire::Offset offset);

// Clock::expiry_now_ms() for `newest`, the newest timestamp of `segment`.
wire::TimestampMs expiry_now_ms(const wire::Clock& clock, wire::DurationMs lifetime_ms,
                                const Segment& segment, wire::TimestampMs newest);

}  // namespace storage
