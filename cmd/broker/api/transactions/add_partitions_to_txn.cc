// AddPartitionsToTxn (key 24), v0-v5.  v2: PRODUCER_FENCED.  v3: flexible.  v4: from brokers, for
// several transactions.  v5: TRANSACTION_ABORTABLE.
#include <algorithm>
#include <iterator>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "cluster/metadata/image.h"
#include "cluster/transactions/transaction_coordinator.h"
#include "cmd/broker/api/hints/refusal_log.h"
#include "cmd/broker/api/internal_topics.h"
#include "cmd/broker/api/transactions/coordinator_errors.h"
#include "cmd/broker/api/transactions/forgotten_topics.h"
#include "cmd/broker/api/transactions/handlers.h"

namespace api {
namespace {

using cluster::transactions::TransactionCoordinator;
using wire::ErrorCode;

// Versions below name one transaction at the top of the request.
constexpr int16_t kAddBatchVersion = 4;

// A marker names only the topic.  If this broker knows another topic of that name than the partition's
// leader does, the marker would go astray, and the transaction would stay open for ever.
bool has_partition(const cluster::metadata::MetadataImage& image,
                   const wire::AddPartitionsToTxnRequest::AddPartitionsToTxnTopic& topic,
                   wire::PartitionIndex partition) {
  const auto found = image.topic(topic.name);
  return found != nullptr && found->partition(partition) != nullptr &&
         (topic.odradek_topic_id.is_zero() || topic.odradek_topic_id == found->id);
}

// The refusal of the whole transaction if one of its partitions is unknown or internal; nothing if
// it is not refused.
std::optional<TransactionCoordinator::AddResult> refuse_partitions(
    const cluster::metadata::MetadataImage& image, int16_t version,
    const TransactionCoordinator::AddTransaction& transaction) {
  TransactionCoordinator::AddResult refused;
  refused.transactional_id = transaction.transactional_id;
  bool refuses = false;
  for (const auto& topic : transaction.topics) {
    auto found = std::find_if(refused.topic_results.begin(), refused.topic_results.end(),
                              [&](const auto& each) { return each.name == topic.name; });
    if (found == refused.topic_results.end()) {
      refused.topic_results.emplace_back().name = topic.name;
      found = std::prev(refused.topic_results.end());
    }
    auto& results = found->results_by_partition;
    for (const int32_t partition : topic.partitions) {
      const bool is_repeated = std::any_of(results.begin(), results.end(), [&](const auto& each) {
        return each.partition_index == partition;
      });
      if (is_repeated) continue;
      ErrorCode error = ErrorCode::kOperationNotAttempted;
      if (version < kAddBatchVersion && is_internal_topic(topic.name)) {
        error = ErrorCode::kTopicAuthorizationFailed;
      } else if (!has_partition(image, topic, partition)) {
        error = ErrorCode::kUnknownTopicOrPartition;
      }
      refuses = refuses || error != ErrorCode::kOperationNotAttempted;
      results.push_back({partition, error});
    }
  }
  if (!refuses) return std::nullopt;
  std::erase_if(refused.topic_results,
                [](const auto& topic) { return topic.results_by_partition.empty(); });
  return refused;
}

void replace_add_error(TransactionCoordinator::AddResult& result, ErrorCode from, ErrorCode to) {
  for (auto& topic : result.topic_results) {
    for (auto& partition : topic.results_by_partition) {
      if (partition.partition_error_code == from) partition.partition_error_code = to;
    }
  }
}

// The producer repeats its request, and sends no records, until these partitions exist.
[[gnu::cold]] void handle_unknown_partitions(
    RequestContext& context, TransactionCoordinator::AddResult refused,
    wire::Callback<void(TransactionCoordinator::AddResult)> done) {
  const auto& log = context.services.records.refusal_log;
  std::vector<std::string> names;
  std::vector<storage::TopicPartition> missing;
  for (const auto& topic : refused.topic_results) {
    names.push_back(topic.name);
    for (const auto& partition : topic.results_by_partition) {
      const ErrorCode error = partition.partition_error_code;
      if (error != ErrorCode::kUnknownTopicOrPartition) continue;
      missing.push_back({topic.name, partition.partition_index});
      if (log != nullptr) log->note_refused(topic.name, partition.partition_index, error);
    }
  }
  const std::string id = refused.transactional_id;
  const bool is_creating = create_forgotten_topics(context, std::move(names));
  if (!is_creating && (missing.empty() || !is_forgotten_producer(context.services, id)))
    return done(std::move(refused));
  auto respond = [refused = std::move(refused), done = std::move(done)](ErrorCode error) mutable {
    if (error == ErrorCode::kUnknownTopicOrPartition) {
      // At OPERATION_NOT_ATTEMPTED librdkafka gives up the transaction, though a retry would succeed.
      replace_add_error(refused, ErrorCode::kOperationNotAttempted,
                        ErrorCode::kConcurrentTransactions);
    } else {
      replace_add_error(refused, ErrorCode::kUnknownTopicOrPartition, error);
    }
    done(std::move(refused));
  };
  if (is_creating) return respond(ErrorCode::kUnknownTopicOrPartition);
  await_forgotten_partitions(context.services, id, std::move(missing), std::move(respond));
}

// Gathers the results of the transactions of one request; responds with the last one.
class AddResults {
 public:
  AddResults(const Services& services, size_t expected, int16_t version,
             wire::Reply<wire::AddPartitionsToTxnResponse> reply)
      : services_(services), missing_(expected), version_(version), reply_(std::move(reply)) {}

  void add(TransactionCoordinator::AddResult result) {
    for (auto& topic : result.topic_results) {
      for (auto& partition : topic.results_by_partition) {
        partition.partition_error_code =
            known_to_client(services_, partition.partition_error_code, version_, kFencedVersion);
      }
    }
    if (version_ < kAddBatchVersion) {
      response_.results_by_topic_v3_and_below = std::move(result.topic_results);
    } else {
      response_.results_by_transaction.push_back(std::move(result));
    }
    if (--missing_ == 0) reply_(std::move(response_));
  }

 private:
  const Services& services_;
  size_t missing_;
  int16_t version_;
  wire::AddPartitionsToTxnResponse response_;
  wire::Reply<wire::AddPartitionsToTxnResponse> reply_;
};

// The transactions of a request: one in versions below 4.
std::vector<TransactionCoordinator::AddTransaction> transactions_of(
    wire::AddPartitionsToTxnRequest request, int16_t version) {
  if (version >= kAddBatchVersion) return std::move(request.transactions);
  TransactionCoordinator::AddTransaction one;
  one.transactional_id = std::move(request.v3_and_below_transactional_id);
  one.producer_id = request.v3_and_below_producer_id;
  one.producer_epoch = request.v3_and_below_producer_epoch;
  one.topics = std::move(request.v3_and_below_topics);
  std::vector<TransactionCoordinator::AddTransaction> transactions;
  transactions.push_back(std::move(one));
  return transactions;
}

}  // namespace

void handle_add_partitions_to_txn(RequestContext& context, wire::AddPartitionsToTxnRequest request,
                                  wire::Reply<wire::AddPartitionsToTxnResponse> reply) {
  const int16_t version = context.api_version;
  auto transactions = transactions_of(std::move(request), version);
  // Apache's response to a verification has partitions: a topic without any is not in it.
  for (auto& transaction : transactions) {
    if (!transaction.verify_only) continue;
    std::erase_if(transaction.topics, [](const auto& topic) { return topic.partitions.empty(); });
  }
  // Apache never responds to an empty batch.
  if (transactions.empty()) return reply({});
  const auto image = context.services.image;
  const auto results = std::make_shared<AddResults>(context.services, transactions.size(), version,
                                                    std::move(reply));
  for (auto& transaction : transactions) {
    auto add = [results](TransactionCoordinator::AddResult result) {
      results->add(std::move(result));
    };
    auto refused = refuse_partitions(*image, version, transaction);
    if (!refused) {
      context.services.coordinators.transactions->add_partitions(std::move(transaction), version,
                                                                 std::move(add));
    } else if (version < kAddBatchVersion) {
      handle_unknown_partitions(context, *std::move(refused), std::move(add));
    } else {
      add(*std::move(refused));
    }
  }
}

}  // namespace api
