// Handlers of requests to the group coordinator: classic groups and committed offsets.
//
// Each is in the file that is named as its API.  A header a family, so that a change of one does
// not compile all handlers again.
#pragma once

#include "cmd/broker/api/request_context.h"
#include "wire/base/reply.h"

namespace wire {
struct ConsumerGroupDescribeRequest;
struct ConsumerGroupDescribeResponse;
struct ConsumerGroupHeartbeatRequest;
struct ConsumerGroupHeartbeatResponse;
struct DeleteGroupsRequest;
struct DeleteGroupsResponse;
struct DescribeGroupsRequest;
struct DescribeGroupsResponse;
struct FindCoordinatorRequest;
struct FindCoordinatorResponse;
struct HeartbeatRequest;
struct HeartbeatResponse;
struct JoinGroupRequest;
struct JoinGroupResponse;
struct LeaveGroupRequest;
struct LeaveGroupResponse;
struct ListGroupsRequest;
struct ListGroupsResponse;
struct OffsetCommitRequest;
struct OffsetCommitResponse;
struct OffsetDeleteRequest;
struct OffsetDeleteResponse;
struct OffsetFetchRequest;
struct OffsetFetchResponse;
struct SyncGroupRequest;
struct SyncGroupResponse;
}  // namespace wire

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
void handle_leave_group(RequestContext& context, wire::LeaveGroupRequest request,
                        wire::Reply<wire::LeaveGroupResponse> reply);
void handle_sync_group(RequestContext& context, wire::SyncGroupRequest request,
                       wire::Reply<wire::SyncGroupResponse> reply);
void handle_describe_groups(RequestContext& context, wire::DescribeGroupsRequest request,
                            wire::Reply<wire::DescribeGroupsResponse> reply);
void handle_list_groups(RequestContext& context, wire::ListGroupsRequest request,
                        wire::Reply<wire::ListGroupsResponse> reply);
void handle_delete_groups(RequestContext& context, wire::DeleteGroupsRequest request,
                          wire::Reply<wire::DeleteGroupsResponse> reply);
void handle_offset_delete(RequestContext& context, wire::OffsetDeleteRequest request,
                          wire::Reply<wire::OffsetDeleteResponse> reply);
void handle_consumer_group_heartbeat(RequestContext& context,
                                     wire::ConsumerGroupHeartbeatRequest request,
                                     wire::Reply<wire::ConsumerGroupHeartbeatResponse> reply);
void handle_consumer_group_describe(RequestContext& context,
                                    wire::ConsumerGroupDescribeRequest request,
                                    wire::Reply<wire::ConsumerGroupDescribeResponse> reply);

}  // namespace api
