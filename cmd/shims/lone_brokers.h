// Brokers of this machine that name a ZooKeeper, but are their own controllers: nothing stood in for it at
// their first start, or `odradek serve` runs them.
#pragma once

#include <string>
#include <vector>

#include <sys/types.h>

#include "cluster/config/sources/properties.h"
#include "cmd/shims/zookeeper/connect_string.h"

namespace cli::shims {

struct LoneBroker {
  pid_t pid = 0;
  std::string cluster_id;  // empty until it has formatted its log directory
  std::string address;     // of a listener for clients; one without logins if there is any
};

// Those that run from this program and name this cluster, in a file, an option or a variable.
std::vector<LoneBroker> lone_brokers_of(const zookeeper::ConnectString& where);

}  // namespace cli::shims
