// The handlers of streams groups (KIP-1071).
#pragma once

#include "cmd/broker/api/request_context.h"
#include "wire/api/streams_group_describe.h"
#include "wire/api/streams_group_heartbeat.h"
#include "wire/api/streams_group_topology_description_update.h"
#include "wire/base/reply.h"

namespace api {

void handle_streams_group_heartbeat(RequestContext& context,
                                    wire::StreamsGroupHeartbeatRequest request,
                                    wire::Reply<wire::StreamsGroupHeartbeatResponse> reply);
void handle_streams_group_describe(RequestContext& context,
                                   wire::StreamsGroupDescribeRequest request,
                                   wire::Reply<wire::StreamsGroupDescribeResponse> reply);
void handle_streams_group_topology_description_update(
    RequestContext& context, wire::StreamsGroupTopologyDescriptionUpdateRequest request,
    wire::Reply<wire::StreamsGroupTopologyDescriptionUpdateResponse> reply);

}  // namespace api
