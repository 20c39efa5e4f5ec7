// Serves the old records of a replicated log as parts of their files, after a thread has checked them
// (decision 17).
//
// Other readers share the result of a check while its pages stay in the page cache, the file does not
// change, and at most for some seconds.  All that is unusual, damage above all, is left to LogChecks.
// Lives on the log's shard.  Its owner replaces it when batches have gone or moved.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>

#include "storage/log/checked_part.h"
#include "storage/log/log_checks.h"
#include "storage/log/read_request.h"

namespace storage {

class BacklogReader : public std::enable_shared_from_this<BacklogReader> {
 public:
  // With neither records nor a cold range, the caller must read and check the batches itself.
  struct Found {
    wire::Bytes records = {};
    Segment* segment = nullptr;
    wire::Offset next_offset = wire::kNoOffset;
    std::optional<ColdRange> cold = {};
  };

  BacklogReader(LogFolder& folder, LogSegments& segments, const LeaderEpochs& epochs)
      : folder_(folder), segments_(segments), epochs_(epochs) {}

  // REQUIRES: request.may_be_in_file, and the log has records from its offset on, below its bound.
  Found read(const ReadRequest& request);
  // Forgets the results that have expired.  Returns whether nothing is left.
  bool sweep();

 private:
  struct Result {
    const CheckedRange& range() const { return check->range; }

    std::shared_ptr<const RangeCheck> check;  // shared with the responses that rest on it
    wire::TimestampMs checked_ms = 0;         // monotonic
    uint64_t number = 0;
  };
  struct Job {
    RangeCheck check;
    // Null while the job waits for the disk: its readers then wait for the directory, with a timeout.
    std::shared_ptr<CheckWaiters> waiters;
  };

  wire::TimestampMs now_ms() const { return folder_.clock().monotonic_ms(); }
  void forget_results_if_evicted();
  // The offset itself, or the next segment's if compaction has removed the records up to there.
  wire::Offset skip_gap(wire::Offset offset);
  // Null unless a range holds `offset` and is still valid.
  const Result* find(wire::Offset offset, const ReadRequest& request);
  // Returns nothing if pages have left the page cache.
  std::optional<Found> read_from(const Result& first_result, const ReadRequest& request);
  // Starts a check unless one is running.  Returns nothing if the reader is not to wait for one.
  std::optional<ColdRange> await_check(wire::Offset offset, int64_t max_bytes,
                                       const ReadRequest& request);
  wire::Result<RangeCheck> plan_check(wire::Offset offset, int64_t max_bytes) const;
  bool is_worth_a_thread(const ReadRequest& request) const;
  void start(const std::shared_ptr<Job>& job, DiskExecutor& threads);
  void finish(const std::shared_ptr<Job>& job);
  void keep(RangeCheck check);

  LogFolder& folder_;
  LogSegments& segments_;
  const LeaderEpochs& epochs_;
  // By their end offsets.  No range contains another one, so their start offsets rise, too.
  std::map<wire::Offset, Result> results_;
  uint64_t next_number_ = 0;
  const std::shared_ptr<EvictionCount> evictions_ = std::make_shared<EvictionCount>();
  uint64_t known_evictions_ = 0;  // the results are from after these
  std::map<wire::Offset, std::weak_ptr<Job>> jobs_;
  // Until when reads from these offsets, and all reads, are left to the caller.
  std::map<wire::Offset, wire::TimestampMs> doubts_;
  wire::TimestampMs paused_until_ms_ = INT64_MIN;
  int wasted_checks_ = 0;
};

}  // namespace storage
