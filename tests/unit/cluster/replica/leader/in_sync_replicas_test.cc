#include "cluster/replica/leader/in_sync_replicas.h"

#include "tests/unit/cluster/replica/partition_fixture.h"

namespace cluster::replica {
namespace {

TEST_F(PartitionTest, AReplicaThatAMoveAddsDoesNotMakeItUnderReplicated) {
  auto moving = image({kSelf, kOther, 9}, kSelf, 0);
  moving.adding_replicas = {9};
  moving.isr = {kSelf, kOther};
  ASSERT_TRUE(partition_->lead(moving).ok());
  EXPECT_FALSE(leader().in_sync().is_under_replicated());
  moving.isr = {kSelf};
  ++moving.partition_epoch;
  ASSERT_TRUE(partition_->lead(moving).ok());
  EXPECT_TRUE(leader().in_sync().is_under_replicated());
}

}  // namespace
}  // namespace cluster::replica
