// The producers of a partition, in the order of their ids.
//
// An application that makes a new producer for each record leaves a million ids a day.  So a producer
// that has written one batch takes only 48 bytes.  The table is a B-tree: it grows without the pause
// and the double memory of a rehash, and a snapshot needs no sorting.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>

#include "absl/container/btree_map.h"
#include "absl/functional/function_ref.h"
#include "storage/producer/producer_state.h"

namespace storage {

class ProducerTable {
 public:
  std::optional<ProducerState> find(wire::ProducerId id) const;
  void put(wire::ProducerId id, const ProducerState& state);
  void erase_if(absl::FunctionRef<bool(const ProducerState&)> predicate);
  void clear() { entries_.clear(); }

  size_t size() const { return entries_.size(); }
  bool empty() const { return entries_.empty(); }
  using Visit = absl::FunctionRef<void(wire::ProducerId, const ProducerState&)>;
  void for_each(Visit visit) const;

 private:
  class Entry {
   public:
    ProducerState state() const;
    void set(const ProducerState& state);

   private:
    ProducedBatch only_batch_;
    wire::ProducerEpoch epoch_ = wire::kNoProducerEpoch;
    std::unique_ptr<ProducerState> whole_;  // It is null if those two say all.
  };
  static_assert(sizeof(Entry) <= 40);

  absl::btree_map<wire::ProducerId, Entry> entries_;
};

}  // namespace storage
