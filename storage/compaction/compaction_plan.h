// What a compaction of a log would do, as the log's shard saw it when it began.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "storage/compaction/compaction_filter.h"
#include "storage/log/leader_epochs.h"
#include "storage/log/log.h"
#include "storage/log_options.h"
#include "storage/segment/transaction_index.h"
#include "wire/base/types.h"

namespace storage {

// How much of a log is worth compacting (Kafka's LogToClean).
struct Cleanable {
  wire::Offset first_dirty_offset = 0;  // compacted below
  wire::Offset upper_bound_offset = 0;  // not to be compacted from here on: a segment's base
  int64_t clean_bytes = 0;
  int64_t dirty_bytes = 0;
  bool overdue = false;             // max.compaction.lag.ms says that it must be now
  wire::DurationMs overdue_ms = 0;  // for how long it has said so

  int64_t total_bytes() const { return clean_bytes + dirty_bytes; }
  double dirty_ratio() const {
    return total_bytes() == 0
               ? 0.0
               : static_cast<double>(dirty_bytes) / static_cast<double>(total_bytes());
  }
};

struct CompactionSource {
  wire::Offset base_offset = 0;
  wire::Offset next_base_offset = 0;
  int64_t size = 0;
  wire::TimestampMs modified_ms = 0;
};

struct CompactionPlan {
  std::string path;  // of the partition's directory
  wire::Offset first_dirty_offset = 0;
  wire::Offset upper_bound_offset = 0;
  wire::Offset high_watermark = 0;  // not below the upper bound
  wire::TimestampMs now_ms = 0;
  wire::DurationMs skipped_ms = 0;      // by a test: delete horizons are over so much sooner
  wire::DurationMs uncertainty_ms = 0;  // of `now_ms`: new delete horizons are so much later
  LogOptions options = {};
  std::vector<CompactionSource> sources = {};    // every segment below the upper bound
  std::vector<AbortedTransaction> aborted = {};  // that have records in the sources
  ProducerTable producers = {};
  LeaderEpochs epochs = {};
  bool has_other_replicas = false;  // that tell whether a batch or its index entry is damaged
  uint64_t truncations = 0;         // of the log, so far: another one spoils the plan
};

// These three may fail with being_read().
wire::Result<Cleanable> find_cleanable(Log& log);
wire::Result<CompactionPlan> plan_compaction(Log& log, const Cleanable& what);
// Starts a new segment if max.compaction.lag.ms says that the first record of the active one must be
// compacted, and no append does it.
wire::Status roll_overdue(Log& log);

// Compaction has to leave closed segments alone until the next checkpoint.
bool compaction_needs_checkpoint(const Log& log);
// The plan's sources from the `first_source`th on are still segments of this log, unchanged.
bool holds(const Log& log, const CompactionPlan& plan, size_t first_source);

}  // namespace storage
