// The scrub of a range of one log: plans the work of a thread, and decides which findings count.
//
// The log may be truncated, compacted, cut by retention or replaced while the thread reads.  A finding
// counts only if two readings have made it, and the log has kept its segments during each.
// Lives on the log's shard, and holds no pointer to the log.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "storage/scrub/segment_scrub.h"
#include "wire/base/uuid.h"

namespace storage {

class Log;

class LogScrub {
 public:
  LogScrub(wire::Offset from, wire::Offset end_offset) : offset_(from), end_offset_(end_offset) {}

  // What is left to check.
  wire::Offset offset() const { return offset_; }
  wire::Offset end_offset() const { return end_offset_; }

  // Run one step of the result as a job of the log's directory, then call complete_step().  Null if
  // nothing is left, or the directory has failed.
  std::shared_ptr<SegmentScrub> begin_step(Log& log);
  std::optional<ScrubFinding> complete_step(const Log& log);
  // In place of complete_step(), if the log is gone.
  void cancel() { *this = LogScrub(offset_, offset_); }

 private:
  struct Version {
    wire::Uuid topic_id;
    std::string path;
    uint64_t renames = 0;

    bool operator==(const Version&) const = default;
  };

  static Version version_of(const Log& log);

  wire::Offset offset_;
  wire::Offset end_offset_;
  std::shared_ptr<SegmentScrub> segment_;
  Version planned_version_;
  wire::Offset first_reading_ = wire::kNoOffset;  // the offset of a finding that is read again
};

}  // namespace storage
