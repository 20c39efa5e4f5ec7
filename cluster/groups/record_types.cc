#include "cluster/groups/record_types.h"

#include "cluster/groups/group_rows.h"
#include "wire/coordinator/consumer_group_current_member_assignment.h"
#include "wire/coordinator/consumer_group_member_metadata.h"
#include "wire/coordinator/consumer_group_metadata.h"
#include "wire/coordinator/consumer_group_partition_metadata.h"
#include "wire/coordinator/consumer_group_regular_expression.h"
#include "wire/coordinator/consumer_group_target_assignment_member.h"
#include "wire/coordinator/consumer_group_target_assignment_metadata.h"
#include "wire/coordinator/group_metadata.h"
#include "wire/coordinator/share_group_current_member_assignment.h"
#include "wire/coordinator/share_group_member_metadata.h"
#include "wire/coordinator/share_group_metadata.h"
#include "wire/coordinator/share_group_state_partition_metadata.h"
#include "wire/coordinator/share_group_target_assignment_member.h"
#include "wire/coordinator/share_group_target_assignment_metadata.h"
#include "wire/coordinator/streams_group_current_member_assignment.h"
#include "wire/coordinator/streams_group_member_metadata.h"
#include "wire/coordinator/streams_group_metadata.h"
#include "wire/coordinator/streams_group_target_assignment_member.h"
#include "wire/coordinator/streams_group_target_assignment_metadata.h"
#include "wire/coordinator/streams_group_topology.h"

namespace cluster::groups {
namespace {

constexpr int kHasName = 1;
constexpr int kMakesGroup = 2;

template <typename Value>
bool parses_as(std::string_view bytes) {
  Value value;
  return decode_value(bytes, value);
}

template <typename Value>
constexpr GroupRecordType record_type(GroupType group_type, int traits = 0) {
  return {Value::kApiKey, group_type, (traits & kHasName) != 0, (traits & kMakesGroup) != 0,
          parses_as<Value>};
}

constexpr GroupRecordType kGroupRecordTypes[] = {
    record_type<wire::GroupMetadataValue>(GroupType::kClassic, kMakesGroup),

    record_type<wire::ConsumerGroupCurrentMemberAssignmentValue>(GroupType::kConsumer, kHasName),
    record_type<wire::ConsumerGroupTargetAssignmentMemberValue>(GroupType::kConsumer, kHasName),
    record_type<wire::ConsumerGroupTargetAssignmentMetadataValue>(GroupType::kConsumer),
    record_type<wire::ConsumerGroupMemberMetadataValue>(GroupType::kConsumer,
                                                        kHasName | kMakesGroup),
    record_type<wire::ConsumerGroupRegularExpressionValue>(GroupType::kConsumer, kHasName),
    record_type<wire::ConsumerGroupPartitionMetadataValue>(GroupType::kConsumer),
    record_type<wire::ConsumerGroupMetadataValue>(GroupType::kConsumer, kMakesGroup),

    record_type<wire::ShareGroupCurrentMemberAssignmentValue>(GroupType::kShare, kHasName),
    record_type<wire::ShareGroupTargetAssignmentMemberValue>(GroupType::kShare, kHasName),
    record_type<wire::ShareGroupTargetAssignmentMetadataValue>(GroupType::kShare),
    record_type<wire::ShareGroupMemberMetadataValue>(GroupType::kShare, kHasName | kMakesGroup),
    record_type<wire::ShareGroupStatePartitionMetadataValue>(GroupType::kShare, kMakesGroup),
    record_type<wire::ShareGroupMetadataValue>(GroupType::kShare, kMakesGroup),

    record_type<wire::StreamsGroupCurrentMemberAssignmentValue>(GroupType::kStreams, kHasName),
    record_type<wire::StreamsGroupTargetAssignmentMemberValue>(GroupType::kStreams, kHasName),
    record_type<wire::StreamsGroupTargetAssignmentMetadataValue>(GroupType::kStreams),
    record_type<wire::StreamsGroupMemberMetadataValue>(GroupType::kStreams, kHasName | kMakesGroup),
    record_type<wire::StreamsGroupMetadataValue>(GroupType::kStreams, kMakesGroup),
    record_type<wire::StreamsGroupTopologyValue>(GroupType::kStreams, kMakesGroup),
};

}  // namespace

std::span<const GroupRecordType> group_record_types() {
  return kGroupRecordTypes;
}

const GroupRecordType* find_record_type(int16_t id) {
  for (const GroupRecordType& type : kGroupRecordTypes) {
    if (type.id == id) return &type;
  }
  return nullptr;
}

}  // namespace cluster::groups
