#include "cluster/replica/follower/epoch_search.h"

namespace cluster::replica {

bool EpochSearch::advance(const storage::EpochEndOffset& diverging) {
  // All epochs before the leader's earliest one end at the same offset.
  const bool is_earlier = found_.empty() || diverging.end_offset < found_.back().start_offset;
  if (!is_earlier || diverging.epoch >= epoch_) return false;
  found_.push_back({.epoch = epoch_, .start_offset = diverging.end_offset});
  epoch_ = diverging.epoch;
  return epoch_ > 0 && diverging.end_offset > from_;
}

storage::LeaderEpochs EpochSearch::result() const {
  storage::LeaderEpochs epochs;
  for (auto entry = found_.rbegin(); entry != found_.rend(); ++entry)
    epochs.assign(entry->epoch, entry->start_offset);
  return epochs;
}

}  // namespace cluster::replica
