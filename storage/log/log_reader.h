// Reads the batches of one log: from its tail in memory, or from its segments.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "storage/log/log_aborts.h"
#include "storage/log/log_checks.h"
#include "storage/log/log_segments.h"
#include "storage/log/read_request.h"
#include "storage/log/tail_cache.h"

namespace storage {

class BacklogReader;

class LogReader {
 public:
  LogReader(LogFolder& folder, LogSegments& segments, LogChecks& checks, LogAborts& aborts)
      : folder_(folder),
        segments_(segments),
        checks_(checks),
        aborts_(aborts),
        tail_(folder.directory().services().tail_cache) {}

  // See Log.
  wire::Result<FetchedRecords> read(const ReadRequest& request);
  wire::Result<ListedBatches> list_batches(const ReadRequest& request, wire::Offset last_offset);

  TailCache& tail() { return tail_; }
  const TailCache& tail() const { return tail_; }
  // Batches have gone or moved.
  void forget_cached() {
    tail_.clear();
    hints_ = {};
    checks_.forget_findings();
    backlog_.reset();
  }
  // Forgets what no reader has needed lately.  Returns whether no further call is needed.
  bool sweep();

 private:
  // Where a consumer that reads on will go on.
  struct ReadHint {
    wire::Offset offset = wire::kNoOffset;
    wire::Offset segment_base = 0;
    int64_t position = 0;
  };
  struct ReadPlace {
    Segment* segment = nullptr;
    int64_t position = 0;
  };

  // Tells the appender, by the tail, if this reader needs the page cache.
  void note_reader(const ReadRequest& request);
  // These fail with being_read().
  wire::Result<FetchedRecords> read_checked(ReadRequest request);
  // Nothing if the shard must check these records itself.
  std::optional<wire::Result<FetchedRecords>> read_backlog(const ReadRequest& request);
  wire::Result<ListedBatches> list_checked(ReadRequest request, wire::Offset last_offset);
  // Leads the next read of `request` to valid batches, and ends it before any damage.
  wire::Status confine(ReadRequest& request, int64_t checked_bytes);
  void lead_to(ReadRequest& request, const LogChecks::Range& range);
  wire::Result<FetchedRecords> try_read(const ReadRequest& request);
  wire::Result<ListedBatches> try_listing(const ReadRequest& request, wire::Offset last_offset);
  bool needs_check(const ReadRequest& request) {
    return request.offset < tail_.first_offset() && request.offset >= segments_.start_offset &&
           request.offset < std::min(request.upper_bound_offset, segments_.end_offset) &&
           checks_.applies_to(request.offset, request.is_for_broker);
  }
  bool has_hint(wire::Offset offset) const;
  // While the directory is queuing no read waits, and it begins to fetch what it misses by itself.
  bool may_wait(const ReadRequest& request) const {
    return request.may_wait || folder_.directory().is_queuing();
  }
  wire::Result<std::optional<ReadPlace>> locate(wire::Offset offset);
  // Fewer than there are if they are not in memory and it may not wait.
  wire::Result<wire::Bytes> read_bytes(const ReadPlace& place, int64_t size, bool may_wait);
  // The aborted transactions that reach into what was read from `offset` at `place` on.
  wire::Result<std::vector<AbortedTransaction>> aborted_in(wire::Offset offset,
                                                           const ReadPlace& place, int64_t size,
                                                           wire::Offset next_offset);
  wire::Result<std::optional<ReadHint>> last_boundary(const ReadPlace& place, const File& file,
                                                      int64_t end, wire::Offset upper_bound,
                                                      bool spares_memory);
  wire::Result<std::optional<FetchedRecords>> read_in_file(const ReadRequest& request,
                                                           const ReadPlace& place, int64_t size);
  // For a first batch that exceeds the request's size or memory.  `start` has its first bytes.
  wire::Result<FetchedRecords> read_one_batch(const ReadRequest& request, const ReadPlace& place,
                                              const LogEntry& batch, wire::Bytes start);
  // The answer of a read of `size` bytes at `place` that found these, and then `next_offset`.
  wire::Result<FetchedRecords> found(const ReadRequest& request, const ReadPlace& place,
                                     wire::Bytes records, wire::Offset next_offset, size_t size);
  wire::Result<FetchedRecords> must_wait(const ReadPlace& place, int64_t size);
  wire::Result<FetchedRecords> nothing_fits(const ReadRequest& request, const ReadPlace& place);

  LogFolder& folder_;
  LogSegments& segments_;
  LogChecks& checks_;
  LogAborts& aborts_;
  TailCache tail_;
  std::array<ReadHint, 4> hints_;
  size_t next_hint_ = 0;
  std::shared_ptr<BacklogReader> backlog_;  // null while nobody reads old records
};

}  // namespace storage
