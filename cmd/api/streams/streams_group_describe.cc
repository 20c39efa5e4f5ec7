// StreamsGroupDescribe (key 89), v0.  KIP-1071.
#include <string>
#include <utility>

#include "cluster/groups/group_coordinator.h"
#include "cluster/groups/streams/streams_protocol.h"
#include "cmd/api/authorized_operations.h"
#include "cmd/api/streams/streams_handlers.h"

namespace api {

void handle_streams_group_describe(RequestContext& context,
                                   wire::StreamsGroupDescribeRequest request,
                                   wire::Reply<wire::StreamsGroupDescribeResponse> reply) {
  namespace groups = cluster::groups;
  groups::GroupCoordinator& coordinator = *context.services.coordinators.groups;
  const bool is_enabled = coordinator.metadata().admits(groups::GroupType::kStreams);
  wire::StreamsGroupDescribeResponse response;
  for (const std::string& id : request.group_ids) {
    auto& described = response.groups.emplace_back();
    described.group_id = id;
    if (!is_enabled) {
      described.error_code = wire::ErrorCode::kUnsupportedVersion;
    } else if (id.empty()) {
      described.error_code = wire::ErrorCode::kInvalidGroupId;
    } else if (auto* protocol = coordinator.protocol_for<groups::streams::StreamsProtocol>(
                   id, groups::GroupCoordinator::Access::kRead, described.error_code)) {
      protocol->describe(described);
    }
    if (request.include_authorized_operations && described.error_code == wire::ErrorCode::kNone)
      described.authorized_operations = kGroupOperations;
  }
  reply(std::move(response));
}

}  // namespace api
