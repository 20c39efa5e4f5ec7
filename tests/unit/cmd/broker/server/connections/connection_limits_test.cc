#include "cmd/broker/server/connections/connection_limits.h"

#include <gtest/gtest.h>

#include "tests/unit/cluster/options/single_node_config.h"

namespace server {
namespace {

using cluster::metadata::ConfigMap;

TEST(ConnectionLimits, ComeFromTheStrongestLayer) {
  const auto config = cluster::options::single_node_config(
      {{"listener.name.plaintext.max.connections", "4"}, {"max.connections.per.ip", "7"}});
  const ConfigMap nothing;
  EXPECT_EQ(connection_limits({config, nothing, nothing}).connections_per_address_max, 7U);
  const ConfigMap all = {{"max.connections", "9"}, {"max.connections.per.ip", "8"}};
  const ConfigMap mine = {{"max.connections", "5"},
                          {"max.connections.per.ip.overrides", "127.0.0.1:3,::1:4"}};
  const ConnectionLimits limits = connection_limits({config, mine, all});
  EXPECT_EQ(limits.connections_max, 5U);
  EXPECT_EQ(limits.of_listener.at("PLAINTEXT").connections_max, 4U);
  EXPECT_EQ(limits.of_listener.at("CONTROLLER").connections_max, 5U);
  EXPECT_EQ(limits.protected_listener, "");  // clients have no other one
  EXPECT_EQ(limits.connections_per_address_max, 8U);
  EXPECT_EQ(limits.connections_max_of_address.at("127.0.0.1"), 3U);
  EXPECT_EQ(limits.connections_max_of_address.at("::1"), 4U);
}

}  // namespace
}  // namespace server
