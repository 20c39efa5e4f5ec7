// The broker properties that say how a broker joins and leaves its cluster.
#pragma once

#include "cluster/broker_lifecycle.h"
#include "cluster/config/broker_config.h"

namespace cluster::config {

// The caller adds what only the running node knows: ids, listeners and directories.
BrokerLifecycleOptions lifecycle_options(const BrokerConfig& config);

}  // namespace cluster::config
