// Members of a share group (KIP-932).  A record whose acceptance has succeeded is not delivered again,
// and in the end a member has accepted or rejected each record.
#pragma once

#include "sim/cluster/group_member.h"

namespace sim {

// Adds the members to `clients`.
void add_share_group(SimWorld& world, Clients& clients);

}  // namespace sim
