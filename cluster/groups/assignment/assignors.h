// The broker's assignors (KIP-848, KIP-932). Each is a pure function that cannot fail.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "cluster/groups/assignment/partition_set.h"
#include "wire/base/uuid.h"

namespace cluster::groups {

inline constexpr std::string_view kUniformAssignor = "uniform";
inline constexpr std::string_view kRangeAssignor = "range";
inline constexpr std::string_view kSimpleAssignor = "simple";

// Its views and pointers must stay valid during the call of an assignor.
struct AssignmentSpec {
  struct Topic {
    wire::Uuid id;
    int32_t partition_count = 0;
  };
  struct Member {
    std::string_view member_id;
    std::optional<std::string_view> instance_id;
    uint32_t subscription = 0;  // index into `subscriptions`
    // The member's last target assignment, or null. It may name partitions that no longer exist.
    const PartitionSet* previous = nullptr;
  };

  // In any order, each once.
  std::vector<Topic> topics;
  // Indexes into `topics`, in any order, each once. Members with equal subscriptions should share
  // an entry: the time grows with the total size of the entries.
  std::vector<std::vector<uint32_t>> subscriptions;
  std::vector<Member> members;
  // If set, only these partitions are assigned: those whose share state is initialized.
  const PartitionSet* assignable = nullptr;
};

// The target assignment of each member, in the order of AssignmentSpec::members.
using TargetAssignment = std::vector<PartitionSet>;

// Each subscribed partition gets one owner. No other subscriber of its topic has two partitions
// fewer than the owner. Partitions move only for that balance.
TargetAssignment assign_uniform(const AssignmentSpec& spec);

// Each topic is cut into ranges for its subscribers: static members by instance id, then the others
// by member id. Topics with equal partition counts and subscribers are co-partitioned.
TargetAssignment assign_range(const AssignmentSpec& spec);

// For share groups. Each partition gets ceil(members / partitions) members, and the members' counts
// differ by one at most. If the subscriptions differ, this holds for each topic by itself.
TargetAssignment assign_simple(const AssignmentSpec& spec);

}  // namespace cluster::groups
