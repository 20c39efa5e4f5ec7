// The handlers of the APIs for the members and offsets of share groups, and their guards.
#pragma once

#include "cmd/broker/api/access/guard.h"
#include "cmd/broker/api/request_context.h"
#include "wire/api/alter_share_group_offsets.h"
#include "wire/api/delete_share_group_offsets.h"
#include "wire/api/describe_share_group_offsets.h"
#include "wire/api/share_group_describe.h"
#include "wire/api/share_group_heartbeat.h"
#include "wire/base/reply.h"

namespace api {

// A request with another id is refused before its topics are authorized.
bool has_valid_member_id(const wire::ShareGroupHeartbeatRequest& request);

// Without a client, for /metrics.
void describe_share_group_offsets(Services& services,
                                  wire::DescribeShareGroupOffsetsRequest request,
                                  wire::Reply<wire::DescribeShareGroupOffsetsResponse> reply);

void handle_share_group_heartbeat(RequestContext& context, wire::ShareGroupHeartbeatRequest request,
                                  wire::Reply<wire::ShareGroupHeartbeatResponse> reply);
void handle_share_group_describe(RequestContext& context, wire::ShareGroupDescribeRequest request,
                                 wire::Reply<wire::ShareGroupDescribeResponse> reply);
void handle_describe_share_group_offsets(
    RequestContext& context, wire::DescribeShareGroupOffsetsRequest request,
    wire::Reply<wire::DescribeShareGroupOffsetsResponse> reply);
void handle_alter_share_group_offsets(RequestContext& context,
                                      wire::AlterShareGroupOffsetsRequest request,
                                      wire::Reply<wire::AlterShareGroupOffsetsResponse> reply);
void handle_delete_share_group_offsets(RequestContext& context,
                                       wire::DeleteShareGroupOffsetsRequest request,
                                       wire::Reply<wire::DeleteShareGroupOffsetsResponse> reply);

Ruling<wire::ShareGroupHeartbeatResponse> guard(const Access& access,
                                                wire::ShareGroupHeartbeatRequest& request);
Ruling<wire::ShareGroupDescribeResponse> guard(const Access& access,
                                               wire::ShareGroupDescribeRequest& request);
Ruling<wire::DescribeShareGroupOffsetsResponse> guard(
    const Access& access, wire::DescribeShareGroupOffsetsRequest& request);
Ruling<wire::AlterShareGroupOffsetsResponse> guard(const Access& access,
                                                   wire::AlterShareGroupOffsetsRequest& request);
Ruling<wire::DeleteShareGroupOffsetsResponse> guard(const Access& access,
                                                    wire::DeleteShareGroupOffsetsRequest& request);

}  // namespace api
