// No sequence of requests aborts the transaction coordinator or breaks its invariants, which the fixture checks.

#include <gtest/gtest.h>

#include "tests/unit/cluster/invariants/choices.h"
#include "tests/unit/cluster/transactions/transaction_fixture.h"
#include "wire/records/record_batch_builder.h"

namespace cluster::transactions {
namespace {

class ArbitraryProducers : public TransactionFixture, public ::testing::WithParamInterface<int> {
 protected:
  ArbitraryProducers() {
    options_.transactional_id_expiration_ms = 100'000;
    options_.remove_expired_interval_ms = 50'000;
    restart(++leader_epoch_);
  }

  // The next coordinator finds the id near the end of its epochs.
  void use_up_epochs() {
    TransactionMetadata stored;
    stored.producer_id = producer_ids_.next_id++;
    stored.producer_epoch = kLastClientEpoch - 2;
    stored.timeout_ms = 10'000;
    stored.last_update_ms = clock_.wall_ms();
    const coordinator::Record record = transaction_record("tx", stored, cluster_.version);
    wire::RecordBatchBuilder builder;
    builder.append(clock_.wall_ms(), record.key.view(), record.value->view());
    coordinator_->resign_all();
    ASSERT_TRUE(
        partitions_.append(coordinator_->partition_for("tx"), leader_epoch_, builder.build()).ok());
    restart(++leader_epoch_);
  }

  // DescribeTransactions tells any client the current epoch, also one that only a fence uses.
  ProducerIdAndEpoch any_producer() {
    const auto current = describe();
    const int step = choose_.of({0, 0, 0, 0, 0, -1, 1});
    return {current.producer_id - (choose_.one_in(10) ? 1 : 0),
            static_cast<wire::ProducerEpoch>(current.producer_epoch + step)};
  }

  void send_any() {
    const ProducerIdAndEpoch sender = any_producer();
    const int16_t version = choose_.of({kClassic, kBumping});
    const int kind = choose_.below(5);
    if (kind == 0) {
      init("tx", choose_.one_in(2) ? std::optional(sender) : std::nullopt, 10'000);
    } else if (kind < 3) {
      add_async(sender, {choose_.below(2)}, version);
    } else {
      end(sender, /*commit=*/kind == 3, version);
    }
  }

  void disturb() {
    const int kind = choose_.below(24);
    if (kind < 9 && !brokers_.sent.empty()) return kind < 8 ? brokers_.answer() : brokers_.lose();
    if (kind < 13) return timers_.advance(choose_.of({0, 100, 11'000, 60'000}));
    partitions_.refuse_appends.reset();
    partitions_.commit_at_once = kind != 13;
    if (kind == 14) partitions_.refuse_appends = wire::Error{ErrorCode::kNotEnoughReplicas, ""};
    if (kind == 15) cluster_.version = static_cast<int16_t>(choose_.below(3));
    if (kind == 16) producer_ids_.held = true;
    if (kind <= 16) return;
    producer_ids_.release();
    partitions_.commit_all();
    if (kind == 17) restart(++leader_epoch_);
    if (kind == 18) use_up_epochs();
  }

  Choices choose_{GetParam()};
  wire::Epoch leader_epoch_ = 1;
};

TEST_P(ArbitraryProducers, KeepTheInvariants) {
  for (int left = 1'000; left > 0 && !HasFailure(); --left) {
    choose_.one_in(2) ? disturb() : send_any();
    check_invariants();
  }
  producer_ids_.release();
}

INSTANTIATE_TEST_SUITE_P(Seeds, ArbitraryProducers, ::testing::Range(0, 8));

}  // namespace
}  // namespace cluster::transactions
