// Dynamic configs that a test sets together, and how it sees that they are in force.
#pragma once

#include <functional>

#include "cluster/config/sources/properties.h"
#include "cmd/server/node/node.h"

namespace server {

using Probe = std::function<bool(const Node&)>;

struct Change {
  cluster::config::Properties configs;
  Probe is_in_force;
  cluster::config::Properties in_file = {};
};

}  // namespace server
