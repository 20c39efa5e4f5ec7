// For tests: the records that make the metadata those of a new cluster again.
#pragma once

#include <vector>

#include "cluster/controller/state.h"

namespace cluster::controller {

// Removes all topics, dynamic configs, ACLs, quotas, delegation tokens and users, but for what a new
// cluster has.  Groups and transactions go with the internal topics.  Nodes, features and the blocks of
// producer ids stay, so that a producer from before never shares its id with a new one.
std::vector<metadata::MetadataRecord> reset_records(const ControllerState& state,
                                                    std::string_view kept_topic);

}  // namespace cluster::controller
