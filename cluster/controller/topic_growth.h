// Adds replicas to the internal topics as brokers join (odradek.internal.topics.grow).
//
// Each broker is considered once while this controller is active, so a later move by an operator stays.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "cluster/controller/state.h"

namespace cluster::controller {

class TopicGrowth {
 public:
  // For the topics of ControllerOptions::growing_topics: moves onto active brokers, and their
  // min.insync.replicas once they have all replicas.  Partitions that are being moved wait.
  std::vector<metadata::MetadataRecord> next_records(const ControllerState& state);

 private:
  struct Progress {
    std::set<wire::NodeId> brokers;  // that have been considered
    bool has_min_isr = false;
  };

  std::map<wire::Uuid, Progress> topics_;
};

}  // namespace cluster::controller
