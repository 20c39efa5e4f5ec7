// Another broker, with rows of its own, copies the log of the transactions and is elected.

#include "tests/unit/cluster/transactions/transaction_fixture.h"

namespace cluster::transactions {
namespace {

class TransactionStandbyTest : public TransactionFixture {};

TEST_F(TransactionStandbyTest, TheNextLeaderFinishesWhatWasPreparedWithoutReading) {
  storage::MemoryStore rows;
  auto follower = std::make_unique<TransactionCoordinator>(
      options_, TransactionPorts{clock_, timers_, partitions_, partitions_, rows, producer_ids_,
                                 brokers_, cluster_});
  ASSERT_EQ(end(ongoing(), true)->error_code, ErrorCode::kNone);
  for (const wire::PartitionIndex partition : {0, 1}) follower->on_replicated(partition);
  timers_.advance(1'000);
  coordinator_ = std::move(follower);
  brokers_.sent.clear();
  partitions_.reads = 0;
  for (const wire::PartitionIndex partition : {0, 1}) coordinator_->on_elected(partition, 2);
  EXPECT_EQ(partitions_.reads, 0);
  EXPECT_EQ(state(), "PrepareCommit");
  timers_.run_due();
  ASSERT_EQ(brokers_.sent.size(), 1U);
  EXPECT_TRUE(brokers_.sent.front().request.markers.at(0).transaction_result);
  brokers_.answer();
  EXPECT_EQ(state(), "CompleteCommit");
  coordinator_.reset();
}

}  // namespace
}  // namespace cluster::transactions
