// Brokers that are configured for ZooKeeper know each other only by its address.  A container with this
// image in ZooKeeper's place becomes their controller, on ZooKeeper's port, and they look for it there.
#pragma once

#include <string>
#include <vector>

#include "cmd/cli/container/container.h"
#include "cmd/cli/container/plan.h"

namespace cli::container {

// The node id of a single controller.  Those of brokers are below, and those of an ensemble above.
inline constexpr int kControllerId = 100'000;

enum class Role : uint8_t { kBroker, kZookeeper, kByName };
Role role_by_variables(const Container& container);
// "zookeeper", "zoo1", "shop_zk_1".
bool is_zookeeper_name(std::string_view name);

// A ZooKeeper that votes.  The port is the one for other ZooKeepers.
struct Member {
  int number = 0;
  std::string host;
  std::string port;

  bool operator==(const Member&) const = default;
};
// From ZOOKEEPER_SERVERS or ZOO_SERVERS, in the form of any of ZooKeeper's images.
std::vector<Member> parse_ensemble(std::string_view servers);

// The plan of a container in ZooKeeper's place.  REQUIRES: findings.address is set.
wire::Status plan_controller(const Container& container, const Findings& findings, Plan& plan);

// Turns the configuration of a broker with zookeeper.connect into that of a broker with a controller, if
// there is one.  `directory` is its first log directory.
wire::Status plan_join(const Container& container, const Findings& findings,
                       const std::string& directory, Plan& plan);

}  // namespace cli::container
