// AlterShareGroupOffsets (key 91), v0.  KIP-932.  The group must have no members.
#include "wire/api/alter_share_group_offsets.h"

#include <utility>

#include "cmd/broker/api/share/group_handlers.h"
#include "cmd/broker/api/share/offset_changes.h"

namespace api {

void handle_alter_share_group_offsets(RequestContext& context,
                                      wire::AlterShareGroupOffsetsRequest request,
                                      wire::Reply<wire::AlterShareGroupOffsetsResponse> reply) {
  wire::ErrorCode error = wire::ErrorCode::kNone;
  auto* const protocol = share_protocol_for(context.services, request.group_id, error);
  if (protocol == nullptr)
    return reply(refused_offset_change<wire::AlterShareGroupOffsetsResponse>(error));
  protocol->alter_offsets(request, std::move(reply));
}

}  // namespace api
