// Finds the aborted transactions of one log in the indexes of its segments, and rebuilds an index that is
// damaged from the markers in its segment.
#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "storage/log/log_checks.h"
#include "storage/log/log_producers.h"
#include "storage/log/log_segments.h"

namespace storage {

class LogAborts {
 public:
  LogAborts(LogFolder& folder, LogSegments& segments, LogProducers& producers, LogChecks& checks)
      : folder_(folder), segments_(segments), producers_(producers), checks_(checks) {}

  // See Segment::collect_aborted().  While the directory is queuing, being_read() during a rebuild.
  wire::Result<bool> collect(size_t segment, wire::Offset from, wire::Offset below,
                             std::vector<AbortedTransaction>& aborted);
  // False if the batches of the segment are damaged, too.
  wire::Result<bool> rebuild(size_t segment);

 private:
  struct Failure {
    wire::TimestampMs retry_ms = 0;  // monotonic
    wire::Offset damaged_offset = 0;
  };

  LogFolder& folder_;
  LogSegments& segments_;
  LogProducers& producers_;
  LogChecks& checks_;
  std::optional<Failure> failure_;
};

}  // namespace storage
