// How kafka-server-start makes a broker with zookeeper.connect a member of that ZooKeeper's cluster.
#pragma once

#include "cluster/config/sources/config_sources.h"
#include "wire/base/result.h"

namespace cli::shims {

// Returns the properties to set over `given`: none for a broker without ZooKeeper, or one that is alone.
// An error if the broker would be a second cluster of one ZooKeeper, or its data are of another cluster.
wire::Result<cluster::config::Properties> join_zookeeper(
    const cluster::config::ConfigSources& given);

}  // namespace cli::shims
