#include "storage/producer/producer_state.h"

#include <algorithm>

namespace storage {

int32_t ProducedBatch::first_sequence() const {
  // Wraps below 0 to the largest int32, as sequences do.
  const int64_t first = int64_t{last_sequence} - offset_delta;
  return static_cast<int32_t>(first < 0 ? first + int64_t{INT32_MAX} + 1 : first);
}

void ProducerState::set_epoch(wire::ProducerEpoch new_epoch) {
  if (epoch == new_epoch) return;
  epoch = new_epoch;
  count_ = 0;
}

void ProducerState::add_batch(const ProducedBatch& batch) {
  if (count_ == kBatchesKept) {
    std::move(batches_.begin() + 1, batches_.end(), batches_.begin());
    --count_;
  }
  batches_[count_++] = batch;
}

const ProducedBatch* ProducerState::find_duplicate(wire::ProducerEpoch batch_epoch,
                                                   int32_t first_sequence,
                                                   int32_t last_sequence) const {
  if (batch_epoch != epoch) return nullptr;
  for (size_t i = 0; i < count_; ++i) {
    if (batches_[i].last_sequence == last_sequence &&
        batches_[i].first_sequence() == first_sequence) {
      return &batches_[i];
    }
  }
  return nullptr;
}

bool ProducerState::operator==(const ProducerState& other) const {
  return epoch == other.epoch && coordinator_epoch == other.coordinator_epoch &&
         last_timestamp == other.last_timestamp &&
         open_transaction_offset == other.open_transaction_offset &&
         std::equal(batches_.begin(), batches_.begin() + count_, other.batches_.begin(),
                    other.batches_.begin() + other.count_);
}

}  // namespace storage
