// The topics of a simulated cluster. The name of a topic says what may remove its records.
#pragma once

#include <compare>
#include <string>
#include <string_view>

#include "wire/base/types.h"
#include "wire/base/uuid.h"

namespace sim {

// Keeps all records. Groups commit offsets of this topic.
inline constexpr char kLastingTopic[] = "lasting";
// Gets records only at the beginning, so that its followers stay caught up without work.
inline constexpr char kIdleTopic[] = "idle";
// Has short retention, and DeleteRecords.
inline constexpr char kStreamTopic[] = "stream";
inline constexpr char kCompactedTopic[] = "table";
// cleanup.policy=compact,delete
inline constexpr char kWindowedTopic[] = "table-stream";
// Topics with this prefix are deleted and created again.
inline constexpr char kPassingPrefix[] = "passing-";
// Its coordinator deletes the records that it needs no more.
inline constexpr char kShareStateTopic[] = "__share_group_state";

inline bool is_internal(std::string_view topic) {
  return topic.starts_with("__");
}
inline bool is_compacted(std::string_view topic) {
  return topic.starts_with(kCompactedTopic) ||
         (is_internal(topic) && topic != "__cluster_metadata" && topic != kShareStateTopic);
}
inline bool has_retention(std::string_view topic) {
  return topic.ends_with(kStreamTopic);
}
inline bool may_delete_records(std::string_view topic) {
  return has_retention(topic) || topic.starts_with(kPassingPrefix) || topic == kIdleTopic;
}

// By topic id: a topic that is created again is another topic.
struct PartitionKey {
  wire::Uuid topic;
  wire::PartitionIndex index = 0;

  auto operator<=>(const PartitionKey&) const = default;
};

struct ChosenPartition {
  PartitionKey key;
  std::string topic;

  std::string name() const { return topic + "-" + std::to_string(key.index); }
};

}  // namespace sim
