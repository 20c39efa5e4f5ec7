#include "cmd/broker/api/records/pending_produce.h"

#include "cluster/metadata/image.h"
#include "cmd/broker/api/hints/refusal_log.h"
#include "cmd/broker/api/leader_hint.h"
#include "wire/base/clock.h"

namespace api {

namespace {

using cluster::replica::AppendOutcome;
using cluster::replica::TransactionSupport;
using wire::ErrorCode;

// Memory of larger requests, which are rare, is not kept.
constexpr size_t kTopicsKeptMax = 16;
constexpr size_t kPartitionsKeptMax = 64;
constexpr size_t kNameKeptMax = 256;
constexpr size_t kPendingKeptMax = 1024;
constexpr int16_t kFirstVersionOfTopicIds = 13;

template <typename Topics, typename Partitions>
bool is_small(const Topics& topics, Partitions partitions_of) {
  if (topics.capacity() > kTopicsKeptMax) return false;
  for (const auto& topic : topics) {
    if (partitions_of(topic).capacity() > kPartitionsKeptMax) return false;
    if (topic.name.capacity() > kNameKeptMax) return false;
  }
  return true;
}

// Errors that Kafka reports without a log start offset: the append has not reached the log.
bool hides_log_start(ErrorCode code) {
  switch (code) {
    case ErrorCode::kUnknownTopicOrPartition:
    case ErrorCode::kUnknownTopicId:
    case ErrorCode::kNotLeaderOrFollower:
    case ErrorCode::kMessageTooLarge:
    case ErrorCode::kRecordListTooLarge:
    case ErrorCode::kCorruptMessage:
    case ErrorCode::kKafkaStorageError:
      return true;
    default:
      return false;
  }
}

// Errors that the next batch may not get, if it comes a moment later.
bool may_pass(ErrorCode code) {
  return code == ErrorCode::kNotLeaderOrFollower || code == ErrorCode::kNotEnoughReplicas ||
         code == ErrorCode::kUnknownTopicOrPartition || code == ErrorCode::kUnknownTopicId ||
         code == ErrorCode::kKafkaStorageError;
}

AppendOutcome refused_with(ErrorCode error) {
  AppendOutcome outcome;
  outcome.error = error;
  return outcome;
}

[[gnu::cold, gnu::noinline]] void log_refused_append(
    const Services& services, const wire::ProduceResponse::TopicProduceResponse& topic,
    size_t partition, const AppendOutcome& outcome) {
  if (services.records.refusal_log == nullptr) return;
  services.records.refusal_log->note_refused(
      topic.name, topic.partition_responses[partition].index, outcome.error,
      outcome.record_errors.empty() ? outcome.message : outcome.record_errors.front().message);
}

}  // namespace

void PendingProduce::begin(RequestContext& context, ProduceReply&& reply, size_t topics) {
  services_ = &context.services;
  view_ = context.connection.view;
  version_ = context.api_version;
  reply_ = std::move(reply);
  response_.responses.resize(topics);
  response_.node_endpoints.clear();
  response_.throttle_time_ms = 0;
  incomplete_ = 1;  // the handler itself, until it has started every append
}

void PendingProduce::add_partitions(size_t topic, size_t count) {
  auto& entries = response_.responses[topic].partition_responses;
  entries.clear();
  entries.resize(count);
}

void PendingProduce::fill_in(size_t topic, size_t partition, AppendOutcome&& outcome) {
  auto& entry = response_.responses[topic].partition_responses[partition];
  entry.error_code = outcome.error;
  entry.base_offset = outcome.base_offset;
  entry.log_append_time_ms = outcome.log_append_time_ms;
  entry.log_start_offset =
      hides_log_start(outcome.error) ? wire::kNoOffset : outcome.log_start_offset;
  if (!outcome.record_errors.empty() || outcome.error == ErrorCode::kPolicyViolation) {
    // As in Apache's responses, only refused records have an error message.  Apache's logs give no
    // POLICY_VIOLATION, whose code alone would explain nothing.
    entry.error_message = std::move(outcome.message);
    for (wire::RecordError& error : outcome.record_errors) {
      auto& added = entry.record_errors.emplace_back();
      added.batch_index = error.batch_index;
      added.batch_index_error_message = std::move(error.message);
    }
  }
  if (outcome.error == ErrorCode::kNotLeaderOrFollower && version_ >= 10) {
    const auto& image = *services_->image;
    const LeaderHint hint = leader_of(image, response_.responses[topic].name, entry.index);
    entry.current_leader.leader_id = hint.leader_id;
    entry.current_leader.leader_epoch = hint.leader_epoch;
    add_endpoint(response_.node_endpoints, image, hint.leader_id, *view_);
  }
}

RefusedBatches::Target PendingProduce::target_of(size_t topic, size_t partition) const {
  const auto& entries = response_.responses[topic];
  const bool has_id = version_ >= kFirstVersionOfTopicIds;
  return {.topic_id = has_id ? entries.topic_id : wire::Uuid(),
          .topic = has_id ? std::string() : entries.name,
          .partition = entries.partition_responses[partition].index};
}

void PendingProduce::note_refused(size_t topic, size_t partition,
                                  const RefusedBatches::Batch& batch, ErrorCode error) {
  if (batch.producer_id <= wire::kNoProducerId || !may_pass(error)) return;
  memory_.refused().note(target_of(topic, partition), batch, error,
                         services_->clock->monotonic_ms());
}

ErrorCode PendingProduce::error_of_order(const PendingAppend& what,
                                         const cluster::replica::Partition& partition) {
  RefusedBatches& refused = memory_.refused();
  if (refused.empty() || what.batch.producer_id <= wire::kNoProducerId) return ErrorCode::kNone;
  // Its log may be gone since the request came; the append says so.
  if (!partition.is_leader()) return ErrorCode::kNone;
  const wire::DurationMs now_ms = services_->clock->monotonic_ms();
  refused.expire(now_ms);
  const auto known = partition.log()->producers().find(what.batch.producer_id);
  return refused.error_of_later(target_of(what.topic, what.index), what.batch,
                                known ? &*known : nullptr, now_ms);
}

void PendingProduce::refuse(size_t topic, size_t partition, ErrorCode error) {
  log_refused_append(*services_, response_.responses[topic], partition, refused_with(error));
  fill_in(topic, partition, refused_with(error));
}

void PendingProduce::complete(const PendingAppend& what, AppendOutcome&& outcome) {
  if (what.duplicate_entry_error != ErrorCode::kNone)
    outcome = refused_with(what.duplicate_entry_error);
  if (outcome.error != ErrorCode::kNone) {
    note_refused(what.topic, what.index, what.batch, outcome.error);
    log_refused_append(*services_, response_.responses[what.topic], what.index, outcome);
  }
  fill_in(what.topic, what.index, std::move(outcome));
  complete_one();
}

void PendingProduce::refuse_unverified(const PendingAppend& what, ErrorCode error,
                                       TransactionSupport support) {
  if (what.duplicate_entry_error != ErrorCode::kNone) return complete(what, {});
  // With the leader, for the client to go to.
  if (error == ErrorCode::kNotLeaderOrFollower) return complete(what, refused_with(error));
  log_refused_append(*services_, response_.responses[what.topic], what.index, refused_with(error));
  auto& entry = response_.responses[what.topic].partition_responses[what.index];
  const bool is_concurrent = error == ErrorCode::kConcurrentTransactions;
  entry.error_code = error;
  switch (error) {
    case ErrorCode::kInvalidTxnState:
      entry.error_message = "Partition was not added to the transaction";
      break;
    case ErrorCode::kNetworkException:
    case ErrorCode::kCoordinatorLoadInProgress:
    case ErrorCode::kCoordinatorNotAvailable:
    case ErrorCode::kNotCoordinator:
    case ErrorCode::kConcurrentTransactions:
      // Every client retries NOT_ENOUGH_REPLICAS, and without looking for another leader first.
      if (is_concurrent && support == TransactionSupport::kAddsPartitions) break;
      entry.error_code = ErrorCode::kNotEnoughReplicas;
      entry.error_message =
          "Unable to verify the partition has been added to the transaction. Underlying error: " +
          std::string(wire::error_name(error));
      break;
    default:
      break;
  }
  complete_one();
}

void PendingProduce::refuse_all(ErrorCode error, const std::string& message) {
  for (auto& topic : response_.responses) {
    for (auto& entry : topic.partition_responses) {
      const wire::PartitionIndex index = entry.index;
      entry = {};
      entry.index = index;
      entry.error_code = error;
      entry.base_offset = wire::kNoOffset;
      entry.error_message = message;
    }
  }
  respond();
}

void PendingProduce::respond() {
  reply_(&response_);
  memory_.recycle(*this);
}

void ProduceMemory::keep(wire::ProduceRequest&& request) {
  if (!is_small(
          request.topic_data, [](const auto& topic) -> auto& { return topic.partition_data; })) {
    return;
  }
  // What the next request's version does not have must be found empty.
  request.transactional_id.reset();
  for (auto& topic : request.topic_data) {
    topic.name.clear();
    topic.topic_id = {};
    for (auto& partition : topic.partition_data) partition.records.reset();
  }
  request_ = std::move(request);
}

std::shared_ptr<PendingProduce> ProduceMemory::take_pending() {
  // The callback that has completed a request may still be running.
  if (free_.empty() || free_.back().use_count() > 1) return std::make_shared<PendingProduce>(*this);
  std::shared_ptr<PendingProduce> produce = std::move(free_.back());
  free_.pop_back();
  return produce;
}

void ProduceMemory::recycle(PendingProduce& produce) {
  const bool is_kept = free_.size() < kPendingKeptMax &&
                       produce.appends_.capacity() <= kPartitionsKeptMax &&
                       is_small(
                           produce.response_.responses,
                           [](const auto& topic) -> auto& { return topic.partition_responses; });
  if (!is_kept) return;
  produce.appends_.clear();
  free_.push_back(produce.shared_from_this());
}

}  // namespace api
