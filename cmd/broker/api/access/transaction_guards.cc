#include "cmd/broker/api/access/transaction_guards.h"

#include <map>
#include <string>

#include "cluster/metadata/image.h"
#include "cmd/broker/api/access/topic_names.h"
#include "cmd/broker/api/emulated_release.h"
#include "cmd/broker/api/internal_topics.h"
#include "cmd/broker/api/transactions/handlers.h"

namespace api {
namespace {

using wire::ErrorCode;

bool may_write(const Access& access, const std::string& transactional_id) {
  return access.may(Operation::kWrite, ResourceType::kTransactionalId, transactional_id);
}

template <typename Response>
Ruling<Response> refuse_with(ErrorCode error) {
  Response response;
  response.error_code = error;
  if constexpr (requires { response.producer_epoch; })
    response.producer_epoch = wire::kNoProducerEpoch;
  return refuse(std::move(response));
}

}  // namespace

Ruling<wire::InitProducerIdResponse> guard(const Access& access,
                                           wire::InitProducerIdRequest& request) {
  if (request.transactional_id) {
    if (may_write(access, *request.transactional_id)) return {};
    return refuse_with<wire::InitProducerIdResponse>(
        ErrorCode::kTransactionalIdAuthorizationFailed);
  }
  // Whoever may write to some topic may do so idempotently, from Kafka 2.8 on (KIP-679).
  const bool may = access.may(Operation::kIdempotentWrite, Audit::kSilent) ||
                   (!emulates_release_before(access.services(), "2.8") &&
                    access.may_with_some(Operation::kWrite, ResourceType::kTopic));
  if (may) return {};
  return refuse_with<wire::InitProducerIdResponse>(ErrorCode::kClusterAuthorizationFailed);
}

namespace {

// One partition that may not be added keeps all others out.
ErrorCode error_of(const Access& access, const std::string& topic, wire::PartitionIndex index,
                   bool may_write_topic) {
  if (!may_write_topic) return ErrorCode::kTopicAuthorizationFailed;
  const auto known = access.services().image->topic(topic);
  return known == nullptr || known->partition(index) == nullptr
             ? ErrorCode::kUnknownTopicOrPartition
             : ErrorCode::kOperationNotAttempted;
}

}  // namespace

Ruling<wire::AddPartitionsToTxnResponse> guard(const Access& access,
                                               wire::AddPartitionsToTxnRequest& request) {
  constexpr int16_t kFirstOfBrokers = 4;
  if (access.version() >= kFirstOfBrokers) {
    if (access.may(Operation::kClusterAction)) return {};
    return refuse_with<wire::AddPartitionsToTxnResponse>(ErrorCode::kClusterAuthorizationFailed);
  }
  wire::AddPartitionsToTxnResponse refusal;
  if (!may_write(access, request.v3_and_below_transactional_id)) {
    for (const auto& topic : request.v3_and_below_topics) {
      auto& refused = refusal.results_by_topic_v3_and_below.emplace_back();
      refused.name = topic.name;
      for (const wire::PartitionIndex index : topic.partitions) {
        refused.results_by_partition.push_back(
            {.partition_index = index,
             .partition_error_code = ErrorCode::kTransactionalIdAuthorizationFailed});
      }
    }
    return refuse(std::move(refusal));
  }
  bool may_all = true;
  // A partition that is named twice has one result.
  std::map<std::string, std::map<wire::PartitionIndex, ErrorCode>> errors;
  for (const auto& topic : request.v3_and_below_topics) {
    if (topic.partitions.empty()) continue;  // nobody asks for rights to nothing
    const bool may_topic = !is_internal_topic(topic.name) &&
                           access.may(Operation::kWrite, ResourceType::kTopic, topic.name);
    may_all = may_all && may_topic;
    for (const wire::PartitionIndex index : topic.partitions) {
      errors[topic.name][index] = error_of(access, topic.name, index, may_topic);
    }
  }
  if (may_all) return {};
  for (const auto& [topic, partitions] : errors) {
    auto& refused = refusal.results_by_topic_v3_and_below.emplace_back();
    refused.name = topic;
    for (const auto& [index, error] : partitions)
      refused.results_by_partition.push_back(
          {.partition_index = index, .partition_error_code = error});
  }
  return refuse(std::move(refusal));
}

Ruling<wire::AddOffsetsToTxnResponse> guard(const Access& access,
                                            wire::AddOffsetsToTxnRequest& request) {
  if (!may_write(access, request.transactional_id)) {
    return refuse_with<wire::AddOffsetsToTxnResponse>(
        ErrorCode::kTransactionalIdAuthorizationFailed);
  }
  if (access.may(Operation::kRead, ResourceType::kGroup, request.group_id)) return {};
  return refuse_with<wire::AddOffsetsToTxnResponse>(ErrorCode::kGroupAuthorizationFailed);
}

Ruling<wire::EndTxnResponse> guard(const Access& access, wire::EndTxnRequest& request) {
  if (may_write(access, request.transactional_id)) return {};
  return refuse_with<wire::EndTxnResponse>(ErrorCode::kTransactionalIdAuthorizationFailed);
}

Ruling<wire::TxnOffsetCommitResponse> guard(const Access& access,
                                            wire::TxnOffsetCommitRequest& request) {
  const auto add = [](wire::TxnOffsetCommitResponse& response, const auto& topics,
                      ErrorCode error) {
    for (const auto& topic : topics) {
      auto& refused = response.topics.emplace_back();
      refused.name = topic.name;
      refused.topic_id = topic.topic_id;
      for (const auto& partition : topic.partitions)
        refused.partitions.push_back(
            {.partition_index = partition.partition_index, .error_code = error});
    }
  };
  ErrorCode error = ErrorCode::kNone;
  if (!may_write(access, request.transactional_id)) {
    error = ErrorCode::kTransactionalIdAuthorizationFailed;
  } else if (!access.may(Operation::kRead, ResourceType::kGroup, request.group_id)) {
    error = ErrorCode::kGroupAuthorizationFailed;
  }
  if (error != ErrorCode::kNone) {
    wire::TxnOffsetCommitResponse refusal;
    add(refusal, request.topics, error);
    return refuse(std::move(refusal));
  }
  auto denied = take_out(request.topics, [&](const auto& topic) {
    constexpr int16_t kTopicIdVersion = 6;
    if (access.version() < kTopicIdVersion)
      return access.may(Operation::kRead, ResourceType::kTopic, topic.name);
    // The handler refuses an id that no topic has.
    const std::string name = topic_name(access, topic.topic_id);
    return name.empty() || access.may(Operation::kRead, ResourceType::kTopic, name);
  });
  if (denied.empty()) return {};
  return amend<wire::TxnOffsetCommitResponse>([add, denied = std::move(denied)](auto& response) {
    add(response, denied, ErrorCode::kTopicAuthorizationFailed);
  });
}

Ruling<wire::WriteTxnMarkersResponse> guard(const Access& access,
                                            wire::WriteTxnMarkersRequest& request) {
  if (access.may(Operation::kAlter, Audit::kSilent) || access.may(Operation::kClusterAction))
    return {};
  return refuse(refused_markers(request, ErrorCode::kClusterAuthorizationFailed));
}

Ruling<wire::DescribeTransactionsResponse> guard(const Access& access,
                                                 wire::DescribeTransactionsRequest& request) {
  auto denied = take_out(request.transactional_ids, [&](const std::string& id) {
    return access.may(Operation::kDescribe, ResourceType::kTransactionalId, id);
  });
  return amend<wire::DescribeTransactionsResponse>([access,
                                                    denied = std::move(denied)](auto& response) {
    for (auto& transaction : response.transaction_states) {
      std::erase_if(transaction.topics, [&](const auto& topic) {
        return !access.may(Operation::kDescribe, ResourceType::kTopic, topic.topic, Audit::kSilent);
      });
    }
    for (const std::string& id : denied) {
      auto& refused = response.transaction_states.emplace_back();
      refused.transactional_id = id;
      refused.error_code = ErrorCode::kTransactionalIdAuthorizationFailed;
    }
  });
}

Ruling<wire::ListTransactionsResponse> guard(const Access& access, wire::ListTransactionsRequest&) {
  return amend<wire::ListTransactionsResponse>([access](auto& response) {
    std::erase_if(response.transaction_states, [&](const auto& transaction) {
      return !access.may(Operation::kDescribe, ResourceType::kTransactionalId,
                         transaction.transactional_id, Audit::kSilent);
    });
  });
}

}  // namespace api
