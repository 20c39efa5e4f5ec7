#include "cmd/services/rest/consumers/routes.h"

#include <map>

#include <fmt/core.h>

#include "cmd/services/rest/call.h"
#include "wire/json/json_writer.h"

namespace rest::consumers {
namespace {

using client::TopicPartition;
using Entries = std::map<TopicPartition, const wire::Json*>;

// A longer text cannot be sent to a broker.
bool is_topic_name(const wire::Json& json) {
  constexpr size_t kTopicBytesMax = 249;
  return json.is_string() && !json.text().empty() && json.text().size() <= kTopicBytesMax;
}

// A list of objects with a topic and a partition.  A missing list is empty.
Result<Entries> read_entries(const wire::Json& body, const char* list,
                             std::initializer_list<std::string_view> members) {
  const Problem malformed{
      Code::kUnprocessable,
      fmt::format("{} must be a list of objects, each with a topic and a partition", list)};
  if (!body[list].is_null() && !body[list].is_array()) return malformed;
  Entries entries;
  for (const wire::Json& entry : body[list].items()) {
    const auto index = integer_in(entry["partition"], 0, INT32_MAX);
    if (!is_topic_name(entry["topic"]) || !index) return malformed;
    if (auto known = check_members(entry, members); !known) return known.error();
    entries[{entry["topic"].text(), static_cast<int32_t>(*index)}] = &entry;
  }
  return entries;
}

Result<std::set<TopicPartition>> read_partitions(const wire::Json& body) {
  if (body["partitions"].is_null())
    return Problem{Code::kNoSuchPartition, "the body needs partitions, a list"};
  if (auto known = check_members(body, {"partitions"}); !known) return known.error();
  const auto entries = read_entries(body, "partitions", {"topic", "partition"});
  if (!entries) return entries.error();
  std::set<TopicPartition> partitions;
  for (const auto& [partition, entry] : *entries) partitions.insert(partition);
  return partitions;
}

Result<wire::Offset> read_offset(const wire::Json& entry) {
  if (const auto offset = integer_in(entry["offset"], 0, INT64_MAX - 1)) return *offset;
  return Problem{Code::kUnprocessable, "each of offsets needs an offset, 0 or more"};
}

Result<Body> no_content(const Result<>& result) {
  if (!result) return result.error();
  return Body();
}

// A subscribed consumer has its partitions only when it has joined.
Result<> join_if_subscribed(Consumer& consumer) {
  return consumer.is_subscribed() ? consumer.prepare() : Result<>();
}

// Partitions with the same time share one request.
Result<> add_offsets_at_times(Consumer& consumer, const Entries& entries, client::Positions& to) {
  const client::Positions own = consumer.positions();
  std::map<wire::TimestampMs, std::set<TopicPartition>> by_time;
  for (const auto& [partition, entry] : entries) {
    const wire::Json& given = (*entry)["timestamp"];
    const auto number = integer_in(given, 0, INT64_MAX);
    const auto time = number ? number : client::parse_time(given.text());
    if (!(time >= 0)) {
      return Problem{Code::kUnprocessable,
                     "each of timestamps needs a timestamp such as 2026-01-31T12:00:00Z"};
    }
    // The seek refuses a partition that is not assigned.
    to[partition] = wire::kNoOffset;
    if (own.contains(partition)) by_time[*time].insert(partition);
  }
  for (const auto& [time, partitions] : by_time) {
    const auto offsets = client::awaited_offsets(consumer.client(), partitions,
                                                 {client::StartPosition::Kind::kTimestamp, time},
                                                 consumer.isolation());
    if (!offsets.ok()) return offsets.error();
    for (const auto& [partition, offset] : *offsets) to[partition] = offset;
  }
  return {};
}

Result<Body> seek_all(Consumer& consumer, const wire::Json& body,
                      client::StartPosition::Kind kind) {
  auto partitions = read_partitions(body);
  if (!partitions) return partitions.error();
  if (auto joined = join_if_subscribed(consumer); !joined) return joined.error();
  const client::Positions own = consumer.positions();
  for (const TopicPartition& partition : *partitions) {
    if (!own.contains(partition)) return no_content(consumer.seek({{partition, 0}}));
  }
  // As in Java's consumer, an empty list stands for all.
  if (partitions->empty()) {
    for (const auto& [partition, offset] : own) partitions->insert(partition);
  }
  const auto offsets =
      client::awaited_offsets(consumer.client(), *partitions, {kind}, consumer.isolation());
  if (!offsets.ok()) return offsets.error();
  return no_content(consumer.seek(*offsets));
}

// The client passes over a partition that is gone, which is right only for its own positions.
Result<> check_partitions_exist(client::Client& client, const client::CommittedOffsets& offsets) {
  std::map<std::string, wire::PartitionIndex> highest;
  for (const auto& [partition, offset] : offsets) highest[partition.topic] = partition.partition;
  for (const auto& [topic, index] : highest) {
    const auto found = find_partition(client, topic, index, Code::kUnknownTopicOrPartition);
    if (!found) return found.error();
  }
  return {};
}

}  // namespace

Result<Body> subscribe(Consumer& consumer, const wire::Json& body) {
  if (auto known = check_members(body, {"topics", "topic_pattern"}); !known) return known.error();
  const wire::Json& topics = body["topics"];
  const wire::Json& pattern = body["topic_pattern"];
  if (!topics.is_null() && !pattern.is_null())
    return Problem{Code::kIllegalState, "a subscription has either topics or a topic_pattern"};
  if (pattern.is_string()) return no_content(consumer.subscribe_matching(pattern.text()));
  if (!topics.is_array() || !std::ranges::all_of(topics.items(), is_topic_name)) {
    return Problem{Code::kUnprocessable,
                   "the body needs topics, a list of names, or topic_pattern, a string"};
  }
  std::vector<std::string> names;
  for (const wire::Json& topic : topics.items()) names.push_back(topic.text());
  return no_content(consumer.subscribe(names));
}

Result<Body> get_subscription(Consumer& consumer, const wire::Json& /*body*/) {
  return Body{wire::JsonWriter().object().field("topics", consumer.topics()).take()};
}

Result<Body> unsubscribe(Consumer& consumer, const wire::Json& /*body*/) {
  consumer.unsubscribe();
  return Body();
}

Result<Body> assign(Consumer& consumer, const wire::Json& body) {
  const auto partitions = read_partitions(body);
  if (!partitions) return partitions.error();
  return no_content(consumer.assign(*partitions));
}

Result<Body> get_assignment(Consumer& consumer, const wire::Json& /*body*/) {
  wire::JsonWriter json;
  json.object().array("partitions");
  for (const auto& [partition, offset] : consumer.positions())
    json.object().field("topic", partition.topic).field("partition", partition.partition).end();
  return Body{json.take()};
}

Result<Body> commit(Consumer& consumer, const wire::Json& body) {
  constexpr size_t kMetadataBytesMax = INT16_MAX;
  // Redpanda's proxy has another name for the list, and stores its offsets as they are.
  const bool is_of_redpanda = body["offsets"].is_null() && body["partitions"].is_array();
  const char* const list = is_of_redpanda ? "partitions" : "offsets";
  const auto entries = read_entries(body, list, {"topic", "partition", "offset", "metadata"});
  if (!entries) return entries.error();
  // Otherwise a misspelt list would commit all positions.
  if (auto known = check_members(body, {list}); !known) return known.error();
  client::CommittedOffsets offsets;
  for (const auto& [partition, entry] : *entries) {
    const auto offset = read_offset(*entry);
    if (!offset) return offset.error();
    // Confluent's request names the last record that was read.
    offsets[partition].offset = is_of_redpanda ? *offset : *offset + 1;
    offsets[partition].metadata = (*entry)["metadata"].text();
    if (offsets[partition].metadata.size() > kMetadataBytesMax)
      return Problem{Code::kUnprocessable, "metadata is too long"};
  }
  if (auto found = check_partitions_exist(consumer.client(), offsets); !found) return found.error();
  const wire::Status committed =
      body[list].is_null() ? consumer.commit_positions() : consumer.commit(offsets);
  if (!committed.ok()) return committed.error();
  return is_of_redpanda ? Body() : Body{"[]"};
}

Result<Body> get_committed(Consumer& consumer, const wire::Json& body) {
  const auto partitions = read_partitions(body);
  if (!partitions) return partitions.error();
  const auto stored = client::committed_offsets(consumer.client(), consumer.group());
  if (!stored.ok()) return stored.error();
  wire::JsonWriter json;
  json.object().array("offsets");
  for (const auto& [partition, committed] : *stored) {
    if (!partitions->contains(partition)) continue;
    json.object().field("topic", partition.topic).field("partition", partition.partition);
    json.field("offset", committed.offset).field("metadata", committed.metadata).end();
  }
  return Body{json.take()};
}

Result<Body> seek(Consumer& consumer, const wire::Json& body) {
  if (auto known = check_members(body, {"offsets", "timestamps"}); !known) return known.error();
  const auto offsets = read_entries(body, "offsets", {"topic", "partition", "offset", "metadata"});
  if (!offsets) return offsets.error();
  const auto times =
      read_entries(body, "timestamps", {"topic", "partition", "timestamp", "metadata"});
  if (!times) return times.error();
  if (body["offsets"].is_null() && body["timestamps"].is_null())
    return Problem{Code::kUnprocessable, "the body needs offsets or timestamps"};
  if (auto joined = join_if_subscribed(consumer); !joined) return joined.error();
  client::Positions positions;
  for (const auto& [partition, entry] : *offsets) {
    const auto offset = read_offset(*entry);
    if (!offset) return offset.error();
    positions[partition] = *offset;
  }
  if (auto added = add_offsets_at_times(consumer, *times, positions); !added) return added.error();
  return no_content(consumer.seek(positions));
}

Result<Body> seek_to_beginning(Consumer& consumer, const wire::Json& body) {
  return seek_all(consumer, body, client::StartPosition::Kind::kEarliest);
}

Result<Body> seek_to_end(Consumer& consumer, const wire::Json& body) {
  return seek_all(consumer, body, client::StartPosition::Kind::kLatest);
}

}  // namespace rest::consumers
