// How a client asks a broker of Odradek where consumers have begun to read.
//
// No response of Kafka tells a group that has read to the end from one that has begun there.  The client
// sends DescribeConfigs with kReadsKey alone, as for the members that a group waits for (waits_key.h).
// Each entry of the response is a mark: its name is the topic, and its value is mark_text().
//
//   resource   broker        has a mark for
//   a group    coordinator   each partition and client id whose committed offset was looked up
//   a topic    leader        each partition and connection that has fetched
//
// Only brokers with the console have marks, and only those of a partition's current leader epoch.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "cmd/client/admin/topic_partition.h"
#include "wire/base/result.h"
#include "wire/base/types.h"

namespace client {

class Client;

inline constexpr std::string_view kReadsKey = "odradek.reads";

struct ReadMark {
  wire::PartitionIndex partition = 0;
  uint32_t client = 0;  // client_id_hash()
  // What the first lookup has found, or the lowest offset that was fetched.
  wire::Offset offset = wire::kNoOffset;
  wire::TimestampMs first_ms = 0;
  wire::TimestampMs last_ms = 0;
  bool is_connected = false;  // of fetches only

  bool operator==(const ReadMark&) const = default;
};
using ReadMarks = std::map<TopicPartition, std::vector<ReadMark>>;

// A mark has a fixed size, and does not disclose the names of clients.
uint32_t client_id_hash(std::string_view client_id);
// The members of the mark as numbers, with blanks between them.
std::string mark_text(const ReadMark& mark);
std::optional<ReadMark> parse_mark(std::string_view text);

// Both are empty if the broker does not tell, as Apache Kafka.
wire::Result<ReadMarks> offset_lookups(Client& client, wire::NodeId coordinator,
                                       const std::string& group);
wire::Result<ReadMarks> fetch_marks(Client& client, wire::NodeId leader,
                                    const std::set<std::string>& topics);

}  // namespace client
