// The listener of a controller in ZooKeeper's place (cmd/cli/container/zookeeper.h).
//
// Tools with --zookeeper know no broker and have no login for one.  So this listener also serves what they
// read in ZooKeeper: brokers, topics, quotas and ACLs.
#pragma once

#include <cstdint>
#include <span>

#include "cmd/broker/api/api_table.h"

namespace api {

bool is_zookeeper_listener(const ConnectionInfo& connection);

// What it serves in addition to the APIs of every controller.
std::span<const ApiRow> zookeeper_apis();
// Null if the request is none of these.
const ApiRow* find_zookeeper_api(int16_t key, int16_t version);

}  // namespace api
