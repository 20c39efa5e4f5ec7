#include "sim/cluster/world.h"

#include "sim/cluster/sim_node.h"

namespace sim {

SimWorld::SimWorld(const SimSettings& drawn) : settings(drawn), streams(drawn.seed) {}

SimWorld::~SimWorld() = default;

}  // namespace sim
