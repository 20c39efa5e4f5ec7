// What `--strict` of `odradek dev` and `odradek up` refuses before a node starts.  A broker only logs
// these mistakes, because it cannot know which plug-ins read a property, or how many brokers will come.
#pragma once

#include "cluster/config/sources/properties.h"
#include "wire/base/result.h"

namespace cli {

// INVALID_CONFIG if a cluster of so many brokers cannot create a topic of odradek.create.topics as listed.
wire::Status check_first_topics(const cluster::config::Properties& node, int brokers);
// The same, and if a property is unknown, or asks for more replicas than there are brokers.
wire::Status check_strictly(const cluster::config::Properties& node, int brokers);

}  // namespace cli
