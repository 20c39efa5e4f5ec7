// `rpk redpanda start`.  cmd/cli/redpanda/redpanda_start.h reads its flags, variables and files.
#pragma once

#include "cmd/shims/shims.h"

namespace cli::shims {

// Runs the broker.  `words` are those behind `start`.
int redpanda_start(const Words& words);

}  // namespace cli::shims
