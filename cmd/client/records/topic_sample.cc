#include "cmd/client/records/topic_sample.h"

#include <algorithm>
#include <cmath>
#include <functional>
#include <set>
#include <string_view>
#include <tuple>
#include <vector>

namespace client {
namespace {

struct SampledTopic {
  size_t partition_count = 0;
  std::set<TopicPartition> led_partitions;
};

SampledTopic describe_sampled_topic(Client& client, const std::string& topic) {
  const auto metadata = client.metadata(std::vector<std::string>{topic});
  if (!metadata || metadata->topics.empty()) return {};
  const auto& partitions = metadata->topics.front().partitions;
  SampledTopic found;
  found.partition_count = partitions.size();
  for (const auto& partition : partitions) {
    if (partition.leader_id != wire::kNoNode)
      found.led_partitions.insert({topic, partition.partition_index});
  }
  return found;
}

// Returns where the newest records begin, in a few partitions that have any.
Positions sample_positions(Client& client, const std::set<TopicPartition>& partitions) {
  constexpr size_t kPartitionsReadMax = 8;
  constexpr int64_t kRecordsReadMax = 20;
  if (partitions.empty()) return {};
  const auto list = [&](StartPosition::Kind kind) {
    return available_offsets(client, partitions, {kind}, Isolation::kReadUncommitted);
  };
  const auto begins = list(StartPosition::Kind::kEarliest);
  const auto ends = begins ? list(StartPosition::Kind::kLatest) : begins;
  if (!ends) return {};
  Positions positions;
  for (const auto& [partition, end] : *ends) {
    const wire::Offset begin = begins->at(partition);
    if (begin >= 0 && begin < end && positions.size() < kPartitionsReadMax)
      positions[partition] = std::max(begin, end - kRecordsReadMax);
  }
  return positions;
}

void sample_partitions(Client& client, const std::set<TopicPartition>& partitions,
                       absl::FunctionRef<void(const FetchedRecord&)> visit) {
  // A broker returns a batch above this size only for the first partition of a request.
  constexpr int32_t kPartitionBytes = 1 << 20;
  const Positions positions = sample_positions(client, partitions);
  if (positions.empty()) return;
  RecordReader reader(client, {.max_wait_ms = 0,
                               .partition_fetch_bytes = kPartitionBytes,
                               .may_reset = false,
                               .is_bounded = true});
  reader.assign(positions);
  std::ignore = reader.poll([visit](const FetchedRecord& fetched) {
    visit(fetched);
    return true;
  });
}

}  // namespace

void sample_topic(Client& client, const std::string& topic,
                  absl::FunctionRef<void(const FetchedRecord&)> visit) {
  sample_partitions(client, describe_sampled_topic(client, topic).led_partitions, visit);
}

std::optional<Partitioner> partitioner_of_topic(Client& client, const std::string& topic) {
  const SampledTopic found = describe_sampled_topic(client, topic);
  if (found.partition_count < 2) return std::nullopt;
  std::vector<Partitioner> fitting(kPartitioners.begin(), kPartitioners.end());
  std::set<size_t> key_hashes;
  sample_partitions(client, found.led_partitions, [&](const FetchedRecord& fetched) {
    // librdkafka sends an empty key to any partition.
    const std::string_view key = fetched.record.key.value_or("");
    if (key.empty()) return;
    key_hashes.insert(std::hash<std::string_view>()(key));
    std::erase_if(fitting, [&](Partitioner partitioner) {
      return partition_of_key(partitioner, key, found.partition_count) !=
             fetched.partition.partition;
    });
  });
  // A few keys fit some partitioner by chance, also if their producer has chosen the partitions itself.
  constexpr size_t kKeysMin = 3;
  constexpr double kPlacementsMin = 16;
  const double placements = std::pow(found.partition_count, key_hashes.size());
  if (key_hashes.size() < kKeysMin || placements < kPlacementsMin || fitting.empty())
    return std::nullopt;
  return fitting.front();
}

}  // namespace client
