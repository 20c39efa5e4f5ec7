// The invariants of a log's producers, their transactions and their snapshots.

#include "storage/log/log_producers.h"
#include "storage/producer/producer_states.h"
#include "wire/base/invariant.h"

namespace storage {
namespace {

wire::Status check_batches(const ProducerState& producer, wire::Offset log_end_offset) {
  wire::Offset previous = wire::kNoOffset;
  for (const ProducedBatch& batch : producer.batches()) {
    INVARIANT(previous < batch.first_offset() && batch.offset_delta >= 0,
              "its batch from {} to {} follows one that ends at {}", batch.first_offset(),
              batch.last_offset, previous);
    previous = batch.last_offset;
  }
  INVARIANT(previous < log_end_offset, "its last offset {} is not below the log end offset {}",
            previous, log_end_offset);
  return {};
}

wire::Status check_producer(wire::ProducerId id, const ProducerState& producer,
                            wire::Offset log_end_offset) {
  INVARIANTS_OF(check_batches(producer, log_end_offset), "producer {}", id);
  return {};
}

}  // namespace

// A transaction that open_ lacks would become visible, and one too many would stop the last stable offset.
wire::Status ProducerStates::check_invariants(wire::Offset log_end_offset) const {
  size_t open_count = 0;
  wire::Status batches;
  for_each([&](wire::ProducerId id, const ProducerState& producer) {
    if (batches.ok()) batches = check_producer(id, producer, log_end_offset);
    if (producer.open_transaction_offset != wire::kNoOffset) ++open_count;
  });
  if (!batches.ok()) return batches;
  INVARIANT(open_count == open_.size(), "{} producers have an open transaction, and {} are listed",
            open_count, open_.size());
  for (const auto& [first_offset, id] : open_) {
    const auto producer = find(id);
    INVARIANT(producer && producer->open_transaction_offset == first_offset,
              "producer {} does not know of its open transaction at offset {}", id, first_offset);
    INVARIANT(first_offset < log_end_offset,
              "the transaction of producer {} begins at {}, and the log ends at {}", id,
              first_offset, log_end_offset);
  }
  for (const auto& [first_offset, transaction] : unreplicated_) {
    INVARIANT(first_offset < transaction.last_offset && transaction.last_offset < log_end_offset,
              "the transaction of producer {} reaches from {} to {}, and the log ends at {}",
              transaction.producer_id, first_offset, transaction.last_offset, log_end_offset);
    INVARIANT(!open_.contains(first_offset), "the transaction at offset {} is completed, and open",
              first_offset);
  }
  return {};
}

wire::Status LogProducers::check_invariants() const {
  wire::Offset previous = wire::kNoOffset;
  for (const wire::Offset offset : snapshots_) {
    INVARIANT(previous < offset, "producer snapshot {} follows snapshot {}", offset, previous);
    previous = offset;
  }
  INVARIANT(previous <= segments_.end_offset,
            "producer snapshot {} is behind the log end offset {}", previous, segments_.end_offset);
  return states_.check_invariants(segments_.end_offset);
}

}  // namespace storage
