#include "tests/unit/cluster/transactions/transaction_fixture.h"

namespace cluster::transactions {
namespace {

class ProducerAdoptionTest : public TransactionFixture {
 protected:
  static constexpr ProducerIdAndEpoch kForgotten{77, 4};

  ProducerAdoptionTest() {
    options_.adopts_producers = true;
    restart();
  }
};

TEST_F(ProducerAdoptionTest, AForgottenProducerBeginsATransaction) {
  EXPECT_EQ(add(kForgotten), ErrorCode::kNone);
  EXPECT_EQ(add({78, 0}), ErrorCode::kInvalidProducerIdMapping);
  EXPECT_EQ(end(kForgotten, true)->producer_epoch, kForgotten.epoch + 1);
}

TEST_F(ProducerAdoptionTest, AForgottenProducerEndsItsTransaction) {
  EXPECT_EQ(end(kForgotten, true, kClassic)->error_code, ErrorCode::kNone);
  timers_.run_due();
  EXPECT_EQ(describe().transaction_state, "CompleteCommit");
}

TEST_F(ProducerAdoptionTest, PartitionsCountAsAddedOnlyInTheFirstTransaction) {
  EXPECT_EQ(verify(kForgotten, 0), ErrorCode::kNone);
  EXPECT_EQ(verify(kForgotten, 1), ErrorCode::kNone);
  EXPECT_EQ(end(kForgotten, true, kClassic)->error_code, ErrorCode::kNone);
  while (!brokers_.sent.empty()) brokers_.answer();
  EXPECT_EQ(verify(kForgotten, 0), ErrorCode::kTransactionAbortable);
}

TEST_F(ProducerAdoptionTest, AProducerThatHasTimedOutCannotCommitTheRest) {
  const ProducerIdAndEpoch late = producer();
  ASSERT_EQ(add(late), ErrorCode::kNone);
  timers_.advance(80'000);
  brokers_.answer();
  timers_.advance(options_.transactional_id_expiration_ms + options_.remove_expired_interval_ms);
  ASSERT_EQ(describe().error_code, ErrorCode::kTransactionalIdNotFound);
  EXPECT_EQ(end(late, true)->error_code, ErrorCode::kInvalidProducerIdMapping);
}

TEST_F(ProducerAdoptionTest, OnlyTheLastProducerOfAnExpiredIdComesBack) {
  const ProducerIdAndEpoch zombie = producer();
  const auto last = init("tx", {}, 5'000);
  timers_.advance(options_.transactional_id_expiration_ms + options_.remove_expired_interval_ms);
  ASSERT_EQ(describe().error_code, ErrorCode::kTransactionalIdNotFound);
  EXPECT_EQ(add(zombie), ErrorCode::kInvalidProducerIdMapping);
  EXPECT_EQ(add({last->producer_id, last->producer_epoch}), ErrorCode::kNone);
  EXPECT_EQ(describe().transaction_timeout_ms, 5'000);
}

}  // namespace
}  // namespace cluster::transactions
