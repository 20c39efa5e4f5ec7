// How many shards a broker has, and what each is for (docs/internals/decisions/0008).
#pragma once

#include <algorithm>
#include <cstddef>

namespace server {

// Beside the first shard, which has the partitions, and the connections that no other has.
struct ShardPlan {
  size_t for_clients = 0;  // connections that this broker has accepted
  size_t for_peers = 0;    // those that it has opened to other brokers

  bool operator==(const ShardPlan&) const = default;
};

// With three replicas a broker receives a third of its bytes as a follower.
constexpr ShardPlan plan_shards(size_t shards) {
  const size_t for_peers = shards / 3;
  return {.for_clients = shards - 1 - for_peers, .for_peers = for_peers};
}

// On two processors a second shard takes its time from the disk threads and the clients.  Beyond 7 the
// first shard is the busiest.
constexpr size_t default_shards(size_t processors) {
  return processors <= 2 ? 1 : std::min<size_t>(processors, 7);
}

}  // namespace server
