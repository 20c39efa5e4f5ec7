// What a partition knows of one producer: its epoch, its last batches and its open transaction.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>

#include "wire/base/types.h"
#include "wire/records/record_batch.h"

namespace storage {

// One batch that a producer wrote.
struct ProducedBatch {
  int32_t last_sequence = wire::kNoSequence;
  int32_t offset_delta = 0;  // last offset - first offset
  wire::Offset last_offset = wire::kNoOffset;
  wire::TimestampMs timestamp = wire::kNoTimestamp;

  wire::Offset first_offset() const { return last_offset - offset_delta; }
  int32_t first_sequence() const;
  bool operator==(const ProducedBatch&) const = default;
};

class ProducerState {
 public:
  // A client may have 5 requests in flight, so a retry may name any of the last 5 batches.
  static constexpr size_t kBatchesKept = 5;

  wire::ProducerEpoch epoch = wire::kNoProducerEpoch;
  wire::Epoch coordinator_epoch = -1;
  wire::TimestampMs last_timestamp = wire::kNoTimestamp;
  wire::Offset open_transaction_offset = wire::kNoOffset;

  bool has_batches() const { return count_ != 0; }
  size_t batch_count() const { return count_; }
  std::span<const ProducedBatch> batches() const { return {batches_.data(), count_}; }
  // REQUIRES: has_batches().
  const ProducedBatch& last_batch() const { return batches_[count_ - 1]; }
  int32_t last_sequence() const {
    return has_batches() ? last_batch().last_sequence : wire::kNoSequence;
  }
  // Forgets the batches of an older epoch.
  void set_epoch(wire::ProducerEpoch new_epoch);
  void add_batch(const ProducedBatch& batch);
  // The batch with exactly these sequences, if it is one of the last five of this epoch.
  const ProducedBatch* find_duplicate(wire::ProducerEpoch batch_epoch, int32_t first_sequence,
                                      int32_t last_sequence) const;

  bool operator==(const ProducerState& other) const;

 private:
  std::array<ProducedBatch, kBatchesKept> batches_;  // oldest first
  uint8_t count_ = 0;
};

}  // namespace storage
