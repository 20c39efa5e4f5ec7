// A partition that does no more than keep what is produced: a file a segment, the old ones deleted.
// Nothing is synced, nothing recovered after a start; where each batch lies is known in memory.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include <sys/types.h>
#include <sys/uio.h>

#include "wire/base/result.h"
#include "wire/base/types.h"

namespace ideal {

// Of a topic; -1: no limit.
struct LogLimits {
  int64_t segment_bytes = 1 << 30;
  int64_t retention_bytes = -1;
};

// Whole batches in one file.
struct Extent {
  int fd = -1;
  off_t position = 0;
  size_t size = 0;
};

class Partition {
 public:
  // Segments are files whose names begin with `prefix`.
  Partition(std::string prefix, const LogLimits& limits);
  ~Partition();
  Partition(const Partition&) = delete;
  Partition& operator=(const Partition&) = delete;

  // Checks the batch and sets its offset in place; its memory must stay until flush().  Returns its
  // base offset, or CORRUPT_MESSAGE.
  wire::Result<wire::Offset> append(std::span<uint8_t> batch);
  // Writes what was appended, in one call.
  wire::Status flush();

  wire::Offset start_offset() const {
    return segments_.empty() ? end_offset_ : segments_.front().base_offset;
  }
  wire::Offset end_offset() const { return end_offset_; }
  // The batch that has `offset`, and those behind it that `bytes_max` has room for; nothing for an
  // offset outside the log.
  std::optional<Extent> read(wire::Offset offset, size_t bytes_max) const;

 private:
  struct Batch {
    wire::Offset base_offset = 0;
    int64_t end = 0;  // where it ends in its file
  };
  struct Segment {
    int fd = -1;
    std::string path;
    wire::Offset base_offset = 0;
    int64_t size = 0;  // with what is not written yet
    std::vector<Batch> batches;
  };

  wire::Status begin_segment();
  void delete_old();

  const std::string prefix_;
  const LogLimits limits_;
  std::deque<Segment> segments_;  // the last one is written to
  int64_t bytes_ = 0;             // of all
  wire::Offset end_offset_ = 0;
  std::vector<iovec> unwritten_;
  int64_t unwritten_bytes_ = 0;
};

}  // namespace ideal
