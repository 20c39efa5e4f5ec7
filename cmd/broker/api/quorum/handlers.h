// The handler that describes the metadata quorum (KRaft).  Its other requests are in passed_on.h.
#pragma once

#include "cmd/broker/api/request_context.h"
#include "wire/api_declarations.h"
#include "wire/base/reply.h"

namespace api {

void handle_describe_quorum(RequestContext& context, wire::DescribeQuorumRequest request,
                            wire::Reply<wire::DescribeQuorumResponse> reply);

}  // namespace api
