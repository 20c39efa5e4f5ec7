// Guards of the APIs of groups and committed offsets (guard.h).
#pragma once

#include "cmd/broker/api/access/guard.h"
#include "wire/api/consumer_group_describe.h"
#include "wire/api/consumer_group_heartbeat.h"
#include "wire/api/delete_groups.h"
#include "wire/api/describe_groups.h"
#include "wire/api/find_coordinator.h"
#include "wire/api/list_groups.h"
#include "wire/api/offset_commit.h"
#include "wire/api/offset_delete.h"
#include "wire/api/offset_fetch.h"
#include "wire/api/sync_group.h"

namespace api {

Ruling<wire::OffsetCommitResponse> guard(const Access& access, wire::OffsetCommitRequest& request);
Ruling<wire::SyncGroupResponse> guard(const Access& access, wire::SyncGroupRequest& request);
Ruling<wire::OffsetFetchResponse> guard(const Access& access, wire::OffsetFetchRequest& request);
Ruling<wire::OffsetDeleteResponse> guard(const Access& access, wire::OffsetDeleteRequest& request);
Ruling<wire::FindCoordinatorResponse> guard(const Access& access,
                                            wire::FindCoordinatorRequest& request);
Ruling<wire::DescribeGroupsResponse> guard(const Access& access,
                                           wire::DescribeGroupsRequest& request);
Ruling<wire::ConsumerGroupHeartbeatResponse> guard(const Access& access,
                                                   wire::ConsumerGroupHeartbeatRequest& request);
Ruling<wire::ConsumerGroupDescribeResponse> guard(const Access& access,
                                                  wire::ConsumerGroupDescribeRequest& request);
Ruling<wire::ListGroupsResponse> guard(const Access& access, wire::ListGroupsRequest& request);
Ruling<wire::DeleteGroupsResponse> guard(const Access& access, wire::DeleteGroupsRequest& request);

}  // namespace api
