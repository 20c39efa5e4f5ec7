// max.connections.per.ip.overrides by address: its entries may be host names, and addresses in any
// spelling.  Belongs to the broker's shard.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "cmd/broker/server/connections/connection_limits.h"

namespace server {

class NameLookup;
class Shard;

class HostOverrides {
 public:
  // Calls update().  REQUIRES: both outlive this.
  HostOverrides(Shard& shard, ConnectionLimits& limits);
  ~HostOverrides();

  // Call it when `limits` has the entries of the configuration again.  It rewrites them to the form in
  // which connections know their peer.  A name counts once it is resolved, for all its addresses.
  void update();

 private:
  void write_limits();

  Shard& shard_;
  ConnectionLimits& limits_;
  decltype(ConnectionLimits::connections_max_of_address) configured_;
  std::map<std::string, std::vector<std::string>> addresses_of_name_;
  std::unique_ptr<NameLookup> lookup_;
};

}  // namespace server
