// What a compaction keeps of one batch: Kafka's rules (Cleaner.cleanInto, MemoryRecords.filterTo).
//
//   a record stays   if no later record has its key, or it lies behind what was indexed
//   a tombstone      stays so, until its batch's delete horizon is over (KIP-534)
//   aborted data     goes; a marker goes at its horizon, once all data of its transaction is gone
//   an empty batch   stays if it is its producer's last, to keep sequence and epoch (KIP-98), or ends
//                    at the high watermark, to keep the end offset (KAFKA-20452).  No other does:
//                    kafkajs does not get past a response that has only empty batches
//
// The horizon is set, in the place of the base timestamp, by the first compaction that finds a
// tombstone or a superfluous marker.  A batch whose checksum is right but whose records cannot be
// walked over is opaque: it stays as it is, and so does what its keys might have replaced.  But a
// batch that only inflates too far ends the compaction: consumers can read it, so its keys would come
// back once their tombstones are gone.
#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "absl/functional/function_ref.h"
#include "storage/compaction/compaction_transactions.h"
#include "storage/compaction/offset_map.h"
#include "storage/producer/producer_table.h"
#include "wire/base/bytes.h"
#include "wire/base/result.h"
#include "wire/base/types.h"
#include "wire/records/message_set.h"
#include "wire/records/record.h"
#include "wire/records/record_batch.h"

namespace storage {

struct RetentionLimits {
  wire::TimestampMs now_ms = 0;
  wire::DurationMs skipped_ms = 0;      // CompactionPlan::skipped_ms
  wire::DurationMs uncertainty_ms = 0;  // CompactionPlan::uncertainty_ms
  wire::DurationMs delete_retention_ms = 0;
  // Records from here on were not indexed, and stay.
  wire::Offset indexed_end_offset = 0;
  wire::Offset high_watermark = 0;
  bool has_other_replicas = false;
  size_t inflate_limit = wire::kDefaultInflateLimit;
};

struct KeptBatch {
  wire::Bytes bytes = {};  // empty: nothing stays
  wire::Offset last_offset = wire::kNoOffset;
  wire::TimestampMs max_timestamp = wire::kNoTimestamp;
  int64_t records_read = 0;
  int64_t records_kept = 0;
};

class CompactionFilter {
 public:
  // REQUIRES: the references outlive this.
  CompactionFilter(const OffsetMap& map, CompactionTransactions& transactions,
                   const ProducerTable& producers, RetentionLimits limits)
      : map_(map), transactions_(transactions), producers_(producers), limits_(limits) {}

  // The next batch of the log.  REQUIRES: its checksum is right.
  wire::Result<KeptBatch> apply(const wire::RecordBatchView& batch);
  // The next entry of an old format, which becomes a batch of format 2.  INVALID_RECORD or
  // CORRUPT_MESSAGE if it cannot be read.
  wire::Result<KeptBatch> apply(const wire::MessageSetEntry& entry, bool retain_tombstones);

 private:
  bool is_last_of_producer(const wire::RecordBatchView& batch) const;
  bool is_past_horizon(const wire::RecordBatchView& batch) const;
  wire::TimestampMs new_horizon() const;
  bool stays(wire::Offset offset, std::optional<std::string_view> key, bool is_tombstone,
             bool retain_tombstones) const;
  wire::Result<KeptBatch> keep_records(const wire::RecordBatchView& batch, bool keep_empty);
  KeptBatch rebuild(const wire::RecordBatchView& batch, std::optional<wire::TimestampMs> horizon);

  const OffsetMap& map_;
  CompactionTransactions& transactions_;
  const ProducerTable& producers_;
  const RetentionLimits limits_;
  std::vector<bool> kept_;  // of the batch at hand; a member for its memory
};

// True if the batch can be walked over and built anew: offsets rise within its range.  `visit` sees
// its records; what it did before a broken one counts for nothing.  It fails if the batch inflates
// too far.
wire::Result<bool> walk_records(const wire::RecordBatchView& batch, size_t inflate_limit,
                                absl::FunctionRef<void(const wire::RecordView&)> visit);

}  // namespace storage
