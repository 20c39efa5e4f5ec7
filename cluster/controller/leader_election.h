// One ElectLeaders request.  It may name all partitions of the cluster, so it is decided in parts, each on
// the state of its time.
#pragma once

#include <cstddef>
#include <vector>

#include "cluster/controller/decision.h"
#include "cluster/controller/state.h"
#include "wire/api/elect_leaders.h"

namespace cluster::controller {

class LeaderElection {
 public:
  LeaderElection(const ControllerState& state, wire::ElectLeadersRequest request);

  // Goes on until it has elected `count` leaders.
  std::vector<metadata::MetadataRecord> decide(const ControllerState& state, size_t count);
  bool is_decided() const { return next_topic_ == topics_.size(); }
  wire::ElectLeadersResponse take_response() { return std::move(response_); }
  // For a controller that has resigned.
  wire::ElectLeadersResponse refusal() const;

 private:
  const wire::ElectLeadersRequest request_;
  std::vector<wire::ElectLeadersRequest::TopicPartitions> topics_;
  size_t next_topic_ = 0;
  size_t next_partition_ = 0;
  wire::ElectLeadersResponse response_;
};

}  // namespace cluster::controller
