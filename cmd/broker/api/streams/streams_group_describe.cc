// StreamsGroupDescribe (key 89), v0-1.  KIP-1071.
#include <cstdint>
#include <string>
#include <utility>

#include "cluster/groups/group_coordinator.h"
#include "cluster/groups/streams/streams_protocol.h"
#include "cmd/broker/api/authorized_operations.h"
#include "cmd/broker/api/description.h"
#include "cmd/broker/api/streams/streams_handlers.h"

namespace api {

void handle_streams_group_describe(RequestContext& context,
                                   wire::StreamsGroupDescribeRequest request,
                                   wire::Reply<wire::StreamsGroupDescribeResponse> reply) {
  namespace groups = cluster::groups;
  // See streams_group_topology_description_update.cc.
  constexpr int8_t kNotStored = 1;
  groups::GroupCoordinator& coordinator = *context.services.coordinators.groups;
  const bool is_enabled = coordinator.metadata().admits(groups::GroupType::kStreams);
  auto describe = [&coordinator, is_enabled,
                   with_operations = request.include_authorized_operations,
                   with_topology = request.include_topology_description](
                      const std::string& id, wire::StreamsGroupDescribeResponse& response) {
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
    if (described.error_code != wire::ErrorCode::kNone) return kStoreLookupMicros;
    if (with_operations) described.authorized_operations = kGroupOperations;
    if (with_topology) described.topology_description_status = kNotStored;
    return kStoreLookupMicros + kMemberMicros * described.members.size();
  };
  describe_each(context.services, std::move(request.group_ids), std::move(reply), describe);
}

}  // namespace api
