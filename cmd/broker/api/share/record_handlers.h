// The handlers of ShareFetch and ShareAcknowledge.  They check the ACLs themselves, because a session
// has partitions that its requests do not name.
#pragma once

#include "cmd/broker/api/request_context.h"
#include "wire/api_declarations.h"
#include "wire/base/reply.h"

namespace api {

void handle_share_fetch(RequestContext& context, wire::ShareFetchRequest request,
                        wire::Reply<wire::ShareFetchResponse> reply);
void handle_share_acknowledge(RequestContext& context, wire::ShareAcknowledgeRequest request,
                              wire::Reply<wire::ShareAcknowledgeResponse> reply);

}  // namespace api
