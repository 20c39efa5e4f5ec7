// Handlers of requests for records, which the leader of a partition serves.
#pragma once

#include "cmd/broker/api/request_context.h"
#include "wire/api_declarations.h"
#include "wire/base/reply.h"

namespace api {

void handle_fetch(RequestContext& context, wire::FetchRequest request,
                  wire::Reply<wire::FetchResponse> reply);
void handle_list_offsets(RequestContext& context, wire::ListOffsetsRequest request,
                         wire::Reply<wire::ListOffsetsResponse> reply);
void handle_delete_records(RequestContext& context, wire::DeleteRecordsRequest request,
                           wire::Reply<wire::DeleteRecordsResponse> reply);
void handle_offset_for_leader_epoch(RequestContext& context,
                                    wire::OffsetForLeaderEpochRequest request,
                                    wire::Reply<wire::OffsetForLeaderEpochResponse> reply);

}  // namespace api
