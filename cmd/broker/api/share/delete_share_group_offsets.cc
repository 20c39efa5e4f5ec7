// DeleteShareGroupOffsets (key 92), v0.  KIP-932.  The group must have no members.
#include "wire/api/delete_share_group_offsets.h"

#include <utility>

#include "cmd/broker/api/share/group_handlers.h"
#include "cmd/broker/api/share/offset_changes.h"

namespace api {

void handle_delete_share_group_offsets(RequestContext& context,
                                       wire::DeleteShareGroupOffsetsRequest request,
                                       wire::Reply<wire::DeleteShareGroupOffsetsResponse> reply) {
  wire::ErrorCode error = wire::ErrorCode::kNone;
  auto* const protocol = share_protocol_for(context.services, request.group_id, error);
  if (protocol == nullptr)
    return reply(refused_offset_change<wire::DeleteShareGroupOffsetsResponse>(error));
  protocol->delete_offsets(request, std::move(reply));
}

}  // namespace api
