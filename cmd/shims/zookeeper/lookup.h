// Finds out what runs at the addresses of a connect string.
#pragma once

#include <cstdint>
#include <string>

#include "cmd/shims/zookeeper/connect_string.h"
#include "cmd/shims/zookeeper/protocol.h"

namespace cli::shims::zookeeper {

struct Finding {
  enum class Kind : uint8_t {
    kNothing,
    kRealZookeeper,
    kStandIn,
    kController,  // the image in ZooKeeper's place: one cluster, whatever the chroot
    kBroker,
  };

  Kind kind = Kind::kNothing;
  // Of the controllers or the broker.  Both are empty if there is no cluster.
  std::string addresses = {};
  std::string cluster_id = {};
  Message response = {};  // of a stand-in
};

// Tries each server once.  A stand-in gets `request`, whose path defaults to the chroot.
// NOT_CONTROLLER: one of ours is there, and is not ready yet.  INVALID_REQUEST: a stand-in has refused.
wire::Result<Finding> look_up(const ConnectString& where, Message request);
// The same, again and again while nothing is there or ready.
wire::Result<Finding> wait_for(const ConnectString& where, const Message& request,
                               int64_t limit_ms);

}  // namespace cli::shims::zookeeper
