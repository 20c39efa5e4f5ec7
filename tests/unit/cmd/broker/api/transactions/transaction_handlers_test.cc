// What the handlers of transactions add to the coordinator: partitions looked up, answers shaped
// for each version.

#include <memory>
#include <string>
#include <vector>

#include "cluster/metadata/delta.h"
#include "cmd/broker/api/request_context.h"
#include "cmd/broker/api/transactions/handlers.h"
#include "tests/unit/cluster/metadata/test_records.h"
#include "tests/unit/cluster/transactions/transaction_fixture.h"
#include "tests/unit/cmd/broker/api/handler_calls.h"

namespace api {
namespace {

using cluster::metadata::MetadataDelta;
using cluster::metadata::MetadataImage;
using cluster::transactions::ProducerIdAndEpoch;
using wire::ErrorCode;

class TransactionHandlersTest : public cluster::transactions::TransactionFixture,
                                protected HandlerCalls {
 protected:
  TransactionHandlersTest() {
    MetadataDelta delta(std::make_shared<MetadataImage>());
    add_topic(delta, "topic", {1, 1});
    services_.image = std::move(delta).build({});
    services_.coordinators.transactions = coordinator_.get();
  }

  static wire::AddPartitionsToTxnRequest classic_add(const ProducerIdAndEpoch& producer,
                                                     std::vector<int32_t> partitions) {
    wire::AddPartitionsToTxnRequest request;
    request.v3_and_below_transactional_id = "tx";
    request.v3_and_below_producer_id = producer.id;
    request.v3_and_below_producer_epoch = producer.epoch;
    request.v3_and_below_topics.push_back({"topic", std::move(partitions), {}});
    return request;
  }
};

TEST_F(TransactionHandlersTest, ACoordinatorThatMayBeReplacedEndsNoProducer) {
  const ProducerIdAndEpoch known = producer();
  wire::EndTxnRequest request;
  request.transactional_id = "tx";
  request.producer_id = known.id;
  request.producer_epoch = known.epoch;
  request.committed = true;
  EXPECT_EQ(call(handle_end_txn, request, 3).error_code, ErrorCode::kInvalidTxnState);
  services_.coordinators.may_be_replaced = [] { return true; };
  EXPECT_EQ(call(handle_end_txn, request, 3).error_code, ErrorCode::kNotCoordinator);
  ++request.producer_epoch;
  EXPECT_EQ(call(handle_end_txn, request, 3).error_code, ErrorCode::kNotCoordinator);

  wire::AddPartitionsToTxnRequest verify;
  auto& transaction = verify.transactions.emplace_back();
  transaction.transactional_id = "tx";
  transaction.producer_id = known.id;
  transaction.producer_epoch = known.epoch;
  transaction.verify_only = true;
  transaction.topics.push_back({"topic", {0}, {}});
  const auto verified = call(handle_add_partitions_to_txn, verify, 5).results_by_transaction;
  EXPECT_EQ(verified.at(0).topic_results.at(0).results_by_partition.at(0).partition_error_code,
            ErrorCode::kNotCoordinator);
}

TEST_F(TransactionHandlersTest, OldClientsHearOfFencingAsOfAnInvalidEpoch) {
  const ProducerIdAndEpoch first = producer();
  const ProducerIdAndEpoch old{first.id, static_cast<wire::ProducerEpoch>(first.epoch + 1)};
  for (int16_t version = 0; version <= 3; ++version) {
    const ErrorCode expected =
        version < 2 ? ErrorCode::kInvalidProducerEpoch : ErrorCode::kProducerFenced;
    const auto added = call(handle_add_partitions_to_txn, classic_add(old, {0}), version);
    ASSERT_EQ(added.results_by_topic_v3_and_below.size(), 1U);
    EXPECT_EQ(added.results_by_topic_v3_and_below[0].results_by_partition[0].partition_error_code,
              expected);
    EXPECT_TRUE(added.results_by_transaction.empty());
    wire::EndTxnRequest end;
    end.transactional_id = "tx";
    end.producer_id = old.id;
    end.producer_epoch = old.epoch;
    EXPECT_EQ(call(handle_end_txn, end, version).error_code, expected);
  }
  wire::InitProducerIdRequest init;
  init.transactional_id = "tx";
  init.transaction_timeout_ms = 1'000;
  init.producer_id = first.id;
  init.producer_epoch = 9;
  EXPECT_EQ(call(handle_init_producer_id, init, 3).error_code, ErrorCode::kInvalidProducerEpoch);
  EXPECT_EQ(call(handle_init_producer_id, init, 4).error_code, ErrorCode::kProducerFenced);
}

TEST_F(TransactionHandlersTest, OneUnknownPartitionRefusesTheWholeTransaction) {
  const ProducerIdAndEpoch first = producer();
  const auto added = call(handle_add_partitions_to_txn, classic_add(first, {0, 7}), 3);
  const auto& results = added.results_by_topic_v3_and_below.at(0).results_by_partition;
  EXPECT_EQ(results.at(0).partition_error_code, ErrorCode::kOperationNotAttempted);
  EXPECT_EQ(results.at(1).partition_error_code, ErrorCode::kUnknownTopicOrPartition);
  EXPECT_EQ(state(), "Empty");
}

TEST_F(TransactionHandlersTest, APartitionOfAnotherTopicWithThatNameIsNotAdded) {
  const ProducerIdAndEpoch one = producer("one");
  wire::AddPartitionsToTxnRequest request;
  request.transactions.push_back({"one", one.id, one.epoch, false, {{"topic", {0}, {77, 77}}}});
  const auto added = call(handle_add_partitions_to_txn, request, 5);
  const auto& topic = added.results_by_transaction.at(0).topic_results.at(0);
  EXPECT_EQ(topic.results_by_partition.at(0).partition_error_code,
            ErrorCode::kUnknownTopicOrPartition);
  EXPECT_EQ(state("one"), "Empty");
}

TEST_F(TransactionHandlersTest, ABatchIsAnsweredWhenTheLastTransactionIs) {
  const ProducerIdAndEpoch one = producer("one");
  const ProducerIdAndEpoch two = producer("two");
  wire::AddPartitionsToTxnRequest request;
  for (const auto& [id, producer] : {std::pair("one", one), std::pair("two", two)}) {
    auto& transaction = request.transactions.emplace_back();
    transaction.transactional_id = id;
    transaction.producer_id = producer.id;
    transaction.producer_epoch = producer.epoch;
    transaction.topics.push_back({"topic", {0}, {}});
  }
  request.transactions.push_back({"none", 1, 0, true, {{"topic", {0}, {}}}});
  const auto added = call(handle_add_partitions_to_txn, request, 5);
  ASSERT_EQ(added.results_by_transaction.size(), 3U);
  EXPECT_EQ(state("one"), "Ongoing");
  EXPECT_EQ(state("two"), "Ongoing");
  EXPECT_EQ(
      added.results_by_transaction[2].topic_results[0].results_by_partition[0].partition_error_code,
      ErrorCode::kInvalidProducerIdMapping);
  EXPECT_TRUE(call(handle_add_partitions_to_txn, wire::AddPartitionsToTxnRequest(), 5)
                  .results_by_transaction.empty());
}

}  // namespace
}  // namespace api
