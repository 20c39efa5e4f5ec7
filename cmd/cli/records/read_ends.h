// Which partitions `consume` and `kcat` read, and where they end with -e.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include <fmt/core.h>

#include "cmd/client/records/reader.h"

namespace cli {

// Returns the partition `only` of each topic, or all partitions if that is negative.
// `missing` is the command's message for a topic that lacks the partition.
wire::Result<std::set<client::TopicPartition>> partitions_to_read(
    client::Client& client, const std::vector<std::string>& topics, wire::PartitionIndex only,
    fmt::format_string<std::string_view, wire::PartitionIndex&> missing);

struct ReadEnds {
  client::Positions offsets;
  // An error if a transaction stays open, and keeps records of other producers from the reader.
  wire::Status completeness = {};
};

// The high watermarks.  For a reader of committed records, it waits a few seconds for the transactions
// that are open below them.  A partition in which one stays open ends at its last stable offset.
wire::Result<ReadEnds> find_read_ends(client::Client& client,
                                      const std::set<client::TopicPartition>& partitions,
                                      client::Isolation isolation);

}  // namespace cli
