#include "cmd/dataset/partitioning.h"

#include <algorithm>

#include <fmt/core.h>

#include "cmd/dataset/manifest.h"
#include "wire/base/crc32c.h"

namespace dataset {
namespace {

uint32_t checksum_of_key(std::string_view key, wire::PartitionIndex partition) {
  return wire::crc32c({reinterpret_cast<const uint8_t*>(key.data()), key.size()}) +
         static_cast<uint32_t>(partition);
}

}  // namespace

bool Partitioning::may_have_had(std::string_view key, wire::PartitionIndex partition) const {
  // librdkafka sends an empty key to any partition.
  if (key.empty()) return true;
  if (partitioners.empty())
    return key_checksums.empty() || key_checksums.contains(checksum_of_key(key, partition));
  return std::ranges::all_of(partitioners, [&](Partitioner hash) {
    return partition_by(hash, key, partitions) == partition;
  });
}

PartitioningSurvey::PartitioningSurvey(int32_t partitions)
    : found_{partitions, {client::kPartitioners.begin(), client::kPartitioners.end()}, {}} {}

void PartitioningSurvey::add(std::string_view key, wire::PartitionIndex partition) {
  if (key.empty()) return;
  std::erase_if(found_.partitioners, [&](Partitioner hash) {
    return partition_by(hash, key, found_.partitions) != partition;
  });
  if (found_.key_checksums.size() <= kChecksumsMax)
    found_.key_checksums.insert(checksum_of_key(key, partition));
}

std::optional<Partitioning> PartitioningSurvey::result() const {
  if (found_.key_checksums.empty()) return std::nullopt;
  Partitioning result = found_;
  if (!result.partitioners.empty() || result.key_checksums.size() > kChecksumsMax)
    result.key_checksums.clear();
  return result;
}

wire::Result<Partitioning> parse_partitioning(std::string_view text) {
  const auto root = wire::Json::parse(text, wire::Json::Comments::kSkip);
  if (!root) return root.error();
  const int64_t partitions = (*root)["partitions"].integer().value_or(0);
  if (partitions < 1 || partitions > kPartitionsMax || !(*root)["partitioners"].is_array()) {
    return schema::invalid(
        fmt::format(R"(it needs "partitions", a number from 1 to {}, and "partitioners", a list)",
                    kPartitionsMax));
  }
  Partitioning parsed{static_cast<int32_t>(partitions), {}, {}};
  for (const wire::Json& name : (*root)["partitioners"].items()) {
    const auto hash = client::partitioner_by_name(name.text());
    if (!hash) {
      return schema::invalid(fmt::format(
          R"(a partitioner is "murmur2", "crc32" or "fnv1a", not {})", wire::excerpt(name)));
    }
    if (std::ranges::count(parsed.partitioners, *hash) == 0) parsed.partitioners.push_back(*hash);
  }
  for (const wire::Json& checksum : (*root)["key_checksums"].items()) {
    const int64_t number = checksum.integer().value_or(-1);
    if (number < 0 || number > UINT32_MAX)
      return schema::invalid(fmt::format("{} is no checksum", wire::excerpt(checksum)));
    parsed.key_checksums.insert(static_cast<uint32_t>(number));
  }
  return parsed;
}

std::string partitioning_text(const Partitioning& partitioning) {
  wire::JsonWriter json;
  json.object().field("partitions", partitioning.partitions).array("partitioners");
  for (const Partitioner hash : partitioning.partitioners)
    json.value(client::partitioner_name(hash));
  json.end();
  if (!partitioning.key_checksums.empty()) json.array("key_checksums");
  for (const uint32_t checksum : partitioning.key_checksums) json.value(int64_t{checksum});
  return json.take() + "\n";
}

}  // namespace dataset
