// ConsumerGroupDescribe (key 69), v0-v1.  KIP-848.  v1: the type of each member (KIP-1099).
#include "wire/api/consumer_group_describe.h"

#include <string>
#include <utility>

#include "cluster/groups/consumer/consumer_protocol.h"
#include "cluster/groups/group_coordinator.h"
#include "cmd/broker/api/authorized_operations.h"
#include "cmd/broker/api/description.h"
#include "cmd/broker/api/groups/handlers.h"

namespace api {
namespace {

wire::ConsumerGroupDescribeResponse::DescribedGroup describe_consumer_group(
    cluster::groups::GroupCoordinator& groups, const std::string& group_id) {
  using cluster::groups::consumer::ConsumerProtocol;
  wire::ConsumerGroupDescribeResponse::DescribedGroup failed;
  failed.group_id = group_id;
  // Admin clients ask this of classic groups, too, so a refusal is not logged.
  if (!groups.metadata().is_enabled(ConsumerProtocol::kType)) {
    failed.error_code = wire::ErrorCode::kUnsupportedVersion;
  } else if (group_id.empty()) {
    failed.error_code = wire::ErrorCode::kInvalidGroupId;
  } else if (auto* protocol = groups.protocol_for<ConsumerProtocol>(
                 group_id, cluster::groups::GroupCoordinator::Access::kRead, failed.error_code)) {
    return protocol->describe(group_id);
  }
  return failed;
}

}  // namespace

void handle_consumer_group_describe(RequestContext& context,
                                    wire::ConsumerGroupDescribeRequest request,
                                    wire::Reply<wire::ConsumerGroupDescribeResponse> reply) {
  auto describe = [&groups = *context.services.coordinators.groups,
                   with_operations = request.include_authorized_operations](const std::string& id,
                                                                            auto& response) {
    auto& group = response.groups.emplace_back(describe_consumer_group(groups, id));
    if (with_operations && group.error_code == wire::ErrorCode::kNone)
      group.authorized_operations = kGroupOperations;
    return kStoreLookupMicros + kMemberMicros * group.members.size();
  };
  describe_each(context.services, std::move(request.group_ids), std::move(reply), describe);
}

}  // namespace api
