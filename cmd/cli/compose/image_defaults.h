// What a replaced image does without being told, written into its service.
#pragma once

#include <string>

#include "cmd/cli/compose/conversion.h"
#include "cmd/cli/compose/zookeeper_plan.h"

namespace cli::compose {

// REQUIRES: the service's environment is filled in.
void keep_image_defaults(const std::string& name, Service& service, Converted& converted);

}  // namespace cli::compose
