// Asks the controller for new leaders, as the restart of a broker would cause them.
//
// The next in-sync replica becomes the leader of each partition.  Without one, the leader begins a new
// epoch.  A coordinator unloads and loads its partition in either case.  Only a controller inside
// `odradek run` does this.  These run on the handlers' shard, and log a failure.
#pragma once

#include <string_view>

#include "wire/base/types.h"

namespace api {
struct Services;
}

namespace api::events {

void rotate_leader(Services& services, std::string_view topic, wire::PartitionIndex partition);
// Rotates the leaders of all partitions that this broker leads.
void rotate_own_leaders(Services& services);

}  // namespace api::events
