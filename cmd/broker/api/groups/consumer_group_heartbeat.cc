// ConsumerGroupHeartbeat (key 68), v0-v1.  KIP-848.  v1: regular expressions, and the consumer
// chooses its member id (KIP-1082).
#include "wire/api/consumer_group_heartbeat.h"

#include <string_view>
#include <utility>

#include "cluster/groups/consumer/consumer_protocol.h"
#include "cluster/groups/group_coordinator.h"
#include "cmd/broker/api/access/access.h"
#include "cmd/broker/api/groups/group_identity.h"
#include "cmd/broker/api/groups/handlers.h"
#include "cmd/broker/api/hints/member_watch.h"
#include "cmd/broker/api/hints/read_watch.h"

namespace api {
namespace {

cluster::groups::consumer::MayDescribe topic_rights_of(const RequestContext& context) {
  // Saves each heartbeat an allocation.
  if (context.services.clients.access_control == nullptr) {
    return [](std::string_view) { return true; };
  }
  return [access = Access(context)](std::string_view topic) {
    return access.may(Operation::kDescribe, ResourceType::kTopic, topic, Audit::kSilent);
  };
}

}  // namespace

void handle_consumer_group_heartbeat(RequestContext& context,
                                     wire::ConsumerGroupHeartbeatRequest request,
                                     wire::Reply<wire::ConsumerGroupHeartbeatResponse> reply) {
  using cluster::groups::GroupCoordinator;
  using cluster::groups::consumer::ConsumerProtocol;
  GroupCoordinator& groups = *context.services.coordinators.groups;
  wire::ConsumerGroupHeartbeatResponse refusal;
  if (!groups.metadata().admits(ConsumerProtocol::kType)) {
    refusal.error_code = wire::ErrorCode::kUnsupportedVersion;
    return reply(std::move(refusal));
  }
  const wire::Status valid =
      cluster::groups::consumer::validate_heartbeat(request, context.api_version, groups.options());
  if (!valid.ok()) {
    refusal.error_code = valid.error().code;
    refusal.error_message = valid.error().detail;
    return reply(std::move(refusal));
  }
  if (const auto& watch = context.services.coordinators.member_watch)
    watch->on_group_heartbeat(context.connection, request, reply);
  if (context.services.clients.registry != nullptr)
    watch_assignment(context.services, request.group_id, reply);
  auto* protocol = groups.protocol_for<ConsumerProtocol>(
      request.group_id, GroupCoordinator::Access::kWrite, refusal.error_code);
  if (protocol == nullptr) return reply(std::move(refusal));
  protocol->consumer_heartbeat(
      {std::move(request), group_identity(context), topic_rights_of(context)}, std::move(reply));
}

}  // namespace api
