// Handlers of requests to the group coordinator: classic groups and committed offsets.
#pragma once

#include "cmd/broker/api/request_context.h"
#include "wire/api_declarations.h"
#include "wire/base/reply.h"

namespace api {

void handle_offset_commit(RequestContext& context, wire::OffsetCommitRequest request,
                          wire::Reply<wire::OffsetCommitResponse> reply);
void handle_offset_fetch(RequestContext& context, wire::OffsetFetchRequest request,
                         wire::Reply<wire::OffsetFetchResponse> reply);
void handle_find_coordinator(RequestContext& context, wire::FindCoordinatorRequest request,
                             wire::Reply<wire::FindCoordinatorResponse> reply);
void handle_join_group(RequestContext& context, wire::JoinGroupRequest request,
                       wire::Reply<wire::JoinGroupResponse> reply);
void handle_heartbeat(RequestContext& context, wire::HeartbeatRequest request,
                      wire::Reply<wire::HeartbeatResponse> reply);
void handle_describe_groups(RequestContext& context, wire::DescribeGroupsRequest request,
                            wire::Reply<wire::DescribeGroupsResponse> reply);
void handle_offset_delete(RequestContext& context, wire::OffsetDeleteRequest request,
                          wire::Reply<wire::OffsetDeleteResponse> reply);
void handle_consumer_group_heartbeat(RequestContext& context,
                                     wire::ConsumerGroupHeartbeatRequest request,
                                     wire::Reply<wire::ConsumerGroupHeartbeatResponse> reply);
void handle_consumer_group_describe(RequestContext& context,
                                    wire::ConsumerGroupDescribeRequest request,
                                    wire::Reply<wire::ConsumerGroupDescribeResponse> reply);

}  // namespace api
