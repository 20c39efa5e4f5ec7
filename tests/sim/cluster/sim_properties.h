// The broker properties of a simulated node: short timeouts and small files, so that much happens in a few
// simulated seconds.
#pragma once

#include "cluster/config/sources/properties.h"

namespace sim {

class SimNode;
struct SimWorld;

// The node's own properties, over the defaults of the world's settings.
cluster::config::Properties properties_of(const SimWorld& world, const SimNode& node);

}  // namespace sim
