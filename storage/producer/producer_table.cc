#include "storage/producer/producer_table.h"

namespace storage {
namespace {

ProducerState state_after_first(wire::ProducerEpoch epoch, const ProducedBatch& batch) {
  ProducerState state;
  state.epoch = epoch;
  state.last_timestamp = batch.timestamp;
  state.add_batch(batch);
  return state;
}

}  // namespace

ProducerState ProducerTable::Entry::state() const {
  return whole_ != nullptr ? *whole_ : state_after_first(epoch_, only_batch_);
}

void ProducerTable::Entry::set(const ProducerState& state) {
  if (state.batch_count() == 1 && state == state_after_first(state.epoch, state.last_batch())) {
    only_batch_ = state.last_batch();
    epoch_ = state.epoch;
    whole_.reset();
  } else if (whole_ == nullptr) {
    whole_ = std::make_unique<ProducerState>(state);
  } else {
    *whole_ = state;
  }
}

std::optional<ProducerState> ProducerTable::find(wire::ProducerId id) const {
  const auto found = entries_.find(id);
  if (found == entries_.end()) return std::nullopt;
  return found->second.state();
}

void ProducerTable::put(wire::ProducerId id, const ProducerState& state) {
  entries_[id].set(state);
}

void ProducerTable::erase_if(absl::FunctionRef<bool(const ProducerState&)> predicate) {
  absl::erase_if(entries_, [&](const auto& entry) { return predicate(entry.second.state()); });
}

void ProducerTable::for_each(Visit visit) const {
  for (const auto& [id, entry] : entries_) visit(id, entry.state());
}

}  // namespace storage
