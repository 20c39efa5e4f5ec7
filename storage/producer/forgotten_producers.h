// What a partition still knows of the producers that it has forgotten before they expired.
//
// A retry has the producer id and the timestamp of its original.  So upper bounds of both are enough to
// tell which batches might be in the log already, however many producers were forgotten.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "storage/producer/producer_state.h"
#include "wire/base/types.h"

namespace storage {

// This set contains all ids that were added to it, but none that a broker hands out later.
//
// Each broker counts up in a block of its own, so the set keeps the highest id of each block.  To bound
// its size, the lowest of kBlocksMax blocks also stands for all ids below it.  Brokers leave their block
// before it falls that far behind (cmd/broker/api/transactions/producer_ids.h).
class ForgottenIds {
 public:
  static constexpr wire::ProducerId kBlockSize = 1'000;
  static constexpr size_t kBlocksMax = 256;

  bool contains(wire::ProducerId id) const;
  void add(wire::ProducerId id);
  // They are in rising order.  Adding them to an empty set gives this set.
  std::span<const wire::ProducerId> highest_of_blocks() const { return highest_; }

 private:
  std::vector<wire::ProducerId> highest_;
};

struct ForgottenProducers {
  ForgottenIds ids = {};
  wire::TimestampMs latest_ms = INT64_MIN;
  // Producers of this time and before would have expired by now anyway.
  wire::TimestampMs expired_ms = INT64_MIN;
  // This is the end of the last batch that has the broker's time instead of its client's
  // (LogAppendTime).  Its retry could have any timestamp, so no batch up to here may be forgotten.
  wire::Offset stamped_offset = wire::kNoOffset;

  bool empty() const { return latest_ms <= expired_ms; }
  bool may_have_written(wire::ProducerId id, wire::TimestampMs timestamp) const {
    return expired_ms < timestamp && timestamp <= latest_ms && ids.contains(id);
  }
  bool can_take(const ProducerState& state) const {
    return !state.has_batches() || state.batches().front().last_offset > stamped_offset;
  }
  // REQUIRES: can_take(state).
  void add(wire::ProducerId id, const ProducerState& state);
  void expire_until(wire::TimestampMs time_ms);
};

}  // namespace storage
