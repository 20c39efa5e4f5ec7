// What handlers ask about odradek.as.version.  cmd/broker/testing/intercept/other_release.h has the rules that
// need no handler.
#pragma once

#include <string_view>

#include "cluster/config/releases.h"
#include "cmd/broker/api/request_context.h"
#include "wire/base/types.h"

namespace api {

// The release that the client of this request sees.  Null without emulation, and for nodes, the console
// and Odradek's own commands.
const cluster::config::Release* emulated_release(const RequestContext& context);

// For rules that no client escapes by its client id, such as those of ACLs.
bool emulates_release_before(const Services& services, std::string_view release);

// The broker that acts as the controller of a cluster with ZooKeeper.  As there, it is the one that has
// been up for the longest time.  All brokers with the same metadata choose the same one.
wire::NodeId zookeeper_controller(const Services& services);

}  // namespace api
