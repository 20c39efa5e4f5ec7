// The broker's side of cmd/client/admin/read_marks.h: it notes where consumers begin to read.
//
// The marks are in the ClientRegistry, so they exist only with the console.  All of it runs on shard 0.
#pragma once

#include <string>
#include <string_view>

#include "wire/api/consumer_group_heartbeat.h"
#include "wire/api/describe_configs.h"
#include "wire/api/fetch.h"
#include "wire/api/join_group.h"
#include "wire/api/offset_fetch.h"
#include "wire/base/reply.h"

namespace api {

struct RequestContext;
struct Services;

// REQUIRES for these four: the services have a ClientRegistry.
void watch_fetch(const RequestContext& context, const wire::FetchRequest& request);
void watch_offset_lookup(const Services& services, std::string_view client_id,
                         const wire::OffsetFetchResponse::OffsetFetchResponseGroup& found);
// These wrap the reply, to note when the group hands out partitions.
void watch_assignment(const Services& services, const std::string& group_id,
                      wire::Reply<wire::JoinGroupResponse>& reply);
void watch_assignment(const Services& services, const std::string& group_id,
                      wire::Reply<wire::ConsumerGroupHeartbeatResponse>& reply);

// Adds the marks to `result`, if the resource asks for them.
void describe_reads(const Services& services,
                    const wire::DescribeConfigsRequest::DescribeConfigsResource& resource,
                    wire::DescribeConfigsResponse::DescribeConfigsResult& result);

}  // namespace api
