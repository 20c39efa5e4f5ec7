// Brokers that are configured for ZooKeeper know each other only by its address.  A container with this
// image in ZooKeeper's place becomes their controller, on ZooKeeper's port, and they look for it there.
// Outside of the image, zookeeper-server-start runs such controllers (cmd/shims/zookeeper/stand_in.h).
#pragma once

#include <string>
#include <vector>

#include "cmd/cli/container/container.h"
#include "cmd/cli/container/plan.h"

namespace cli::container {

// The node id of a single controller.  Those of brokers are below, and those of an ensemble above.
inline constexpr int kControllerId = 100'000;
// In the first log directory of a broker that has joined such a controller: "HOST:PORT CLUSTER_ID".
inline constexpr const char* kJoinedFile = "/controller-at-zookeeper";

struct SingleController {
  std::string cluster_id;
  std::string directory;
  std::string bound;       // [HOST]:PORT
  std::string advertised;  // HOST:PORT
};
cluster::config::Properties single_controller(const SingleController& controller);
// Whether the controller decides by this broker property, and so needs the brokers' value.
bool is_controller_setting(std::string_view property);
// Makes plan.config that of a broker of these controllers.
void join_controller(const std::string& controllers, const std::string& cluster_id, Plan& plan);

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
