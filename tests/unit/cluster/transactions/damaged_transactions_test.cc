// The transaction coordinator when its store fails, its replica leaves, or its log cannot be
// committed.

#include "cluster/transactions/transaction_listing.h"
#include "tests/unit/cluster/coordinator/damaged_store.h"
#include "tests/unit/cluster/transactions/transaction_fixture.h"

namespace cluster::transactions {
namespace {

using coordinator::DamageMatrix;

class DamagedTransactionsTest : public TransactionFixture {
 protected:
  ~DamagedTransactionsTest() override { coordinator_.reset(); }

  void start_on(storage::KeyValueStore& store) {
    coordinator_.reset();
    brokers_.sent.clear();
    coordinator_ = std::make_unique<TransactionCoordinator>(
        options_, TransactionPorts{clock_, timers_, partitions_, partitions_, store, producer_ids_,
                                   brokers_, cluster_});
    ++epoch_;
    for (const wire::PartitionIndex partition : {0, 1}) coordinator_->on_elected(partition, epoch_);
    timers_.run_due();
  }
  // The next read of the rows fails, on a coordinator that has no object of a finished transaction.
  void fail_next_read() {
    start_on(flaky_);
    flaky_.fail_after = 0;
  }
  wire::ListTransactionsResponse list_response() {
    const auto listing = coordinator_->begin_listing({});
    while (!listing->is_done()) coordinator_->continue_listing(*listing, 100);
    return listing->response;
  }

  coordinator::FlakyStore flaky_{store_};
  wire::Epoch epoch_ = 1;
};

class DamagedTransactionFilesTest : public DamagedTransactionsTest,
                                    public ::testing::WithParamInterface<DamageMatrix::Moment> {};

TEST_P(DamagedTransactionFilesTest, NoDamageToAnyFileChangesAProducersEpoch) {
  std::map<std::string, ProducerIdAndEpoch> expected;
  const auto change = [&](int round) {
    for (const int number : {round, round / 2, 1'000}) {
      const std::string id = "tx-" + std::to_string(number);
      expected[id] = run(producer(id), true, kBumping, id);
    }
  };
  const auto check = [&] {
    bool is_served = true;
    for (const auto& [id, current] : expected) {
      const auto described = describe(id);
      if (described.error_code == ErrorCode::kCoordinatorLoadInProgress) {
        is_served = false;
        continue;
      }
      EXPECT_EQ(described.transaction_state, "CompleteCommit") << id;
      EXPECT_EQ(described.producer_id, current.id) << id;
      EXPECT_EQ(described.producer_epoch, current.epoch) << id;
    }
    const wire::ListTransactionsResponse listed = list_response();
    if (listed.error_code == ErrorCode::kCoordinatorLoadInProgress) return false;
    EXPECT_EQ(listed.transaction_states.size(), expected.size());
    return is_served;
  };
  DamageMatrix(clock_, timers_,
               {.start = [this](storage::KeyValueStore& store) { start_on(store); },
                .stop = [this] { coordinator_.reset(); },
                .change = change,
                .check = check})
      .run(GetParam());
}

INSTANTIATE_TEST_SUITE_P(Moments, DamagedTransactionFilesTest, coordinator::kDamageMoments);

TEST_F(DamagedTransactionsTest, AFailedReadIsNeverTakenForAnUnknownId) {
  constexpr ErrorCode kLoading = ErrorCode::kCoordinatorLoadInProgress;
  const ProducerIdAndEpoch current = run(producer(), true);
  fail_next_read();
  EXPECT_EQ(add(current), kLoading);
  fail_next_read();
  EXPECT_EQ(verify(current, 0), kLoading);
  fail_next_read();
  EXPECT_EQ(end(current, true)->error_code, kLoading);
  fail_next_read();
  EXPECT_EQ(describe().error_code, kLoading);
  fail_next_read();
  EXPECT_EQ(list_response().error_code, kLoading);
  fail_next_read();
  EXPECT_EQ(init()->error_code, kLoading);
  timers_.run_due();
  EXPECT_EQ(producer().id, current.id) << "a new id would not fence the old producer";
}

TEST_F(DamagedTransactionsTest, APreparedTransactionEndsWhateverFailsDuringTheLoad) {
  ASSERT_EQ(end(ongoing(), true)->error_code, ErrorCode::kNone);
  for (int operation = 0; operation == 0 || flaky_.has_failed(); ++operation) {
    flaky_.fail_after = operation;
    start_on(flaky_);
    timers_.advance(100);
    EXPECT_FALSE(brokers_.sent.empty()) << operation;
  }
}

TEST_F(DamagedTransactionsTest, RowsEndWithTheirReplica) {
  producer();
  coordinator_->on_removed(coordinator_->partition_for("tx"));
  EXPECT_TRUE(partitions_with_rows(store_, coordinator::CoordinatorKind::kTransaction).empty());
}

TEST_F(DamagedTransactionsTest, TransactionsAreReadableBelowMinInSyncReplicas) {
  const ProducerIdAndEpoch current = producer();
  partitions_.commit_at_once = false;
  add_async(current);
  log_of().is_under_min_isr = true;
  start_on(store_);
  EXPECT_EQ(state(), "Ongoing");
  EXPECT_EQ(list_response().transaction_states.size(), 1U);
  EXPECT_EQ(end(current, true)->error_code, ErrorCode::kCoordinatorNotAvailable);
  partitions_.commit_at_once = true;
  partitions_.commit_all();
  EXPECT_EQ(end(current, true)->error_code, ErrorCode::kNone);
}

}  // namespace
}  // namespace cluster::transactions
