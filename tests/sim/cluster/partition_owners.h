// Members of a consumer group (KIP-848) and of a streams group (KIP-1071).  No partition or active
// task has two owners, and in the end each has one.
#pragma once

#include "sim/cluster/group_member.h"

namespace sim {

// Adds the members of one group to `clients`.
void add_consumer_group(SimWorld& world, Clients& clients);
void add_streams_group(SimWorld& world, Clients& clients);

}  // namespace sim
