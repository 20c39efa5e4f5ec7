// The broker's side of cmd/client/admin/read_marks.h: it notes where consumers begin to read.
//
// The marks are in the ClientRegistry, so they exist only with the console.  All of it runs on shard 0.
#pragma once

#include <string_view>

#include "wire/api/describe_configs.h"
#include "wire/api/fetch.h"
#include "wire/api/offset_fetch.h"

namespace api {

struct RequestContext;
struct Services;

// REQUIRES for both: the services have a ClientRegistry.
void watch_fetch(const RequestContext& context, const wire::FetchRequest& request);
void watch_offset_lookup(const Services& services, std::string_view client_id,
                         const wire::OffsetFetchResponse::OffsetFetchResponseGroup& found);

// Adds the marks to `result`, if the resource asks for them.
void describe_reads(const Services& services,
                    const wire::DescribeConfigsRequest::DescribeConfigsResource& resource,
                    wire::DescribeConfigsResponse::DescribeConfigsResult& result);

}  // namespace api
