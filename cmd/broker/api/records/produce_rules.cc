#include "cmd/broker/api/records/produce_rules.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "absl/container/inlined_vector.h"
#include "cluster/metadata/image.h"
#include "cluster/replica/replica_set.h"
#include "cmd/broker/api/access/access.h"
#include "cmd/broker/api/api_dispatch.h"
#include "cmd/broker/api/hints/refusal_log.h"
#include "cmd/broker/api/internal_topics.h"
#include "wire/records/produced_batch.h"
#include "wire/records/record_batch.h"

namespace api {

namespace {

using cluster::replica::TransactionSupport;
using wire::ErrorCode;

// The one client that may write to internal topics: Kafka's own tools, by this very client id.
constexpr std::string_view kAdminClientId = "__admin_client";

wire::ProduceResponse refuse_all(const wire::ProduceRequest& request, ErrorCode code,
                                 std::optional<std::string> message = std::nullopt) {
  wire::ProduceResponse response;
  for (const auto& topic : request.topic_data) {
    auto& refused = response.responses.emplace_back();
    refused.name = topic.name;
    refused.topic_id = topic.topic_id;
    for (const auto& partition : topic.partition_data) {
      const bool is_repeated =
          std::any_of(refused.partition_responses.begin(), refused.partition_responses.end(),
                      [&](const auto& each) { return each.index == partition.index; });
      if (is_repeated) continue;
      auto& entry = refused.partition_responses.emplace_back();
      entry.index = partition.index;
      entry.error_code = code;
      entry.error_message = message;
      entry.base_offset = wire::kNoOffset;
    }
  }
  return response;
}

template <typename Range, typename Key>
bool has_repeats(const Range& range, const Key& key_of) {
  if (range.size() < 2) return false;
  absl::InlinedVector<std::invoke_result_t<Key, const typename Range::value_type&>, 16> keys;
  for (const auto& each : range) keys.push_back(key_of(each));
  std::sort(keys.begin(), keys.end());
  return std::adjacent_find(keys.begin(), keys.end()) != keys.end();
}

using TopicData = wire::ProduceRequest::TopicProduceData;

std::pair<wire::Uuid, std::string_view> topic_key(const TopicData& topic) {
  return {topic.topic_id, topic.name};
}

}  // namespace

namespace {

// Of a message set, which has many entries.
bool has_broken_entry(std::span<const uint8_t> entries) {
  for (;;) {
    const auto extent = wire::read_entry_extent(entries);
    if (!extent.ok()) return true;
    if (!extent->has_value() || (*extent)->size > entries.size()) return false;
    entries = entries.subspan((*extent)->size);
  }
}

}  // namespace

TransactionalBatches scan_transactional_batches(const wire::ProduceRequest& request) {
  TransactionalBatches found;
  for (const auto& topic : request.topic_data) {
    for (const auto& partition : topic.partition_data) {
      if (!partition.records) continue;
      const auto batch = partition.records->span();
      if (!found.any && !wire::is_batch(batch) && has_broken_entry(batch)) found.corrupt = true;
      if (wire::is_batch(batch) && wire::is_transactional_batch(batch)) found.any = true;
    }
  }
  return found;
}

std::optional<wire::ProduceResponse> refuse_at_sight(const RequestContext& context,
                                                     const wire::ProduceRequest& request,
                                                     const TransactionalBatches& transactional) {
  if (transactional.corrupt) {
    constexpr const char* kReason = "The records do not begin with a batch.";
    if (const auto& log = context.services.records.refusal_log) {
      const TopicData& topic = request.topic_data.front();
      const auto known = context.services.image->topic(topic.topic_id);
      log->note_refused(known ? known->name : topic.name, topic.partition_data.front().index,
                        ErrorCode::kCorruptMessage, kReason);
    }
    return refuse_all(request, ErrorCode::kCorruptMessage, kReason);
  }
  if (transactional.any && (!request.transactional_id ||
                            !Access(context).may(Operation::kWrite, ResourceType::kTransactionalId,
                                                 *request.transactional_id))) {
    return refuse_all(request, ErrorCode::kTransactionalIdAuthorizationFailed);
  }
  return std::nullopt;
}

bool fails_unexpectedly(const wire::ProduceResponse& response) {
  for (const auto& topic : response.responses) {
    for (const auto& partition : topic.partition_responses) {
      if (partition.error_code == ErrorCode::kUnknownServerError) return true;
    }
  }
  return false;
}

ErrorCode check_target(const RequestContext& context, std::string_view topic,
                       const wire::ProduceRequest::PartitionProduceData& data, bool is_here) {
  if (topic.empty() && context.api_version >= 13) return ErrorCode::kUnknownTopicId;
  if (!is_here) {
    const auto found = context.services.image->topic(topic);
    if (!found || found->partition(data.index) == nullptr)
      return ErrorCode::kUnknownTopicOrPartition;
  }
  if (context.api_version < kFirstProduceVersionOfBatches) return ErrorCode::kNone;
  const wire::Bytes none;
  const auto batch =
      wire::check_produced_batch(data.records ? *data.records : none, context.api_version);
  return batch.ok() ? ErrorCode::kNone : batch.error().code;
}

ErrorCode refusal_of_append(const RequestContext& context, std::string_view topic, int16_t acks,
                            bool is_here) {
  if (acks < -1 || acks > 1) return ErrorCode::kInvalidRequiredAcks;
  if (is_internal_topic(topic) && context.client_id_or_empty() != kAdminClientId) {
    return ErrorCode::kInvalidTopicException;
  }
  return is_here ? ErrorCode::kNone : ErrorCode::kNotLeaderOrFollower;
}

// The append refuses a batch without a producer id, whatever its transaction.
bool is_verifiable(const wire::Bytes& records) {
  const auto batch = wire::RecordBatchView::parse(records);
  return batch.ok() && batch->is_transactional() && batch->has_producer_id();
}

bool have_several_producers(const std::vector<PendingAppend>& appends) {
  std::optional<std::pair<wire::ProducerId, wire::ProducerEpoch>> first;
  for (const PendingAppend& each : appends) {
    if (!is_verifiable(each.records)) continue;
    const auto batch = wire::RecordBatchView::parse(each.records);
    const std::pair producer(batch->producer_id(), batch->producer_epoch());
    if (!first) first = producer;
    if (*first != producer) return true;
  }
  return false;
}

TransactionSupport transaction_support_of_produce(int16_t version) {
  return version >= 12   ? TransactionSupport::kAddsPartitions
         : version == 11 ? TransactionSupport::kAbortableError
                         : TransactionSupport::kOldErrors;
}

void merge_topics(std::vector<TopicData>& topics) {
  // Apache's response has partitions: a topic without any is not in it.
  std::erase_if(topics, [](const auto& topic) { return topic.partition_data.empty(); });
  if (!has_repeats(topics, topic_key)) return;
  std::vector<TopicData> merged;
  std::map<std::pair<wire::Uuid, std::string>, size_t> places;
  for (TopicData& topic : topics) {
    const auto [place, is_new] = places.try_emplace({topic.topic_id, topic.name}, merged.size());
    if (is_new) {
      merged.push_back(std::move(topic));
      continue;
    }
    auto& partitions = merged[place->second].partition_data;
    std::move(topic.partition_data.begin(), topic.partition_data.end(),
              std::back_inserter(partitions));
  }
  topics = std::move(merged);
}

std::unique_ptr<RepeatedErrors> merge_partitions(const RequestContext& context,
                                                 std::string_view name, TopicData& topic) {
  auto& all = topic.partition_data;
  if (!has_repeats(all, [](const auto& data) { return data.index; })) return nullptr;
  auto errors = std::make_unique<RepeatedErrors>();
  std::vector<wire::ProduceRequest::PartitionProduceData> merged;
  std::map<wire::PartitionIndex, std::pair<size_t, ErrorCode>> kept;
  for (auto& data : all) {
    const bool is_here = context.services.records.replicas->find(name, data.index) != nullptr;
    const ErrorCode error = check_target(context, name, data, is_here);
    if (error != ErrorCode::kNone && (*errors)[data.index] != ErrorCode::kUnknownServerError)
      (*errors)[data.index] = error;
    const auto [place, is_new] = kept.try_emplace(data.index, std::pair(merged.size(), error));
    if (is_new) {
      merged.push_back(std::move(data));
    } else if (error == ErrorCode::kNone || place->second.second != ErrorCode::kNone) {
      place->second.second = error;
      merged[place->second.first] = std::move(data);
    }
  }
  all = std::move(merged);
  return errors;
}

ErrorCode error_of_repeated(const RepeatedErrors* errors, wire::PartitionIndex index) {
  if (errors == nullptr) return ErrorCode::kNone;
  const auto found = errors->find(index);
  return found == errors->end() ? ErrorCode::kNone : found->second;
}

bool closes_silent_connection(const wire::ProduceResponse& response) {
  for (const auto& topic : response.responses) {
    for (const auto& partition : topic.partition_responses) {
      if (partition.error_code != ErrorCode::kNone) return true;
    }
  }
  return false;
}

}  // namespace api
