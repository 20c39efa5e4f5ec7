// What `odradek run` prints of its brokers when the command has failed.
#pragma once

#include <string>

#include "cmd/cli/run/command_environment.h"

namespace cli {

// The lines of GET /api/v1/summary under a heading, or one line that says why there are none.  Empty if
// the brokers have nothing to tell, or no HTTP port.  Blocks for at most 3 s.
std::string failure_summary(const RunFacts& brokers);

}  // namespace cli
