// Writes one record.
#include <algorithm>
#include <iterator>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include <fmt/core.h>
#include <nlohmann/json.hpp>

#include "cluster/config/broker_config.h"
#include "cmd/broker/api/services.h"
#include "cmd/broker/http/console/api/edited_record.h"
#include "cmd/broker/http/console/api/handlers.h"
#include "cmd/broker/http/console/api/record_memory.h"
#include "cmd/broker/http/console/api/record_scan.h"
#include "cmd/broker/http/console/api/schemas.h"
#include "cmd/client/records/producer.h"
#include "cmd/client/records/topic_sample.h"
#include "wire/base/base64.h"
#include "wire/base/text.h"
#include "wire/base/utf8.h"

namespace console {
namespace {

constexpr int32_t kOneRecordMs = 4'000;

// NAME is text, NAME_base64 any bytes.
std::optional<std::string> bytes_to_write(Call& call, const std::string& name) {
  const auto encoded = call.find((name + "_base64").c_str());
  if (!encoded) return call.find(name.c_str());
  auto bytes = wire::decode_base64(*encoded);
  if (!bytes) call.reject(name + "_base64 is not base64");
  return bytes;
}

// People write the key k3 without the quotes that a string has in JSON.
wire::Result<std::string> encode_json_or_text(
    std::string_view typed, absl::FunctionRef<wire::Result<std::string>(std::string_view)> encode) {
  auto encoded = encode(typed);
  const std::string_view first = wire::trim_start(typed).substr(0, 1);
  if (encoded.ok() || first == "{" || first == "[" || first == "\"" || !wire::is_utf8(typed))
    return encoded;
  if (auto as_string = encode(JsonWriter().value(typed).take()); as_string.ok()) return as_string;
  return encoded;
}

wire::Result<std::string> encode_by_subject(const registry::RegistryClient& registry,
                                            std::string_view subject, std::string message,
                                            std::string_view json) {
  const auto encoder = registry::RecordEncoder::of_subject(registry, subject, std::move(message));
  if (!encoder.ok()) return encoder.error();
  return encode_json_or_text(json, [&](std::string_view text) { return encoder->encode(text); });
}

// `position` is that of a record in the request's topic.
wire::Result<std::string> encode_by_record(Call& call, const registry::RegistryClient& registry,
                                           std::string_view position, registry::Part part,
                                           std::string_view json) {
  const auto cursor = parse_cursor(call.required("topic"), position);
  if (!cursor || cursor->size() != 1)
    return client::wrong(fmt::format("\"{}\" names no record: write PARTITION:OFFSET", position));
  const client::TopicPartition& name = cursor->begin()->first;
  if (const auto found = find_partitions(call.client, name.topic, name.partition); !found.ok())
    return found.error();
  const auto claim = claim_memory(call, record_sizes(call, name.topic).claim_for_record());
  if (!claim.ok()) return claim.error();
  wire::Result<std::string> encoded =
      wire::Error{wire::ErrorCode::kResourceNotFound,
                  fmt::format("there is no record {} to take the schema from", position)};
  client::RecordReader reader(call.client, brief_reader(client::Isolation::kReadUncommitted, 0));
  reader.assign(*cursor);
  const wire::Status polled = reader.poll([&](const client::FetchedRecord& fetched) {
    if (fetched.record.offset != cursor->begin()->second) return false;
    encoded = encode_json_or_text(
        json, [&](std::string_view text) { return encode_like(registry, fetched, part, text); });
    return false;
  });
  if (!polled.ok()) return polled.error();
  return encoded;
}

// With NAME_subject or NAME_schema_of the bytes are JSON.  The latest schema of that subject encodes it, or
// the schema of that record.  NAME_message chooses one of the subject's Protobuf messages.
wire::Status encode_by_schema(Call& call, registry::Part part, std::optional<std::string>& bytes) {
  const std::string name = part == registry::Part::kKey ? "key" : "value";
  const auto subject = call.find((name + "_subject").c_str());
  const auto position = call.find((name + "_schema_of").c_str());
  const auto message = call.find((name + "_message").c_str());
  if (message && !subject) call.reject(fmt::format("{0}_message needs {0}_subject", name));
  if (subject && position)
    call.reject(fmt::format("give only one of {0}_subject and {0}_schema_of", name));
  if (!call.status.ok() || (!subject && !position) || !bytes) return call.status;
  const auto registry = schema_registry(call);
  if (!registry.ok()) return registry.error();
  auto encoded = subject ? encode_by_subject(*registry, *subject, message.value_or(""), *bytes)
                         : encode_by_record(call, *registry, *position, part, *bytes);
  if (!encoded.ok())
    return wire::Error{encoded.error().code, "the " + name + ": " + encoded.error().detail};
  bytes = *std::move(encoded);
  return {};
}

// A record without a value deletes its key in a compacted topic, so a slip must not make one.
void check_record_parameters(Call& call) {
  constexpr std::string_view kNames[] = {
      "topic",           "partition",    "key",           "key_base64",
      "value",           "value_base64", "headers",       "key_subject",
      "value_subject",   "timestamp",    "create_topic",  "key_schema_of",
      "value_schema_of", "key_message",  "value_message", "partitioner"};
  int values = 0;
  const auto check = [&](const std::string& name) {
    if (std::count(std::begin(kNames), std::end(kNames), name) == 0)
      call.reject("there is no parameter " + name);
    if (name == "value" || name == "value_base64") ++values;
  };
  for (auto member = call.body.begin(); member != call.body.end(); ++member) check(member.key());
  for (const auto& [name, value] : call.request.query) check(name);
  if (values != 1 || (call.body.contains("value_base64") && !call.find("value_base64")))
    call.reject("give one of value and value_base64; a value of null is a tombstone");
}

// False if the header is malformed.
bool read_record_header(const nlohmann::ordered_json& header, client::OutgoingRecord& record) {
  const auto key = header.find("key");
  const bool is_encoded = header.contains("value_base64");
  const auto value = header.find(is_encoded ? "value_base64" : "value");
  if (key == header.end() || !key->is_string() || value == header.end()) return false;
  if (is_encoded && header.contains("value")) return false;
  auto& added = record.headers.emplace_back(key->get_ref<const std::string&>(), std::nullopt);
  if (!value->is_string()) return value->is_null() && !is_encoded;
  const auto& text = value->get_ref<const std::string&>();
  added.second = is_encoded ? wire::decode_base64(text) : text;
  return added.second.has_value();
}

void read_headers(Call& call, client::OutgoingRecord& record) {
  const auto headers = call.body.find("headers");
  if (headers == call.body.end() || headers->is_null()) return;
  if (!headers->is_array()) return call.reject("headers must be a list");
  for (const auto& header : *headers) {
    if (!read_record_header(header, record))
      return call.reject("a header needs a key, and one of value (text or null) and value_base64");
  }
}

// The producer would create a topic that is misspelt, or wait for one that the broker does not create.
wire::Status check_topic_to_write(Call& call, const std::string& topic, wire::PartitionIndex index,
                                  bool may_create) {
  const auto found = find_partitions(call.client, topic, may_create ? -1 : index);
  if (found.ok()) return {};
  if (!may_create || found.error().code != wire::ErrorCode::kUnknownTopicOrPartition)
    return found.error();
  bool creates_topics = true;
  call.on_shard([&](api::Services& services) {
    creates_topics = services.config->get_bool("auto.create.topics.enable");
  });
  if (creates_topics) return {};
  return wire::Error{
      found.error().code,
      found.error().detail + " Create it first: auto.create.topics.enable is false."};
}

std::optional<client::Partitioner> asked_partitioner(Call& call) {
  const auto name = call.find("partitioner");
  if (!name) return std::nullopt;
  const auto partitioner = client::partitioner_by_name(*name);
  if (!partitioner)
    call.reject("partitioner must be murmur2 (Java), crc32 (librdkafka) or fnv1a (Sarama)");
  if (call.integer("partition", -1, 0, INT32_MAX) >= 0)
    call.reject("give only one of partition and partitioner");
  return partitioner;
}

// A tombstone deletes its key only in the partition where the topic's producers put that key.
wire::Result<client::Partitioner> usual_partitioner(Call& call, const std::string& topic) {
  const auto sample_bytes = static_cast<size_t>(client::ReaderOptions().fetch_bytes);
  const auto claim = claim_memory(call, sample_bytes + record_sizes(call, topic).batch_bytes);
  if (!claim.ok()) return claim.error();
  return client::partitioner_of_topic(call.client, topic).value_or(client::Partitioner::kMurmur2);
}

// The producer knows only that it has waited for a leader.
wire::Error with_outage(Call& call, const std::string& topic, wire::PartitionIndex index,
                        wire::Error error) {
  if (!wire::is_retriable(error.code)) return error;
  const auto partitions = find_partitions(call.client, topic, index);
  const auto extents = partitions.ok() ? extents_of(call.client, *partitions)
                                       : wire::Result<Extents>(partitions.error());
  if (!extents.ok()) return error;
  const OfflinePartitions offline = offline_partitions(call.client, *extents);
  if (!offline.empty()) error.detail = offline.begin()->second.detail + " " + error.detail;
  return error;
}

}  // namespace

http::ServerResponse post_record(Call& call, History&) {
  client::ProducerOptions options;
  options.topic = call.required("topic");
  client::OutgoingRecord record;
  record.partition = static_cast<wire::PartitionIndex>(call.integer("partition", -1, 0, INT32_MAX));
  record.timestamp = call.integer("timestamp", wire::kNoTimestamp, 0, INT64_MAX);
  const bool may_create = call.boolean("create_topic", false);
  const auto partitioner = asked_partitioner(call);
  record.key = bytes_to_write(call, "key");
  record.value = bytes_to_write(call, "value");
  read_headers(call, record);
  check_record_parameters(call);
  if (call.status.ok()) call.status = encode_by_schema(call, registry::Part::kKey, record.key);
  if (call.status.ok()) call.status = encode_by_schema(call, registry::Part::kValue, record.value);
  if (call.status.ok())
    call.status = check_topic_to_write(call, options.topic, record.partition, may_create);
  if (!call.status.ok()) return error_response(call.status.error());
  const bool is_by_key = record.key && record.partition < 0;
  if (is_by_key) {
    const auto chosen = partitioner ? wire::Result<client::Partitioner>(*partitioner)
                                    : usual_partitioner(call, options.topic);
    if (!chosen.ok()) return error_response(chosen.error());
    options.partitioner = *chosen;
  }
  JsonWriter json;
  options.delivery_timeout_ms = options.timeout_ms = kOneRecordMs;
  options.is_idempotent = true;
  options.on_written = [&](wire::PartitionIndex index, const wire::RecordView& written) {
    json.object().field("partition", index).field("offset", written.offset);
  };
  const auto producer = client::Producer::open(call.client, options);
  if (!producer.ok()) return error_response(producer.error());
  wire::Status sent = (*producer)->add(record);
  if (sent.ok()) sent = (*producer)->flush();
  if (!sent.ok())
    return error_response(with_outage(call, options.topic, record.partition, sent.error()));
  if (is_by_key) json.field("partitioner", client::partitioner_name(options.partitioner));
  return json_response(json.take());
}

}  // namespace console
