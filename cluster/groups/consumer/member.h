// A member of a consumer group (KIP-848): its subscription, what it owns, and what it shall own.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/groups/assignment/partition_set.h"
#include "wire/coordinator/consumer_group_member_metadata.h"

namespace cluster::groups::consumer {

// Its topic names are sorted, each once.  Start from blank_metadata(): the record's own defaults
// describe a static classic member.
using MemberMetadata = wire::ConsumerGroupMemberMetadataValue;
using MemberMetadataPtr = std::shared_ptr<const MemberMetadata>;

const MemberMetadataPtr& blank_metadata();
void sort_topic_names(std::vector<std::string>& names);
// Empty if there is none.
std::string_view regex_of(const MemberMetadata& metadata);

// The numbers are those of the records.
enum class MemberState : int8_t {
  kStable = 0,
  kUnrevokedPartitions = 1,   // it must revoke partitions before it gets the next epoch
  kUnreleasedPartitions = 2,  // it waits for partitions that others must revoke
  kUnknown = 127,             // written by a later release
};

// Partitions, each with the member epoch at which it was assigned (KIP-1251).
struct OwnedPartitions {
  PartitionSet partitions;
  std::vector<int32_t> epochs;  // in the order of `partitions`

  static OwnedPartitions since(int32_t epoch, PartitionSet partitions);
  int32_t epoch_of(const TopicIdPartition& partition, int32_t otherwise) const;

  bool operator==(const OwnedPartitions&) const = default;
};

struct CurrentAssignment {
  int32_t epoch = 0;
  int32_t previous_epoch = -1;
  MemberState state = MemberState::kStable;
  OwnedPartitions assigned;
  OwnedPartitions revoking;  // pending revocation

  // No other member may get these.
  PartitionSet held() const { return assigned.partitions | revoking.partitions; }

  bool operator==(const CurrentAssignment&) const = default;
};

struct Member {
  std::string id;
  // Shared, so that an assignment on another thread needs no copy of the subscriptions.
  MemberMetadataPtr metadata = blank_metadata();
  CurrentAssignment current;
  PartitionSet target;
  bool has_target_record = false;

  bool is_classic() const { return metadata->classic_member_metadata.has_value(); }
  bool is_reconciled_to(int32_t assignment_epoch) const {
    return current.state == MemberState::kStable && current.epoch == assignment_epoch;
  }
};

}  // namespace cluster::groups::consumer
