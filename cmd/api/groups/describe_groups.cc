// DescribeGroups (key 15), v0-v6.  v3: authorized operations.  v6: GROUP_ID_NOT_FOUND.
#include <optional>
#include <utility>

#include "cluster/groups/group_coordinator.h"
#include "cmd/api/authorized_operations.h"
#include "cmd/api/groups/group_identity.h"
#include "cmd/api/groups/handlers.h"

namespace api {

void handle_describe_groups(RequestContext& context, wire::DescribeGroupsRequest request,
                            wire::Reply<wire::DescribeGroupsResponse> reply) {
  if (!request.include_authorized_operations) {
    return context.services.coordinators.groups->describe_groups(
        std::move(request), group_identity(context), std::move(reply));
  }
  wire::Reply<wire::DescribeGroupsResponse> with_operations(
      [reply = std::move(reply)](std::optional<wire::DescribeGroupsResponse> response) mutable {
        if (!response) return;
        for (auto& group : response->groups) {
          if (group.error_code == wire::ErrorCode::kNone)
            group.authorized_operations = kGroupOperations;
        }
        reply(std::move(*response));
      });
  context.services.coordinators.groups->describe_groups(std::move(request), group_identity(context),
                                                        std::move(with_operations));
}

}  // namespace api
