// Lets a broker do the work of Confluent's schema registry.
#pragma once

#include <set>
#include <string>

#include "cmd/cli/compose/conversion.h"
#include "cmd/cli/compose/zookeeper_plan.h"

namespace cli::compose {

// Gives the names and the ports of each such service to a broker, and returns the services, which the caller
// removes.  One with settings that a broker would not keep stays, with a warning.
std::set<std::string> replace_schema_registries(const Services& services, Converted& converted);

}  // namespace cli::compose
