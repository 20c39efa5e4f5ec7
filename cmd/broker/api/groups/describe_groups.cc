// DescribeGroups (key 15), v0-v6.  v3: authorized operations.  v6: GROUP_ID_NOT_FOUND.
#include <optional>
#include <string>
#include <utility>

#include "cluster/groups/group_coordinator.h"
#include "cmd/broker/api/authorized_operations.h"
#include "cmd/broker/api/description.h"
#include "cmd/broker/api/groups/handlers.h"

namespace api {

void handle_describe_groups(RequestContext& context, wire::DescribeGroupsRequest request,
                            wire::Reply<wire::DescribeGroupsResponse> reply) {
  auto describe = [&groups = *context.services.coordinators.groups, version = context.api_version,
                   with_operations = request.include_authorized_operations](const std::string& id,
                                                                            auto& response) {
    auto& group = response.groups.emplace_back(groups.describe_group(id, version));
    if (with_operations && group.error_code == wire::ErrorCode::kNone)
      group.authorized_operations = kGroupOperations;
    return kStoreLookupMicros + kMemberMicros * group.members.size();
  };
  describe_each(context.services, std::move(request.groups), std::move(reply), describe);
}

}  // namespace api
