#include "storage/producer/forgotten_producers.h"

#include <algorithm>
#include <iterator>

namespace storage {
namespace {

bool share_a_block(wire::ProducerId one, wire::ProducerId other) {
  return one / ForgottenIds::kBlockSize == other / ForgottenIds::kBlockSize;
}

}  // namespace

bool ForgottenIds::contains(wire::ProducerId id) const {
  const auto above = std::ranges::lower_bound(highest_, id);
  if (above == highest_.end()) return false;
  return share_a_block(*above, id) || (above == highest_.begin() && highest_.size() == kBlocksMax);
}

void ForgottenIds::add(wire::ProducerId id) {
  if (contains(id)) return;
  const auto above = std::ranges::lower_bound(highest_, id);
  if (above != highest_.begin() && share_a_block(*std::prev(above), id)) {
    *std::prev(above) = id;
  } else if (highest_.size() == kBlocksMax) {
    *std::shift_left(highest_.begin(), above, 1) = id;
  } else {
    highest_.insert(above, id);
  }
}

void ForgottenProducers::add(wire::ProducerId id, const ProducerState& state) {
  if (state.has_batches()) ids.add(id);
  for (const ProducedBatch& batch : state.batches())
    latest_ms = std::max(latest_ms, batch.timestamp);
}

void ForgottenProducers::expire_until(wire::TimestampMs time_ms) {
  expired_ms = time_ms;
  if (empty()) ids = {};
}

}  // namespace storage
