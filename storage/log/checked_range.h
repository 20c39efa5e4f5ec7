// Batches of one segment that a thread has found valid, and the job that finds them.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "storage/fs/file_system.h"
#include "storage/log/checked_scanner.h"

namespace storage {

// A place between two batches.  The batch before it ends below `offset`, and the next one does not.
struct BatchBoundary {
  int64_t position = 0;
  wire::Offset offset = 0;
};

enum class FileChange : uint8_t {
  kNone,
  kRewritten,
  kUnknown,  // appends hide other changes
};

struct CheckedRange {
  const BatchBoundary& start() const { return boundaries.front(); }
  const BatchBoundary& end() const { return boundaries.back(); }
  // The last boundary that exceeds neither field of `limit`.  Reads a few headers, and returns nothing
  // if they have left the page cache.  REQUIRES: start() does not exceed `limit`.
  std::optional<BatchBoundary> last_boundary(const BatchBoundary& limit) const;
  // The boundary after `boundary`, likewise.  REQUIRES: `boundary` is before end().
  std::optional<BatchBoundary> next_boundary(const BatchBoundary& boundary) const;
  // Since the check.
  FileChange file_change() const;

  std::shared_ptr<File> file;
  std::optional<FileVersion> version;  // before the check
  // The start, the end, and some between them.
  std::vector<BatchBoundary> boundaries;
};

// Has its own copies of all that it needs, so that it can run on any thread.
struct RangeCheck {
  enum class Outcome : uint8_t {
    kValid,      // `range` has at least one batch, and ends before any damage
    kNotCached,  // only of run_in_page_cache()
    kDoubtful,   // LogChecks must find out why there is no valid batch at `offset`
  };

  void run_in_page_cache();
  // Waits for the disk.
  void run_on_disk();

  // The range begins with the batch of `offset`, and ends with the batch that reaches one of the limits.
  wire::Offset offset = 0;
  int64_t max_bytes = 0;
  wire::Offset upper_bound_offset = INT64_MAX;

  // The scan begins here.  If the place is from the index, its offset is only a lower bound.
  BatchBoundary from;
  bool is_from_index = false;
  int64_t expected_end_position = 0;
  SegmentBounds bounds;
  LeaderEpochs epochs;
  std::vector<OffsetIndexEntry> index;  // from `from` to `expected_end_position`

  Outcome outcome = Outcome::kDoubtful;
  CheckedRange range;  // the caller sets its file
};

}  // namespace storage
