// How a write changes the state of a share partition.
#pragma once

#include <vector>

#include "cluster/share_state/persister.h"

namespace cluster::share_state {

// The same state of each offset from `start_offset` on, as the fewest batches, in order.
std::vector<StateBatch> combine_batches(std::vector<StateBatch> batches, wire::Offset start_offset);

// Adds a write to `state`, but for its epochs.  The start offset never moves back, so a write that
// arrives late or twice does no harm.
void add_write(ShareState& state, const ShareState& write);

// Each message and record has a struct of its own for a batch.
template <typename To, typename From>
void copy_batches(const std::vector<From>& from, std::vector<To>& to) {
  to.reserve(from.size());
  for (const From& batch : from) {
    to.push_back(
        {batch.first_offset, batch.last_offset, batch.delivery_state, batch.delivery_count});
  }
}

}  // namespace cluster::share_state
