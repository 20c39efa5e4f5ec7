#include "cmd/dataset/import/key_placement.h"

#include <algorithm>

#include <fmt/core.h>

#include "cmd/dataset/progress.h"

namespace dataset {
namespace {

wire::Error misplacement(std::string detail) {
  return {wire::ErrorCode::kPolicyViolation, std::move(detail)};
}

}  // namespace

int32_t KeyPlacement::source_partitions() const {
  return options_.source ? options_.source->partitions : options_.stated_partitions;
}

bool KeyPlacement::is_resized() const {
  return options_.partitions > 0 && source_partitions() > 0 &&
         options_.partitions != source_partitions();
}

Partitioner KeyPlacement::partitioner() const {
  const bool is_known = options_.source && !options_.source->partitioners.empty();
  return options_.partitioner.value_or(is_known ? std::ranges::min(options_.source->partitioners)
                                                : Partitioner::kMurmur2);
}

wire::PartitionIndex KeyPlacement::likely_partition(std::string_view key) const {
  return options_.partitions < 1 ? -1 : partition_by(partitioner(), key, options_.partitions);
}

wire::Status KeyPlacement::check_resizing() const {
  const bool is_seed = options_.purpose == Purpose::kSeed;
  const bool is_asked = options_.misplaced == MisplacedKeys::kRepartition ||
                        options_.partitions == options_.stated_partitions;
  if (is_asked && !options_.has_groups) return {};
  const std::string found = fmt::format(
      "the topic has {}, but its records are from {}, so producers would send a key to another "
      "partition than its records are in",
      counted(options_.partitions, "partition"), source_partitions());
  if (is_seed) {
    return misplacement(fmt::format(
        R"({}. Create it with {}, or give it "partitions": {} and no "groups" in odradek.json)",
        found, counted(source_partitions(), "partition"), options_.partitions));
  }
  return misplacement(fmt::format(
      "{}. Give --repartition{} to place the keys anew, or {}", found,
      options_.has_groups ? " and --no-groups" : "",
      is_shrunk() ? fmt::format("give the topic {}", counted(source_partitions(), "partition"))
                  : "--keep-partitions"));
}

wire::Result<wire::PartitionIndex> KeyPlacement::own_partition(std::string_view key) const {
  const wire::PartitionIndex likely = likely_partition(key);
  if (options_.partitioner || options_.misplaced == MisplacedKeys::kRepartition ||
      options_.partitions <= 1)
    return likely;
  const auto agrees = [&](Partitioner hash) {
    return partition_by(hash, key, options_.partitions) == likely;
  };
  if (options_.source && !options_.source->partitioners.empty() &&
      std::ranges::all_of(options_.source->partitioners, agrees))
    return likely;
  const char* const keeping = is_shrunk() ? "give the topic as many partitions as its source had"
                              : options_.purpose == Purpose::kSeed ? "delete that file"
                                                                   : "give --keep-partitions";
  return misplacement(fmt::format(
      R"({0}, and the export does not show which partition producers choose for this key. Set )"
      R"("partitioners" in {1} to ["murmur2"] for Java, ["crc32"] for librdkafka or ["fnv1a"] for )"
      R"(Sarama. To keep the partition of each line, {2})",
      is_resized() ? "the number of partitions has changed" : "the key or its partition is edited",
      options_.source_path, keeping));
}

wire::Result<bool> KeyPlacement::place(FileRecord& next) const {
  client::OutgoingRecord& record = next.record;
  const wire::PartitionIndex named = record.partition;
  const bool keeps = options_.misplaced == MisplacedKeys::kKeep;
  if (!record.key) {
    // The position of a group counts the records of a partition, so they must be known in advance.
    if (named < 0 && options_.has_groups) record.partition = 0;
    if (keeps || !is_resized() || named < options_.partitions) return false;
    if (auto checked = check_resizing(); !checked) return checked.error();
    record.partition = named % options_.partitions;
    return true;
  }
  const bool is_bound = named >= 0 || options_.has_groups;
  if (is_bound && is_resized() && !keeps) {
    if (auto checked = check_resizing(); !checked) return checked.error();
  }
  if (named < 0) {
    if (options_.has_groups || options_.source) record.partition = likely_partition(*record.key);
    return false;
  }
  if (keeps ||
      (!is_resized() && (!options_.source || options_.source->may_have_had(*record.key, named))))
    return false;
  const auto own = own_partition(*record.key);
  if (!own) return own.error();
  record.partition = *own;
  if (*own == named) return false;
  // The group's position stays in the old partition.
  next.notes.position.reset();
  return true;
}

}  // namespace dataset
