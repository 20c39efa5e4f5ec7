// The guards of streams groups. The right to create internal topics is checked when a heartbeat
// finds some missing (cmd/broker/api/streams/streams_topics.h).
#pragma once

#include "cmd/broker/api/access/guard.h"
#include "wire/api/streams_group_describe.h"
#include "wire/api/streams_group_heartbeat.h"
#include "wire/api/streams_group_topology_description_update.h"

namespace api {

Ruling<wire::StreamsGroupHeartbeatResponse> guard(const Access& access,
                                                  wire::StreamsGroupHeartbeatRequest& request);
Ruling<wire::StreamsGroupDescribeResponse> guard(const Access& access,
                                                 wire::StreamsGroupDescribeRequest& request);
Ruling<wire::StreamsGroupTopologyDescriptionUpdateResponse> guard(
    const Access& access, wire::StreamsGroupTopologyDescriptionUpdateRequest& request);

}  // namespace api
