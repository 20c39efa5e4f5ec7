#include "cmd/broker/server/runtime/shard_plan.h"

#include <gtest/gtest.h>

namespace server {
namespace {

TEST(ShardPlan, TwoProcessorsHaveOneShardAndManyHaveSeven) {
  EXPECT_EQ(default_shards(1), 1U);
  EXPECT_EQ(default_shards(2), 1U);
  EXPECT_EQ(default_shards(4), 4U);
  EXPECT_EQ(default_shards(96), 7U);
}

TEST(ShardPlan, ClientsGetTheSecondShardAndPeersTheThird) {
  EXPECT_EQ(plan_shards(1), ShardPlan());
  EXPECT_EQ(plan_shards(2), (ShardPlan{.for_clients = 1, .for_peers = 0}));
  EXPECT_EQ(plan_shards(3), (ShardPlan{.for_clients = 1, .for_peers = 1}));
  EXPECT_EQ(plan_shards(7), (ShardPlan{.for_clients = 4, .for_peers = 2}));
}

}  // namespace
}  // namespace server
