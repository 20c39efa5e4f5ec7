// The types of records in `__consumer_offsets` that groups are made of.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "cluster/groups/group.h"

namespace cluster::groups {

struct GroupRecordType {
  int16_t id;
  GroupType group_type;
  bool has_name;     // one for each member or regular expression, not one for the group
  bool makes_group;  // a group of this type exists if it has such a record
  bool (*parses)(std::string_view value);
};

// Those of one type of groups are in the order in which Apache Kafka's coordinator must see their
// tombstones: it fails to load a partition that has another order.
std::span<const GroupRecordType> group_record_types();
// Null for offsets and unknown types.
const GroupRecordType* find_record_type(int16_t id);

}  // namespace cluster::groups
