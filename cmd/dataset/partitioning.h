// partitioning/TOPIC.json: how the keys of an exported topic were spread over its partitions.
//
// A line of an export names its partition, because producers may choose any.  This file lets an
// import tell an edited key from one that its producer has placed, and find the key's partition.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "cmd/client/records/partitioner.h"
#include "wire/base/result.h"
#include "wire/base/types.h"

namespace dataset {

using client::Partitioner;

// REQUIRES: partitions > 0.
inline wire::PartitionIndex partition_by(Partitioner partitioner, std::string_view key,
                                         int32_t partitions) {
  return client::partition_of_key(partitioner, key, static_cast<size_t>(partitions));
}

struct Partitioning {
  int32_t partitions = 0;
  // Each of these puts every exported key where it was.  A few keys may fit several by chance.
  std::vector<Partitioner> partitioners;
  // Without a partitioner, these are the checksums of the keys with their partitions.  The set is
  // empty if the keys were too many.
  std::set<uint32_t> key_checksums;

  // Returns false only if the export cannot have had this key in this partition.
  bool may_have_had(std::string_view key, wire::PartitionIndex partition) const;
};

// Finds the partitioning of the records that an export writes.
class PartitioningSurvey {
 public:
  static constexpr size_t kChecksumsMax = 10'000;

  explicit PartitioningSurvey(int32_t partitions);

  void add(std::string_view key, wire::PartitionIndex partition);
  // Returns nothing if no record had a key.
  std::optional<Partitioning> result() const;

 private:
  Partitioning found_;
};

// INVALID_REQUEST says what is wrong.
wire::Result<Partitioning> parse_partitioning(std::string_view text);
std::string partitioning_text(const Partitioning& partitioning);

}  // namespace dataset
