// Appends batches to one log: as its leader, or as they come from the log that it copies.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "storage/log/log_truncator.h"
#include "storage/log/log_writes.h"
#include "storage/producer/append_rules.h"

namespace storage {

struct AppendInfo {
  wire::Offset first_offset = wire::kNoOffset;
  wire::Offset last_offset = wire::kNoOffset;
  wire::TimestampMs log_append_time = wire::kNoTimestamp;  // set if the topic uses LogAppendTime
  wire::TimestampMs max_timestamp = wire::kNoTimestamp;
  wire::Offset log_start_offset = 0;
  int64_t size_bytes = 0;
  // The batch was there already: the offsets are those it got then, and nothing was written.
  bool duplicate = false;
};

class LogAppender {
 public:
  struct Parts {
    LogFolder& folder;
    LogSegments& segments;
    LogEpochs& epochs;
    LogProducers& producers;
    TailCache& tail;
    LogWrites& writes;
    LogSyncs& syncs;
    SegmentRoller& roller;
    LogTruncator& truncator;
  };

  explicit LogAppender(const Parts& parts);

  // See Log.
  wire::Result<AppendInfo> append_as_leader(wire::Bytes& batches, wire::Epoch leader_epoch,
                                            const AppendRules& rules);
  wire::Result<AppendInfo> append_as_follower(const wire::Bytes& batches, wire::Epoch leader_epoch);
  wire::Status skip_to(wire::Offset offset);

 private:
  // One batch of the append under way.
  struct BatchPlan {
    wire::Offset base_offset = 0;
    wire::Offset last_offset = 0;
    wire::TimestampMs max_timestamp = wire::kNoTimestamp;
    wire::Epoch epoch = wire::kNoEpoch;
    int8_t magic = 2;
    int64_t size = 0;
  };

  wire::Error queue_is_full() const;
  // Checks the batches of append_as_follower() and fills plan_.
  wire::Status plan_replicated(const wire::Bytes& batches, wire::Epoch leader_epoch);
  // How many of the first batches of `plan` go into one segment with one write.
  size_t count_for_one_write(std::span<const BatchPlan> plan) const;
  // Whether the leader has lost the records between the log end and these batches.
  bool follows_loss(std::span<const BatchPlan> plan) const;
  wire::Status write_replicated(const wire::Bytes& batches, std::span<const BatchPlan> plan,
                                AppendInfo& info);
  // The base offset of a new segment for `first`: the log end offset, if the indexes reach that far.
  wire::Offset roll_offset(const BatchPlan& first) const;
  // Sets the last offset and the greatest timestamp of `info`.  REQUIRES: updates_ are the plan's.
  wire::Status write_planned(const wire::Bytes& batches, std::span<const BatchPlan> plan,
                             AppendInfo& info, bool may_gather);
  // The append bypasses the page cache unless somebody would then have to read it from the disk.
  void leave_to_sync(const wire::Bytes& batches);
  wire::Status write_or_gather(const wire::Bytes& batches, bool may_gather);

  LogFolder& folder_;
  LogSegments& segments_;
  LogEpochs& epochs_;
  LogProducers& producers_;
  TailCache& tail_;
  LogWrites& writes_;
  LogSyncs& syncs_;
  SegmentRoller& roller_;
  LogTruncator& truncator_;
  ProducerUpdates updates_;      // of the append under way; kept for its memory
  std::vector<BatchPlan> plan_;  // likewise
};

}  // namespace storage
