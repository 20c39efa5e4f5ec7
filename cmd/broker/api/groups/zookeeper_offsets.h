// OffsetCommit and OffsetFetch v0, in an emulated release with ZooKeeper.
//
// Offsets in ZooKeeper are separate from those of later versions, so they are stored as the offsets of
// another group.  Only the coordinator of that group serves them.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "cmd/broker/api/services.h"
#include "wire/base/callback.h"

namespace api {

inline constexpr std::string_view kZookeeperGroupPrefix = "__zookeeper.";

// The group that stores them.  Nothing without ZooKeeper, or if the id would be too long for a record.
std::optional<std::string> zookeeper_group(const Services& services, const std::string& group_id);

// Clients of v0 send no FindCoordinator and do not retry.  So this creates the offsets topic, and waits
// some seconds for the group to load.  `serve` is dropped if the node stops.
void await_zookeeper_group(Services& services, std::string group, wire::Callback<void()> serve);

}  // namespace api
