// The records of a consumer group in `__consumer_offsets`, as Apache Kafka writes them.
#pragma once

#include <memory>
#include <string_view>

#include "cluster/groups/consumer/consumer_group.h"
#include "cluster/groups/group_rows.h"

namespace cluster::groups::consumer {

// Each adds the record of the present state.
void add_epoch_record(Records& records, const ConsumerGroup& group);
void add_assignment_epoch_record(Records& records, const ConsumerGroup& group);
void add_metadata_record(Records& records, const ConsumerGroup& group, const Member& member);
void add_target_record(Records& records, const ConsumerGroup& group, const Member& member);
void add_current_record(Records& records, const ConsumerGroup& group, const Member& member);

// Apache Kafka's coordinator refuses to load them in another order.
void add_member_tombstones(Records& records, const ConsumerGroup& group,
                           std::string_view member_id);

std::unique_ptr<ConsumerGroup> restore_group(const GroupRows& rows);

}  // namespace cluster::groups::consumer
