// ShareGroupDescribe (key 77), v1.  KIP-932.
#include "wire/api/share_group_describe.h"

#include <string>
#include <utility>

#include "cluster/groups/group_coordinator.h"
#include "cluster/groups/share/share_protocol.h"
#include "cmd/broker/api/authorized_operations.h"
#include "cmd/broker/api/description.h"
#include "cmd/broker/api/share/group_handlers.h"

namespace api {

void handle_share_group_describe(RequestContext& context, wire::ShareGroupDescribeRequest request,
                                 wire::Reply<wire::ShareGroupDescribeResponse> reply) {
  using cluster::groups::GroupCoordinator;
  using cluster::groups::share::ShareProtocol;
  GroupCoordinator& groups = *context.services.coordinators.groups;
  auto describe = [&groups, with_operations = request.include_authorized_operations](
                      const std::string& id, wire::ShareGroupDescribeResponse& response) {
    auto& described = response.groups.emplace_back();
    described.group_id = id;
    if (!groups.metadata().admits(ShareProtocol::kType)) {
      described.error_code = wire::ErrorCode::kUnsupportedVersion;
    } else if (id.empty()) {
      described.error_code = wire::ErrorCode::kInvalidGroupId;
    } else if (auto* const protocol = groups.protocol_for<ShareProtocol>(
                   id, GroupCoordinator::Access::kRead, described.error_code)) {
      described = protocol->describe(id);
    } else {
      described.error_message = std::string(wire::error_message(described.error_code));
    }
    if (with_operations && described.error_code == wire::ErrorCode::kNone)
      described.authorized_operations = kGroupOperations;
    return kStoreLookupMicros + kMemberMicros * described.members.size();
  };
  describe_each(context.services, std::move(request.group_ids), std::move(reply), describe);
}

}  // namespace api
