#include "cmd/client/records/topic_writer.h"

#include <algorithm>
#include <tuple>

#include <fmt/core.h>

#include "cmd/client/records/leader_slots.h"
#include "cmd/client/records/transaction.h"
#include "wire/api/produce.h"

namespace client {
namespace {

using wire::ErrorCode;

// The batch may be in the log although the request failed.
bool may_be_written(ErrorCode code) {
  return code == ErrorCode::kNetworkException || code == ErrorCode::kRequestTimedOut ||
         code == ErrorCode::kNotEnoughReplicasAfterAppend;
}

// One record may be the cause, so the others may pass without it.
bool may_be_of_one_record(ErrorCode code) {
  return code == ErrorCode::kMessageTooLarge || code == ErrorCode::kRecordListTooLarge ||
         code == ErrorCode::kInvalidRecord || code == ErrorCode::kInvalidTimestamp;
}

using PartitionResponses = std::vector<wire::ProduceResponse::PartitionProduceResponse>;

// Returns a response for each partition of the request's only topic. With acks=0 all succeed.
wire::Result<PartitionResponses> produce(BrokerConnection& leader,
                                         const wire::ProduceRequest& request) {
  constexpr int16_t kLastWithNames = 12;
  // Version 12 is of clients whose transactions have an epoch each (KIP-890).
  constexpr int16_t kLastWithOneEpoch = 11;
  const int16_t version_max = request.transactional_id ? kLastWithOneEpoch : kLastWithNames;
  const auto& sent = request.topic_data.front().partition_data;
  PartitionResponses responses;
  if (request.acks == 0) {
    if (auto status = leader.send(request, version_max); !status.ok()) return status.error();
    for (const auto& partition : sent) {
      responses.emplace_back().index = partition.index;
      responses.back().base_offset = wire::kNoOffset;
    }
    return responses;
  }
  auto response = leader.call<wire::ProduceResponse>(request, version_max);
  if (!response.ok()) return response.error();
  if (!response->responses.empty())
    responses = std::move(response->responses.front().partition_responses);
  const auto index_of = [](const auto& partition) { return partition.index; };
  if (std::ranges::is_permutation(responses, sent, {}, index_of, index_of)) return responses;
  return wire::Error{ErrorCode::kNetworkException, "the response lacks a partition"};
}

}  // namespace

void append_record(const OutgoingRecord& record, wire::TimestampMs timestamp,
                   wire::RecordBatchBuilder& batch) {
  std::vector<wire::RecordHeader> headers;
  for (const auto& [key, value] : record.headers) headers.push_back({key, value});
  batch.append(timestamp, record.key, record.value, headers);
}

wire::Result<std::vector<wire::Bytes>> split_batch(const wire::Bytes& batch,
                                                   const wire::Compression& compression) {
  const auto view = wire::RecordBatchView::parse(batch);
  if (!view.ok()) return view.error();
  std::vector<wire::Bytes> parts;
  if (view->record_count() < 2) return parts;
  wire::BatchOptions options;
  options.compression = compression;
  wire::RecordBatchBuilder first(options);
  wire::RecordBatchBuilder second(options);
  auto read = wire::for_each_record_view(
      *view, wire::kDefaultInflateLimit, [&](const wire::RecordView& record) {
        auto& part = record.offset_delta < view->record_count() / 2 ? first : second;
        part.append(record.timestamp, record.key, record.value, record.headers);
        return true;
      });
  if (!read.ok()) return read.error();
  parts.push_back(first.build());
  parts.push_back(second.build());
  return parts;
}

// One call of write().
struct TopicWriter::Job {
  // What has happened to the first batch of a partition.
  struct Attempts {
    int64_t count = 0;  // only those that reached a broker
    bool is_idempotent = false;
    bool may_be_written = false;
    wire::Error last_error = {ErrorCode::kRequestTimedOut, "the time for this write is over"};
  };

  // Removes the first batch of a partition, and passes its result on.
  void finish(wire::PartitionIndex index, const wire::Result<Appended>& result) {
    std::deque<wire::Bytes>& queue = batches.at(index);
    const wire::Bytes batch = std::move(queue.front());
    queue.pop_front();
    if (queue.empty()) batches.erase(index);
    attempts.erase(index);
    if (status.ok()) status = on_result(index, batch, result);
  }

  Batches batches;  // no queue is empty
  OnResult on_result;
  std::map<wire::PartitionIndex, Attempts> attempts = {};
  std::optional<wire::Error> reason_to_wait = {};
  wire::Status status = {};
};

TopicWriter::TopicWriter(Client& client, ProducerOptions options)
    : client_(client),
      options_(std::move(options)),
      sticky_(options_.first_partition),
      batch_bytes_(options_.batch_bytes),
      idempotence_(options_.is_idempotent && options_.acks == -1 &&
                   options_.transaction == nullptr) {}

wire::Status TopicWriter::open(std::optional<int64_t> metadata_version) {
  if (metadata_version && metadata_version == metadata_version_) return {};
  const auto places =
      client_.partitions(options_.topic, options_.create, Client::Leaders::kOptional);
  if (!places.ok()) return places.error();
  if (places->empty())
    return wire::Error{ErrorCode::kLeaderNotAvailable, options_.topic + " has no partitions yet"};
  leaders_.clear();
  for (const PartitionPlace& place : *places) leaders_.push_back(place.leader);
  metadata_version_ = metadata_version;
  looked_up_at_ = std::chrono::steady_clock::now();
  // The topic's max.message.bytes may have been raised.
  batch_bytes_ = options_.batch_bytes;
  return {};
}

wire::Status TopicWriter::look_up() {
  looked_up_at_ = std::chrono::steady_clock::now();
  // The caller's back-off bounds the wait, and not the client's patience.
  const wire::DurationMs patience_ms = client_.patience_ms();
  client_.give_up_after(0);
  const auto metadata = client_.metadata(std::vector<std::string>{options_.topic});
  const auto* const topic =
      metadata.ok() && !metadata->topics.empty() ? &metadata->topics.front() : nullptr;
  const bool is_deleted =
      topic != nullptr && topic->error_code == ErrorCode::kUnknownTopicOrPartition;
  if (is_deleted && options_.create == Client::Create::kYes) {
    // As in Java's producer, this creates the topic again. The next look-up finds it.
    wire::MetadataRequest request;
    request.allow_auto_topic_creation = true;
    request.topics->emplace_back().name = options_.topic;
    std::ignore = client_.call<wire::MetadataResponse>(request);
  }
  client_.give_up_after(patience_ms);
  if (is_deleted && options_.create == Client::Create::kNo) return open();
  if (topic == nullptr || topic->partitions.empty()) return {};
  leaders_.assign(topic->partitions.size(), wire::kNoNode);
  for (const auto& partition : topic->partitions) {
    const auto index = static_cast<size_t>(partition.partition_index);
    if (index < leaders_.size()) leaders_[index] = partition.leader_id;
  }
  return {};
}

bool TopicWriter::is_look_up_due() const {
  const auto age = std::chrono::steady_clock::now() - looked_up_at_;
  return age > std::chrono::milliseconds(options_.metadata_max_age_ms);
}

wire::Result<wire::PartitionIndex> TopicWriter::partition_for(const OutgoingRecord& record) {
  if (record.partition >= partition_count()) {
    return wire::Error{ErrorCode::kUnknownTopicOrPartition,
                       fmt::format("topic \"{}\" has no partition {}, only {}", options_.topic,
                                   record.partition, partition_count())};
  }
  if (record.partition >= 0) return record.partition;
  // Java and Sarama hash an empty key, too. librdkafka's default takes it for no key.
  if (record.key && (!record.key->empty() || options_.partitioner != Partitioner::kCrc32))
    return partition_of_key(options_.partitioner, *record.key, leaders_.size());
  for (size_t skipped = 0; skipped < leaders_.size(); ++skipped, ++sticky_) {
    if (leaders_[sticky_ % leaders_.size()] != wire::kNoNode) break;
  }
  return static_cast<wire::PartitionIndex>(sticky_ % leaders_.size());
}

wire::Status TopicWriter::write(Batches batches, OnResult on_result, BackOff back_off) {
  if (batches.contains(static_cast<wire::PartitionIndex>(sticky_ % leaders_.size()))) ++sticky_;
  Job job{std::move(batches), on_result};
  while (!job.batches.empty() && job.status.ok()) {
    if (const wire::PartitionIndex last = job.batches.rbegin()->first; last >= partition_count()) {
      idempotence_.reset();
      job.finish(last,
                 wire::Error{ErrorCode::kUnknownTopicOrPartition,
                             fmt::format("topic \"{}\" was created again without partition {}",
                                         options_.topic, last)});
      continue;
    }
    std::map<wire::NodeId, std::vector<wire::PartitionIndex>> by_leader;
    for (const auto& [index, queue] : job.batches)
      by_leader[leaders_[static_cast<size_t>(index)]].push_back(index);
    for (const auto& [leader, indexes] : by_leader) send(leader, indexes, job);
    const auto reason = std::exchange(job.reason_to_wait, std::nullopt);
    if (!reason) continue;
    if (!back_off(*reason)) {
      give_up(std::nullopt, job);
    } else if (const wire::Status found = look_up(); !found.ok()) {
      give_up(found.error(), job);
    }
  }
  return job.status;
}

void TopicWriter::send(wire::NodeId leader, const std::vector<wire::PartitionIndex>& indexes,
                       Job& job) {
  const auto refuse_all = [&](const wire::Error& error) {
    for (const wire::PartitionIndex index : indexes) on_refused(index, error, job);
  };
  if (leader == wire::kNoNode)
    return refuse_all({ErrorCode::kLeaderNotAvailable, "the partition has no leader"});
  size_t bytes = 0;
  for (const wire::PartitionIndex index : indexes) {
    for (const auto& batch : job.batches.at(index)) bytes += batch.size();
  }
  std::optional<LeaderSlots::Slot> slot;
  if (options_.leader_slots != nullptr &&
      !slot.emplace(*options_.leader_slots, leader, bytes).is_taken()) {
    return refuse_all(
        {ErrorCode::kThrottlingQuotaExceeded,
         fmt::format("too many requests already wait for the partition's leader, broker {}",
                     leader)});
  }
  const auto connection = client_.node(leader);
  if (!connection.ok()) return refuse_all(connection.error());
  if (auto started = idempotence_.start(**connection); !started.ok())
    return refuse_all(started.error());
  wire::ProduceRequest request;
  request.acks = options_.acks;
  request.timeout_ms = options_.timeout_ms;
  if (options_.transaction != nullptr) request.transactional_id = options_.transaction->id();
  auto& topic = request.topic_data.emplace_back();
  topic.name = options_.topic;
  for (const wire::PartitionIndex index : indexes) {
    topic.partition_data.push_back(
        {.index = index, .records = idempotence_.stamp(index, job.batches.at(index).front())});
    Job::Attempts& attempts = job.attempts[index];
    ++attempts.count;
    attempts.is_idempotent = idempotence_.is_active();
  }
  const auto responses = produce(**connection, request);
  if (!responses.ok()) {
    for (const wire::PartitionIndex index : indexes)
      job.attempts[index].may_be_written |= may_be_written(responses.error().code);
    return refuse_all(responses.error());
  }
  for (const auto& response : *responses) {
    const ErrorCode code = response.error_code;
    if (code == ErrorCode::kNone || code == ErrorCode::kDuplicateSequenceNumber) {
      on_written(response.index, {response.base_offset, response.log_append_time_ms}, job);
    } else {
      job.attempts[response.index].may_be_written |= may_be_written(code);
      on_refused(response.index, {code, describe(code, response.error_message)}, job);
    }
  }
}

void TopicWriter::on_written(wire::PartitionIndex index, Appended appended, Job& job) {
  const Job::Attempts& attempts = job.attempts.at(index);
  if (attempts.may_be_written && !attempts.is_idempotent && options_.transaction == nullptr) {
    client_.caller().warn(fmt::format(
        "a batch was sent to {}-{} again without idempotence; its records may be there twice",
        options_.topic, index));
  }
  const wire::Bytes& batch = job.batches.at(index).front();
  idempotence_.on_written(index, wire::RecordBatchView::trusted(batch).record_count());
  job.finish(index, appended);
}

void TopicWriter::on_refused(wire::PartitionIndex index, const wire::Error& error, Job& job) {
  const ErrorCode code = error.code;
  Job::Attempts& attempts = job.attempts[index];
  // The broker has lost the producer's earlier batches, with their topic or by retention.
  const bool is_forgotten =
      attempts.is_idempotent &&
      (code == ErrorCode::kUnknownProducerId || code == ErrorCode::kOutOfOrderSequenceNumber);
  if (is_forgotten) idempotence_.reset();
  const bool may_pass =
      is_forgotten || (wire::is_retriable(code) && code != ErrorCode::kCorruptMessage);
  if (may_pass && attempts.count <= options_.retries) {
    attempts.last_error = {is_forgotten ? ErrorCode::kRequestTimedOut : code, error.detail};
    job.reason_to_wait = error;
    return;
  }
  std::deque<wire::Bytes>& queue = job.batches.at(index);
  if (should_split(code)) {
    const auto parts = split_batch(queue.front(), options_.compression);
    if (!parts.ok()) return job.finish(index, parts.error());
    if (!parts->empty()) {
      if (code == ErrorCode::kMessageTooLarge)
        batch_bytes_ = std::min(batch_bytes_, queue.front().size() / 2);
      queue.pop_front();
      queue.insert(queue.begin(), parts->begin(), parts->end());
      job.attempts.erase(index);
      return;
    }
  }
  // If this batch is in the log, the broker could take the next one for its duplicate.
  if (attempts.may_be_written || !may_be_of_one_record(code)) idempotence_.reset();
  job.finish(index, error);
}

bool TopicWriter::should_split(ErrorCode code) const {
  // The parts would lack what a transaction needs.
  if (options_.transaction != nullptr) return false;
  return options_.isolates_invalid_records ? may_be_of_one_record(code)
                                           : code == ErrorCode::kMessageTooLarge;
}

void TopicWriter::give_up(const std::optional<wire::Error>& error, Job& job) {
  // The broker could take the next batch for a duplicate of one that it has not acknowledged.
  idempotence_.reset();
  metadata_version_.reset();
  for (const auto& [index, queue] : std::exchange(job.batches, {})) {
    const wire::Error reason = error.value_or(job.attempts[index].last_error);
    for (const wire::Bytes& batch : queue) {
      if (job.status.ok()) job.status = job.on_result(index, batch, reason);
    }
  }
}

}  // namespace client
