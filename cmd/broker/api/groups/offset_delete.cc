// OffsetDelete (key 47), v0.  KIP-496.
#include "wire/api/offset_delete.h"

#include <optional>
#include <utility>

#include "cluster/groups/group_coordinator.h"
#include "cluster/metadata/image.h"
#include "cmd/broker/api/groups/group_identity.h"
#include "cmd/broker/api/groups/handlers.h"
#include "cmd/broker/api/groups/unknown_partitions.h"

namespace api {

void handle_offset_delete(RequestContext& context, wire::OffsetDeleteRequest request,
                          wire::Reply<wire::OffsetDeleteResponse> reply) {
  using Refused = wire::OffsetDeleteResponse::OffsetDeleteResponseTopic;
  const auto image = context.services.image;
  auto refused = take_unknown_partitions<Refused>(
      request.topics, [&image](const auto& topic) { return image->topic(topic.name); });
  wire::Reply<wire::OffsetDeleteResponse> merged(
      [refused = std::move(refused),
       reply = std::move(reply)](std::optional<wire::OffsetDeleteResponse> response) mutable {
        if (!response) return;
        // With an error of the group the response has no topics.
        if (response->error_code == wire::ErrorCode::kNone) {
          add_unknown_partitions(response->topics, std::move(refused));
        }
        reply(std::move(*response));
      });
  context.services.coordinators.groups->delete_offsets(std::move(request), group_identity(context),
                                                       std::move(merged));
}

}  // namespace api
