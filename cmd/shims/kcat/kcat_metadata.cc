// kcat -L and -Q: what there is, as text or, with -J, as JSON.
#include <algorithm>
#include <cstdio>

#include <fmt/core.h>
#include <nlohmann/json.hpp>

#include "cmd/cli/terminal/output.h"
#include "cmd/client/admin/offsets.h"
#include "cmd/shims/kcat/kcat.h"
#include "wire/base/number.h"
#include "wire/base/text.h"
#include "wire/json/json_text.h"

namespace cli::shims {
namespace {

using KcatJson = nlohmann::ordered_json;

KcatJson ids_json(const std::vector<wire::NodeId>& ids) {
  KcatJson list = KcatJson::array();
  for (const wire::NodeId id : ids) list.push_back({{"id", id}});
  return list;
}

KcatJson topic_json(const wire::MetadataResponse::MetadataResponseTopic& topic) {
  KcatJson document = {{"topic", topic.name.value_or("")}};
  if (topic.error_code != wire::ErrorCode::kNone) {
    document["error"] = wire::error_message(topic.error_code);
  }
  KcatJson& partitions = document["partitions"] = KcatJson::array();
  for (const auto& partition : topic.partitions) {
    KcatJson& row = partitions.emplace_back();
    row["partition"] = partition.partition_index;
    if (partition.error_code != wire::ErrorCode::kNone) {
      row["error"] = wire::error_message(partition.error_code);
    }
    row["leader"] = partition.leader_id;
    row["replicas"] = ids_json(partition.replica_nodes);
    row["isrs"] = ids_json(partition.isr_nodes);
  }
  return document;
}

void print_metadata_topic(const wire::MetadataResponse::MetadataResponseTopic& topic) {
  std::printf("  topic \"%s\" with %zu partitions:", topic.name.value_or("").c_str(),
              topic.partitions.size());
  if (topic.error_code != wire::ErrorCode::kNone) {
    std::printf(" %s", std::string(wire::error_name(topic.error_code)).c_str());
  }
  std::printf("\n");
  for (const auto& partition : topic.partitions) {
    std::printf("    partition %d, leader %d, replicas: %s, isrs: %s", partition.partition_index,
                partition.leader_id, wire::join(partition.replica_nodes).c_str(),
                wire::join(partition.isr_nodes).c_str());
    if (partition.error_code != wire::ErrorCode::kNone) {
      std::printf(", %s", std::string(wire::error_name(partition.error_code)).c_str());
    }
    std::printf("\n");
  }
}

// The broker that answered.  kcat asks through the bootstrap connection, which has no number.
struct Answering {
  wire::NodeId id = -1;
  std::string name;
};

Answering answering(client::Client& client, const wire::MetadataResponse& metadata) {
  const std::string& peer = client.any().peer();
  for (const auto& broker : metadata.brokers) {
    if (client::BrokerAddress{broker.host, broker.port}.text() == peer) {
      return {broker.node_id, fmt::format("{}/{}", peer, broker.node_id)};
    }
  }
  return {-1, peer + "/bootstrap"};
}

void print_metadata_json(const Answering& from, const KcatOptions& options,
                         const wire::MetadataResponse& metadata) {
  KcatJson document = {
      {"originating_broker", {{"id", from.id}, {"name", from.name}}},
      {"query", {{"topic", options.topics.empty() ? "*" : options.topics.front()}}},
      {"controllerid", metadata.controller_id}};
  KcatJson& brokers = document["brokers"] = KcatJson::array();
  for (const auto& broker : metadata.brokers) {
    brokers.push_back(
        {{"id", broker.node_id}, {"name", fmt::format("{}:{}", broker.host, broker.port)}});
  }
  KcatJson& topics = document["topics"] = KcatJson::array();
  for (const auto& topic : metadata.topics) topics.push_back(topic_json(topic));
  // Without a line's end, as kcat.
  std::printf("%s", wire::json_text(document).c_str());
}

}  // namespace

int kcat_list(client::Client& client, const KcatOptions& options) {
  std::optional<std::vector<std::string>> topics;
  if (!options.topics.empty()) topics = options.topics;
  auto metadata = client.metadata(topics);
  if (!metadata.ok()) return kcat_failed("Failed to acquire metadata: " + metadata.error().detail);
  for (auto& topic : metadata->topics) {
    std::sort(topic.partitions.begin(), topic.partitions.end(),
              [](const auto& a, const auto& b) { return a.partition_index < b.partition_index; });
  }
  const Answering from = answering(client, *metadata);
  if (options.json) {
    print_metadata_json(from, options, *metadata);
    return 0;
  }
  std::printf("Metadata for %s (from broker %d: %s):\n",
              options.topics.empty() ? "all topics" : options.topics.front().c_str(), from.id,
              from.name.c_str());
  const auto& brokers = metadata->brokers;
  std::printf(" %zu brokers:\n", brokers.size());
  for (const auto& broker : brokers) {
    std::printf("  broker %d at %s:%d%s\n", broker.node_id, broker.host.c_str(), broker.port,
                broker.node_id == metadata->controller_id ? " (controller)" : "");
  }
  std::printf(" %zu topics:\n", metadata->topics.size());
  for (const auto& topic : metadata->topics) print_metadata_topic(topic);
  return 0;
}

// -t topic:partition:timestamp
int kcat_query(client::Client& client, const KcatOptions& options) {
  std::map<client::TopicPartition, wire::TimestampMs> times;
  for (const std::string& text : options.topics) {
    const auto parts = wire::split(text, ':');
    const bool has_all = parts.size() == 3;
    const auto index = has_all ? wire::parse_number<wire::PartitionIndex>(parts[1]) : std::nullopt;
    const auto time = has_all ? wire::parse_number<wire::TimestampMs>(parts[2]) : std::nullopt;
    if (!index || !time) return kcat_failed("-Q takes -t topic:partition:timestamp");
    times[{parts[0], *index}] = *time;
  }
  const auto listed = list_offsets(client, times);
  if (!listed.ok()) return kcat_failed("offsets_for_times failed: " + listed.error().detail);
  KcatJson document = KcatJson::object();
  for (const auto& [partition, answer] : *listed) {
    if (answer.error != wire::ErrorCode::kNone) {
      return kcat_failed(fmt::format("{} [{}]: {}", partition.topic, partition.partition,
                                     client::describe(answer.error)));
    }
    if (options.json) {
      KcatJson& topic = document[partition.topic];
      topic["topic"] = partition.topic;
      topic[std::to_string(partition.partition)] = {{"partition", partition.partition},
                                                    {"offset", answer.offset}};
      continue;
    }
    std::printf("%s [%d] offset %lld\n", partition.topic.c_str(), partition.partition,
                static_cast<long long>(answer.offset));
  }
  if (options.json) std::printf("%s", wire::json_text(document).c_str());
  return 0;
}

}  // namespace cli::shims
