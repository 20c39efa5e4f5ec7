// The handler of the request by which clients find brokers and topics.
#pragma once

#include "cmd/broker/api/request_context.h"
#include "wire/api_declarations.h"
#include "wire/base/reply.h"

namespace api {

void handle_metadata(RequestContext& context, wire::MetadataRequest request,
                     wire::Reply<wire::MetadataResponse> reply);

}  // namespace api
