// The five state APIs of the share coordinator (keys 83 to 87) as operations on share partitions.
#pragma once

#include <vector>

#include "cluster/share_state/persister.h"
#include "cluster/share_state/state_batches.h"

namespace cluster::share_state {

// Each request and response has some fields of a ShareState for each partition.
template <typename From, typename To>
void copy_fields(const From& from, To& to) {
  if constexpr (requires { to.state_epoch = from.state_epoch; }) to.state_epoch = from.state_epoch;
  if constexpr (requires { to.leader_epoch = from.leader_epoch; })
    to.leader_epoch = from.leader_epoch;
  if constexpr (requires { to.start_offset = from.start_offset; })
    to.start_offset = from.start_offset;
  if constexpr (requires { to.delivery_complete_count = from.delivery_complete_count; })
    to.delivery_complete_count = from.delivery_complete_count;
  if constexpr (requires { from.state_batches; }) copy_batches(from.state_batches, to.batches);
  if constexpr (requires { to.state_batches; }) copy_batches(from.batches, to.state_batches);
}

// Appends a partition to the topics of a request or response.
template <typename Topic>
auto& add_partition(std::vector<Topic>& topics, const ShareKey& key) {
  if (topics.empty() || topics.back().topic_id != key.topic_id)
    topics.emplace_back().topic_id = key.topic_id;
  auto& partition = topics.back().partitions.emplace_back();
  partition.partition = key.partition;
  return partition;
}

}  // namespace cluster::share_state
