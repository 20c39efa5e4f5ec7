#include "cmd/broker/server/connections/host_overrides.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cmd/broker/server/runtime/shard.h"
#include "tests/unit/cmd/broker/server/runtime/run_until.h"

namespace server {
namespace {

using ::testing::Pair;
using ::testing::UnorderedElementsAre;

TEST(HostOverrides, AddressesMayHaveAnySpelling) {
  Shard shard;
  ConnectionLimits limits;
  limits.connections_max_of_address = {{"0:0:0:0:0:0:0:1", 1}, {"::ffff:10.0.0.1", 2}};
  const HostOverrides overrides(shard, limits);
  EXPECT_THAT(limits.connections_max_of_address,
              UnorderedElementsAre(Pair("::1", 1U), Pair("10.0.0.1", 2U)));
}

TEST(HostOverrides, ANameStaysResolvedWhenOtherLimitsChange) {
  Shard shard;
  ConnectionLimits limits;
  // In capitals, it is looked up in the hosts file.
  limits.connections_max_of_address = {{"LOCALHOST", 3}};
  HostOverrides overrides(shard, limits);
  ASSERT_TRUE(run_until(shard, [&] { return !limits.connections_max_of_address.empty(); }));
  limits.connections_max_of_address = {{"LOCALHOST", 4}};
  overrides.update();
  EXPECT_THAT(limits.connections_max_of_address, testing::Contains(Pair("127.0.0.1", 4U)));
}

}  // namespace
}  // namespace server
