// TxnOffsetCommit (key 28), v0-v6.  v2: leader epoch.  v3: generation, member and instance
// (KIP-447). v4: TRANSACTION_ABORTABLE.  v5: adds the group's partition to the transaction
// (KIP-890).  v6: topic ids, GROUP_ID_NOT_FOUND and STALE_MEMBER_EPOCH.
#include "wire/api/txn_offset_commit.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "cluster/coordinator/partition_runtime.h"
#include "cluster/groups/group_coordinator.h"
#include "cluster/metadata/image.h"
#include "cluster/replica/produce/transaction_verifier.h"
#include "cluster/replica/replica_set.h"
#include "cmd/broker/api/groups/unknown_partitions.h"
#include "cmd/broker/api/transactions/forgotten_topics.h"
#include "cmd/broker/api/transactions/handlers.h"

namespace api {
namespace {

using wire::ErrorCode;
using wire::TxnOffsetCommitRequest;
using wire::TxnOffsetCommitResponse;

TxnOffsetCommitResponse refuse_all(const TxnOffsetCommitRequest& request, ErrorCode error) {
  TxnOffsetCommitResponse response;
  for (const auto& topic : request.topics) {
    auto& refused = response.topics.emplace_back();
    refused.name = topic.name;
    refused.topic_id = topic.topic_id;
    for (const auto& partition : topic.partitions) {
      refused.partitions.push_back({partition.partition_index, error});
    }
  }
  return response;
}

// Producers from 0.11 to 2.2 break on COORDINATOR_LOAD_IN_PROGRESS here (KAFKA-7296).
void hide_loading(TxnOffsetCommitResponse& response) {
  for (auto& topic : response.topics) {
    for (auto& partition : topic.partitions) {
      if (partition.error_code == ErrorCode::kCoordinatorLoadInProgress) {
        partition.error_code = ErrorCode::kCoordinatorNotAvailable;
      }
    }
  }
}

cluster::replica::TransactionSupport transaction_support_of_commit(int16_t version) {
  using cluster::replica::TransactionSupport;
  return version >= 5   ? TransactionSupport::kAddsPartitions
         : version == 4 ? TransactionSupport::kAbortableError
                        : TransactionSupport::kOldErrors;
}

// The partition of __consumer_offsets is verified like any other that the transaction writes to.
void verify_and_commit(Services& services, TxnOffsetCommitRequest request, int16_t version,
                       wire::Reply<TxnOffsetCommitResponse> reply) {
  auto partition = services.records.replicas->find(
      cluster::groups::kOffsetsTopic,
      services.coordinators.groups->partition_for(request.group_id));
  if (!partition) return reply(refuse_all(request, ErrorCode::kNotCoordinator));
  cluster::replica::TransactionalProducer producer{
      .transactional_id = request.transactional_id,
      .id = request.producer_id,
      .epoch = request.producer_epoch,
      .support = transaction_support_of_commit(version)};
  services.records.transaction_verifier->verify(
      std::move(producer), {{std::move(partition), wire::kNoSequence}},
      [&services, request = std::move(request), version,
       reply = std::move(reply)](std::vector<cluster::replica::Verified> verified) mutable {
        const auto& [error, guard] = verified.front();
        if (error != ErrorCode::kNone) {
          return reply(refuse_all(request, cluster::coordinator::response_error(error)));
        }
        services.coordinators.groups->commit_offsets_in_transaction(std::move(request), version,
                                                                    guard, std::move(reply));
      });
}

// Commits nothing: the producer either repeats the whole request or fails.
[[gnu::cold]] void refuse_forgotten_offsets(
    const Services& services, const TxnOffsetCommitRequest& request,
    std::vector<TxnOffsetCommitResponse::TxnOffsetCommitResponseTopic> unknown,
    wire::Reply<TxnOffsetCommitResponse> reply) {
  std::vector<storage::TopicPartition> missing;
  for (const auto& topic : unknown) {
    for (const auto& partition : topic.partitions)
      missing.push_back({topic.name, partition.partition_index});
  }
  auto response = refuse_all(request, ErrorCode::kUnknownTopicOrPartition);
  add_unknown_partitions(response.topics, std::move(unknown));
  await_forgotten_partitions(
      services, request.transactional_id, std::move(missing),
      [response = std::move(response), reply = std::move(reply)](ErrorCode error) mutable {
        for (auto& topic : response.topics) {
          for (auto& partition : topic.partitions) partition.error_code = error;
        }
        reply(std::move(response));
      });
}

}  // namespace

void handle_txn_offset_commit(RequestContext& context, TxnOffsetCommitRequest request,
                              wire::Reply<TxnOffsetCommitResponse> reply) {
  constexpr int16_t kLoadingKnownVersion = 2;
  constexpr int16_t kTopicIdVersion = 6;
  auto refused = resolve_topics<TxnOffsetCommitResponse::TxnOffsetCommitResponseTopic>(
      request.topics, *context.services.image, context.api_version >= kTopicIdVersion);
  if (!refused.empty()) {
    std::vector<std::string> names;
    names.reserve(refused.size());
    for (const auto& topic : refused) names.push_back(topic.name);
    // A topic id never comes back, so the client must hear at once that it is unknown.
    const bool has_names = std::ranges::count(names, std::string()) == 0;
    if (!create_forgotten_topics(context, std::move(names)) && has_names &&
        is_forgotten_producer(context.services, request.transactional_id)) {
      return refuse_forgotten_offsets(context.services, request, std::move(refused),
                                      std::move(reply));
    }
  }
  if (request.topics.empty()) {
    TxnOffsetCommitResponse response;
    add_unknown_partitions(response.topics, std::move(refused));
    return reply(std::move(response));
  }
  wire::Reply<TxnOffsetCommitResponse> merged(
      [refused = std::move(refused), version = context.api_version,
       reply = std::move(reply)](std::optional<TxnOffsetCommitResponse> response) mutable {
        if (!response) return;
        if (version < kLoadingKnownVersion) hide_loading(*response);
        add_unknown_partitions(response->topics, std::move(refused));
        reply(std::move(*response));
      });
  if (request.group_id.empty()) {
    return merged(refuse_all(request, ErrorCode::kInvalidGroupId));
  }
  verify_and_commit(context.services, std::move(request), context.api_version, std::move(merged));
}

}  // namespace api
