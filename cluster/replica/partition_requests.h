// The arguments and results of requests to a partition.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "storage/log/log.h"
#include "wire/base/callback.h"
#include "wire/base/types.h"
#include "wire/error_code.h"
#include "wire/records/batch_validation.h"

namespace cluster::replica {

struct AppendRequest {
  int16_t produce_version = 13;     // below 3: message sets, to be converted
  int16_t required_acks = -1;       // -1: all in-sync replicas; 0, 1: this leader
  bool is_prechecked = false;       // see wire::precheck_batch()
  wire::DurationMs timeout_ms = 0;  // of the wait for acks=all
  // Of the transaction that the batch begins, if it had to be verified.
  storage::VerificationGuard guard = storage::kNoGuard;
};

// What became of an append.  With REQUEST_TIMED_OUT and NOT_ENOUGH_REPLICAS_AFTER_APPEND the
// records are in the log and may become visible; any other error means that they are not
// (reliability: an error must not be surer than the fact).
struct AppendOutcome {
  wire::ErrorCode error = wire::ErrorCode::kNone;
  std::string message;
  std::vector<wire::RecordError> record_errors;
  wire::Offset base_offset = wire::kNoOffset;
  wire::Offset last_offset = wire::kNoOffset;
  wire::TimestampMs log_append_time_ms = wire::kNoTimestamp;
  wire::Offset log_start_offset = wire::kNoOffset;
};

using AppendDone = wire::Callback<void(AppendOutcome)>;

enum class Isolation : int8_t { kReadUncommitted = 0, kReadCommitted = 1 };
enum class Responder : uint8_t { kLeader, kAnyReplica };

struct ReadLimits {
  int32_t max_bytes = 0;
  bool at_least_one_batch = false;
  Isolation isolation = Isolation::kReadUncommitted;
  wire::NodeId replica_id =
      wire::kNoNode;  // a follower reads up to the log end and may truncate; -1: a consumer
  int64_t replica_epoch = -1;
  // False: a follower may serve it, too, as consumers know from Fetch 11 on (KIP-392).
  bool only_from_leader = true;
  // Set if the response has a high watermark or log start that the follower must learn at once.
  bool has_new_offsets = false;
  // False: a read that would wait for a disk adds to `cold` instead, and answers without records.
  bool may_wait = true;
  std::vector<storage::ColdRange> cold = {};
  // Nobody will wait for what is cold, so it leaves its room to the other partitions.
  bool passes_over_cold = false;
  // Records may be parts of their files, for who sends them on as they are.
  bool may_be_in_file = false;
  // The reader has just waited for `cold`.
  bool has_waited = false;
  // What is left of the response's memory, and what the reads have taken of it.
  storage::ReadMemory memory = {};
  int64_t memory_bytes = 0;
  // Of the first read that lacked memory: see storage::FetchedRecords.
  int64_t wanted_memory_bytes = 0;

  void set_memory(const storage::ReadMemory& room) {
    memory = room;
    memory_bytes = wanted_memory_bytes = 0;
  }
  void take_memory(const storage::FetchedRecords& fetched) {
    if (wanted_memory_bytes == 0) wanted_memory_bytes = fetched.wanted_memory_bytes;
    if (fetched.memory_bytes == 0) return;
    memory_bytes += fetched.memory_bytes;
    memory.bytes = std::max<int64_t>(memory.bytes - fetched.memory_bytes, 0);
    memory.first_batch_bytes = 0;
  }
  // After a partition has been read: what is left for those behind it, never less than nothing.
  void take(size_t bytes) {
    if (bytes > 0) at_least_one_batch = false;
    max_bytes = static_cast<int32_t>(
        std::max<int64_t>(int64_t{max_bytes} - static_cast<int64_t>(bytes), 0));
  }
};

struct OffsetAndTimestamp {
  wire::Offset offset = wire::kNoOffset;
  wire::TimestampMs timestamp = wire::kNoTimestamp;
  wire::Epoch leader_epoch = wire::kNoEpoch;
  // A lookup by time has no result yet, because the disk is reading for it: see PendingLookups.
  bool is_cold = false;
};

// Timestamps that name an offset in ListOffsets.
inline constexpr wire::TimestampMs kLatestTimestamp = -1;
inline constexpr wire::TimestampMs kEarliestTimestamp = -2;
inline constexpr wire::TimestampMs kMaxTimestamp = -3;                    // KIP-734
inline constexpr wire::TimestampMs kEarliestLocalTimestamp = -4;          // KIP-405
inline constexpr wire::TimestampMs kLatestTieredTimestamp = -5;           // KIP-1005
inline constexpr wire::TimestampMs kEarliestPendingUploadTimestamp = -6;  // KIP-1023

}  // namespace cluster::replica
