// Requests that meet a change of their transaction: they wait for it, whatever becomes of it.
#include "cluster/transactions/waiting_requests.h"

#include "tests/unit/cluster/transactions/transaction_fixture.h"

namespace cluster::transactions {
namespace {

class WaitingRequestsTest : public TransactionFixture {
 protected:
  static constexpr wire::DurationMs kWaitMs = 1'000;

  // A producer whose first transaction is being completed.
  ProducerIdAndEpoch completing(int16_t version = kBumping) {
    const ProducerIdAndEpoch first = ongoing(version);
    const auto ended = end(first, true, version);
    EXPECT_EQ(ended->error_code, ErrorCode::kNone);
    return version == kClassic ? first
                               : ProducerIdAndEpoch{ended->producer_id, ended->producer_epoch};
  }
};

TEST_F(WaitingRequestsTest, TheNextTransactionBeginsWhenTheOneBeforeIsComplete) {
  for (const int16_t version : {kClassic, kBumping}) {
    const ProducerIdAndEpoch next = completing(version);
    const auto added = add_async(next, {1}, version);
    EXPECT_FALSE(added->has_value());
    brokers_.answer();
    ASSERT_TRUE(added->has_value());
    EXPECT_EQ(error_of(*added), ErrorCode::kNone);
    EXPECT_EQ(state(), "Ongoing");
    EXPECT_EQ(end(next, false, version)->error_code, ErrorCode::kNone);
    brokers_.answer();
  }
}

// Both are in the log behind each other, so one sync is enough.
TEST_F(WaitingRequestsTest, ACompletionIsCommittedWithWhatFollowsIt) {
  const auto added = add_async(completing(), {1});
  partitions_.commit_at_once = false;
  brokers_.answer();
  EXPECT_FALSE(added->has_value());
  EXPECT_EQ(logged()->state, TransactionState::kOngoing);
  partitions_.commit_all();
  ASSERT_TRUE(added->has_value());
  EXPECT_EQ(error_of(*added), ErrorCode::kNone);
}

TEST_F(WaitingRequestsTest, ASecondProducerAsksAgainWhenTheFirstIsFenced) {
  const ProducerIdAndEpoch first = ongoing();
  EXPECT_EQ(init()->error_code, ErrorCode::kConcurrentTransactions);
  EXPECT_EQ(end(first, true)->error_code, ErrorCode::kConcurrentTransactions);
  EXPECT_EQ(state(), "PrepareAbort");
  brokers_.answer();
  const auto second = init();
  EXPECT_EQ(second->error_code, ErrorCode::kNone);
  EXPECT_EQ(second->producer_epoch, first.epoch + 2);
  EXPECT_EQ(end(first, true)->error_code, ErrorCode::kProducerFenced);
}

// As the Java client may send it: records that come behind it must still find their transaction.
TEST_F(WaitingRequestsTest, AnEndBeforeItsRecordsIsToBeSentAgain) {
  const ProducerIdAndEpoch next = completing();
  EXPECT_EQ(end(next, true)->error_code, ErrorCode::kConcurrentTransactions);
  brokers_.answer();
  EXPECT_EQ(end(next, true)->error_code, ErrorCode::kConcurrentTransactions);
  EXPECT_EQ(add(next), ErrorCode::kNone);
  const auto ended = end(next, true);
  EXPECT_EQ(ended->error_code, ErrorCode::kNone);
  brokers_.answer();
  timers_.advance(20);
  EXPECT_EQ(end({ended->producer_id, ended->producer_epoch}, true)->error_code,
            ErrorCode::kInvalidTxnState)
      << "nothing was added";
}

TEST_F(WaitingRequestsTest, AWaitEndsWithKafkasAnswer) {
  const auto added = add_async(completing(), {1});
  timers_.advance(kWaitMs - 1);
  EXPECT_FALSE(added->has_value());
  timers_.advance(1);
  ASSERT_TRUE(added->has_value());
  EXPECT_EQ(error_of(*added), ErrorCode::kConcurrentTransactions);
  brokers_.answer();
  EXPECT_EQ(state(), "CompleteCommit");
}

TEST_F(WaitingRequestsTest, AResignationEndsEveryWait) {
  const ProducerIdAndEpoch next = completing();
  const auto added = add_async(next, {1});
  coordinator_->on_resigned(coordinator_->partition_for("tx"));
  ASSERT_TRUE(added->has_value());
  EXPECT_EQ(error_of(*added), ErrorCode::kNotCoordinator);
  timers_.advance(kWaitMs);  // no timer is left behind
}

TEST_F(WaitingRequestsTest, ACompletionThatCannotBeWrittenIsWaitedForUntilItCan) {
  const auto added = add_async(completing(), {1});
  partitions_.refuse_appends = wire::Error{ErrorCode::kNotEnoughReplicas, "too few"};
  brokers_.answer();
  EXPECT_FALSE(added->has_value());
  partitions_.refuse_appends.reset();
  timers_.advance(200);
  ASSERT_TRUE(added->has_value());
  EXPECT_EQ(error_of(*added), ErrorCode::kNone);
}

}  // namespace
}  // namespace cluster::transactions
