#include "bench/ideal/service.h"

#include <algorithm>

#include "bench/ideal/fields.h"
#include "wire/api/api_versions.h"
#include "wire/api/create_topics.h"
#include "wire/api/find_coordinator.h"
#include "wire/api/list_offsets.h"
#include "wire/api/metadata.h"
#include "wire/api_key.h"
#include "wire/base/number.h"
#include "wire/frame.h"

namespace ideal {

namespace {

using wire::ApiKey;
using wire::ErrorCode;

constexpr wire::NodeId kNode = 1;
constexpr std::string_view kHost = "127.0.0.1";
constexpr wire::TimestampMs kEarliest = -2;
constexpr size_t kFrameLengthSize = 4;
constexpr size_t kHeaderFixedSize = 8;  // key, version, correlation id

wire::Error malformed() {
  return {ErrorCode::kInvalidRequest, "a request that ends too early"};
}

int32_t correlation_id(std::span<const uint8_t> frame) {
  return wire::load_big_endian<int32_t>(frame.data() + 4);
}

// Leaves the fields at the body.
Fields body_of(std::span<uint8_t> frame) {
  Fields fields(frame);
  fields.skip(kHeaderFixedSize);
  fields.string();
  return fields;
}

template <typename Response>
void answer(const wire::RequestHeader& header, const Response& response, Outbox& out) {
  wire::Writer writer =
      wire::begin_response_frame(static_cast<ApiKey>(header.request_api_key),
                                 header.request_api_version, header.correlation_id);
  response.encode(writer, header.request_api_version);
  for (const wire::Bytes& piece : wire::finish_frame(writer)) out.add(piece.view());
}

int64_t number_of(const std::optional<std::string>& text, int64_t otherwise) {
  return text ? wire::leading_number<int64_t>(*text).value_or(otherwise) : otherwise;
}

}  // namespace

wire::Status Service::serve(std::span<uint8_t> frame, Outbox& out) {
  if (frame.size() < kHeaderFixedSize) return malformed();
  switch (static_cast<ApiKey>(wire::load_big_endian<int16_t>(frame.data()))) {
    case ApiKey::kProduce:
      return produce(frame, out);
    case ApiKey::kFetch:
      return fetch(frame, out);
    case ApiKey::kOffsetCommit:
      return commit(frame, out);
    case ApiKey::kMetadata:
    case ApiKey::kApiVersions:
      return repeat(frame, out);
    default:
      return serve_rare(frame, out);
  }
}

wire::Status Service::flush() {
  for (Partition* partition : written_) {
    if (auto flushed = partition->flush(); !flushed.ok()) return flushed;
  }
  written_.clear();
  return {};
}

// v7, of one partition.
wire::Status Service::produce(std::span<uint8_t> frame, Outbox& out) {
  Fields fields = body_of(frame);
  fields.string();                   // transactional id
  fields.skip(sizeof(int16_t) + 4);  // acks, timeout
  fields.skip(4);                    // topics
  const std::string_view topic = fields.string();
  fields.skip(4);  // partitions
  const auto index = fields.number<int32_t>();
  const std::span<uint8_t> batch = fields.bytes();
  Partition* partition = fields.ok() ? find(topic, index) : nullptr;
  if (partition == nullptr) return malformed();
  auto base = partition->append(batch);
  if (!base.ok()) return base.error();
  if (written_.empty() || written_.back() != partition) written_.push_back(partition);

  constexpr size_t kPartitionSize = 4 + 2 + 8 + 8 + 8;
  out.add(static_cast<int32_t>(4 + 4 + 2 + topic.size() + 4 + kPartitionSize + 4));
  out.add(correlation_id(frame));
  out.add(int32_t{1});
  out.add_string(topic);
  out.add(int32_t{1});
  out.add(index);
  out.add(int16_t{0});
  out.add(*base);
  out.add(int64_t{-1});  // append time
  out.add(partition->start_offset());
  out.add(int32_t{0});  // throttled
  return {};
}

// v11, of one partition.  Nobody waits here: what is not there is answered with nothing.
wire::Status Service::fetch(std::span<uint8_t> frame, Outbox& out) {
  Fields fields = body_of(frame);
  fields.skip(4 + 4 + 4 + 4 + 1 + 4 + 4);  // replica, wait, min and max, isolation, session, epoch
  fields.skip(4);                          // topics
  const std::string_view topic = fields.string();
  fields.skip(4);  // partitions
  const auto index = fields.number<int32_t>();
  fields.skip(4);  // leader epoch
  const auto offset = fields.number<int64_t>();
  fields.skip(8);  // log start
  const auto bytes_max = fields.number<int32_t>();
  Partition* partition = fields.ok() ? find(topic, index) : nullptr;
  if (partition == nullptr) return malformed();
  const auto extent = partition->read(offset, static_cast<size_t>(std::max(bytes_max, 0)));
  const size_t size = extent ? extent->size : 0;

  constexpr size_t kPartitionSize = 4 + 2 + 8 + 8 + 8 + 4 + 4 + 4;
  constexpr size_t kTopSize = 4 + 4 + 2 + 4 + 4;  // behind the length, to the topics
  out.add(static_cast<int32_t>(kTopSize + 2 + topic.size() + 4 + kPartitionSize + size));
  out.add(correlation_id(frame));
  out.add(int32_t{0});  // throttled
  out.add(int16_t{0});
  out.add(int32_t{0});  // session
  out.add(int32_t{1});
  out.add_string(topic);
  out.add(int32_t{1});
  out.add(index);
  out.add(int16_t{0});
  out.add(partition->end_offset());
  out.add(partition->end_offset());
  out.add(partition->start_offset());
  out.add(int32_t{-1});  // aborted transactions
  out.add(int32_t{-1});  // preferred replica
  out.add(static_cast<int32_t>(size));
  if (extent) out.add(*extent);
  return {};
}

// v5, of one partition.
wire::Status Service::commit(std::span<uint8_t> frame, Outbox& out) {
  Fields fields = body_of(frame);
  const std::string_view group = fields.string();
  fields.skip(4);   // generation
  fields.string();  // member
  fields.skip(4);   // topics
  const std::string_view topic = fields.string();
  fields.skip(4);  // partitions
  const auto index = fields.number<int32_t>();
  const auto offset = fields.number<int64_t>();
  if (!fields.ok()) return malformed();
  committed_[std::string(group)] = offset;

  out.add(static_cast<int32_t>(4 + 4 + 4 + 2 + topic.size() + 4 + 4 + 2));
  out.add(correlation_id(frame));
  out.add(int32_t{0});  // throttled
  out.add(int32_t{1});
  out.add_string(topic);
  out.add(int32_t{1});
  out.add(index);
  out.add(int16_t{0});
  return {};
}

wire::Status Service::repeat(std::span<uint8_t> frame, Outbox& out) {
  constexpr size_t kIdAt = 4;
  const std::string_view all(reinterpret_cast<const char*>(frame.data()), frame.size());
  const std::string_view before = all.substr(0, kIdAt);
  const std::string_view behind = all.substr(kHeaderFixedSize);
  const std::string_view asked = asked_;
  if (asked.size() != before.size() + behind.size() || !asked.starts_with(before) ||
      !asked.ends_with(behind)) {
    Outbox once;
    if (auto served = serve_rare(frame, once); !served.ok()) return served;
    asked_ = std::string(before) + std::string(behind);
    answered_ = once.first().substr(kFrameLengthSize + sizeof(int32_t));
  }
  out.add(static_cast<int32_t>(sizeof(int32_t) + answered_.size()));
  out.add(correlation_id(frame));
  out.add(std::string_view(answered_));
  return {};
}

wire::Status Service::serve_rare(std::span<uint8_t> frame, Outbox& out) {
  wire::Reader in(wire::Bytes::unowned(frame));
  wire::RequestHeader header;
  if (!wire::read_request_header(in, header)) return malformed();
  switch (static_cast<ApiKey>(header.request_api_key)) {
    case ApiKey::kCreateTopics:
      create_topics(header, in, out);
      break;
    case ApiKey::kListOffsets:
      list_offsets(header, in, out);
      break;
    case ApiKey::kMetadata:
      describe(header, in, out);
      break;
    case ApiKey::kFindCoordinator:
      find_coordinator(header, out);
      break;
    case ApiKey::kApiVersions:
      list_versions(header, out);
      break;
    default:
      return wire::Error{ErrorCode::kUnsupportedVersion,
                         "API " + std::to_string(header.request_api_key) + " is not served"};
  }
  return in.ok() ? wire::Status() : malformed();
}

void Service::create_topics(const wire::RequestHeader& header, wire::Reader& in, Outbox& out) {
  wire::CreateTopicsRequest request;
  request.decode(in, header.request_api_version);
  wire::CreateTopicsResponse response;
  for (const auto& asked : request.topics) {
    auto& created = response.topics.emplace_back();
    created.name = asked.name;
    if (topics_.contains(asked.name)) {
      created.error_code = ErrorCode::kTopicAlreadyExists;
      continue;
    }
    LogLimits limits;
    for (const auto& config : asked.configs) {
      if (config.name == "segment.bytes")
        limits.segment_bytes = number_of(config.value, limits.segment_bytes);
      if (config.name == "retention.bytes")
        limits.retention_bytes = number_of(config.value, limits.retention_bytes);
    }
    auto& partitions = topics_[asked.name];
    for (int32_t i = 0; i < asked.num_partitions; ++i) {
      partitions.push_back(std::make_unique<Partition>(
          folder_ + "/" + asked.name + "-" + std::to_string(i), limits));
    }
  }
  last_topic_ = nullptr;  // the table may have moved
  asked_.clear();
  answer(header, response, out);
}

void Service::list_offsets(const wire::RequestHeader& header, wire::Reader& in, Outbox& out) {
  wire::ListOffsetsRequest request;
  request.decode(in, header.request_api_version);
  wire::ListOffsetsResponse response;
  for (const auto& topic : request.topics) {
    auto& listed = response.topics.emplace_back();
    listed.name = topic.name;
    for (const auto& asked : topic.partitions) {
      auto& found = listed.partitions.emplace_back();
      found.partition_index = asked.partition_index;
      const Partition* partition = find(topic.name, asked.partition_index);
      if (partition == nullptr) {
        found.error_code = ErrorCode::kUnknownTopicOrPartition;
        continue;
      }
      found.offset =
          asked.timestamp == kEarliest ? partition->start_offset() : partition->end_offset();
    }
  }
  answer(header, response, out);
}

void Service::describe(const wire::RequestHeader& header, wire::Reader& in, Outbox& out) {
  wire::MetadataRequest request;
  request.decode(in, header.request_api_version);
  wire::MetadataResponse response;
  auto& broker = response.brokers.emplace_back();
  broker.node_id = kNode;
  broker.host = kHost;
  broker.port = port_;
  response.controller_id = kNode;
  if (request.topics) {
    for (const auto& asked : *request.topics) {
      auto& topic = response.topics.emplace_back();
      topic.name = asked.name;
      const auto known = topics_.find(asked.name.value_or(""));
      if (known == topics_.end()) {
        topic.error_code = ErrorCode::kUnknownTopicOrPartition;
        continue;
      }
      for (size_t i = 0; i < known->second.size(); ++i) {
        auto& partition = topic.partitions.emplace_back();
        partition.partition_index = static_cast<int32_t>(i);
        partition.leader_id = kNode;
        partition.replica_nodes = partition.isr_nodes = {kNode};
      }
    }
  }
  answer(header, response, out);
}

void Service::find_coordinator(const wire::RequestHeader& header, Outbox& out) {
  wire::FindCoordinatorResponse response;
  response.node_id = kNode;
  response.host = kHost;
  response.port = port_;
  answer(header, response, out);
}

// As many rows as a broker has.
void Service::list_versions(const wire::RequestHeader& header, Outbox& out) {
  constexpr int16_t kRows = 60;
  wire::ApiVersionsResponse response;
  for (int16_t key = 0; key < kRows; ++key) response.api_keys.emplace_back().api_key = key;
  answer(header, response, out);
}

Partition* Service::find(std::string_view topic, wire::PartitionIndex index) {
  if (last_topic_ == nullptr || *last_topic_ != topic) {
    const auto found = topics_.find(std::string(topic));
    if (found == topics_.end()) return nullptr;
    last_topic_ = &found->first;
    last_partitions_ = &found->second;
  }
  if (index < 0 || static_cast<size_t>(index) >= last_partitions_->size()) return nullptr;
  return (*last_partitions_)[static_cast<size_t>(index)].get();
}

}  // namespace ideal
