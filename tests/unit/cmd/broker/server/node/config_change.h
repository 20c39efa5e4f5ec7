// Dynamic configs that a test sets together, and how it sees that they are in force.
#pragma once

#include <functional>

#include "cluster/config/sources/properties.h"
#include "cluster/replica/replica_set.h"
#include "cmd/broker/server/node/node.h"

namespace server {

using Probe = std::function<bool(const Node&)>;

struct Change {
  cluster::config::Properties configs;
  Probe is_in_force;
  cluster::config::Properties in_file = {};
};

inline cluster::replica::Partition& tweets_of(const Node& node) {
  return *node.services().records.replicas->find("tweets", 0);
}

template <typename Holds>
Probe of_partition(Holds holds) {
  return [holds](const Node& node) { return holds(tweets_of(node).options()); };
}

template <typename T, typename Value>
Probe log_has(T storage::LogOptions::*option, Value value) {
  return [=](const Node& node) {
    return tweets_of(node).log()->options().*option == static_cast<T>(value);
  };
}

inline Probe compresses(wire::CompressionType type, int level) {
  return of_partition([=](const cluster::replica::PartitionOptions& options) {
    return options.target_compression && options.target_compression->type == type &&
           options.target_compression->level == level;
  });
}

}  // namespace server
