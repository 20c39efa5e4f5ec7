// Calls check_invariants() of the state machines of a node after each of its steps.
//
// A step touches few of a node's partitions, so only those whose state or offsets have changed are checked.
// Now and then all are, in case a step has changed nothing but their inner parts.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "cluster/controller/controller.h"
#include "cmd/broker/api/services.h"
#include "wire/base/result.h"

namespace cluster::replica {
class Partition;
}

namespace server {

class Node;

class NodeInvariants {
 public:
  // REQUIRES: node outlives this.
  explicit NodeInvariants(const Node& node) : node_(node) {}

  // REQUIRES: the node has started, and is between two steps.
  wire::Status check();

 private:
  wire::Status check_replicas(const api::Services::Records& records, bool checks_all);

  const Node& node_;
  uint64_t steps_ = 0;
  std::vector<uint64_t> partition_digests_;  // in the order in which the ReplicaSet walks them
  cluster::controller::Controller::Checked controller_;
};

}  // namespace server
