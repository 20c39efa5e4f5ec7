// ConsumerGroupDescribe (key 69), v0-v1.  KIP-848.  v1: the type of each member (KIP-1099).
#include "wire/api/consumer_group_describe.h"

#include <string>
#include <utility>

#include "cluster/groups/consumer/consumer_protocol.h"
#include "cluster/groups/group_coordinator.h"
#include "cmd/api/authorized_operations.h"
#include "cmd/api/groups/handlers.h"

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
  wire::ConsumerGroupDescribeResponse response;
  for (const std::string& id : request.group_ids) {
    auto& group = response.groups.emplace_back(
        describe_consumer_group(*context.services.coordinators.groups, id));
    if (request.include_authorized_operations && group.error_code == wire::ErrorCode::kNone) {
      group.authorized_operations = kGroupOperations;
    }
  }
  reply(std::move(response));
}

}  // namespace api
