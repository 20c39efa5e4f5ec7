// Which member serves which partitions, for the interactive queries of Kafka Streams.
#pragma once

#include <vector>

#include "cluster/groups/streams/streams_group.h"
#include "wire/api/streams_group_heartbeat.h"

namespace cluster::groups::streams {

// Adds an entry for each member with an endpoint. REQUIRES: the group has a layout.
void list_endpoints(const StreamsGroup& group,
                    std::vector<wire::StreamsGroupHeartbeatResponse::EndpointToPartitions>& list);

}  // namespace cluster::groups::streams
