// StreamsGroupHeartbeat (key 88), v0-1.  KIP-1071.
#include <utility>

#include "cluster/groups/group_coordinator.h"
#include "cluster/groups/streams/streams_protocol.h"
#include "cmd/broker/api/groups/group_identity.h"
#include "cmd/broker/api/hints/member_watch.h"
#include "cmd/broker/api/streams/streams_handlers.h"
#include "cmd/broker/api/streams/streams_topics.h"

namespace api {

void handle_streams_group_heartbeat(RequestContext& context,
                                    wire::StreamsGroupHeartbeatRequest request,
                                    wire::Reply<wire::StreamsGroupHeartbeatResponse> reply) {
  namespace groups = cluster::groups;
  Services& services = context.services;
  groups::GroupCoordinator& coordinator = *services.coordinators.groups;
  wire::StreamsGroupHeartbeatResponse refusal;
  if (!coordinator.metadata().admits(groups::GroupType::kStreams)) {
    refusal.error_code = wire::ErrorCode::kUnsupportedVersion;
    return reply(std::move(refusal));
  }
  wire::Status checked = check_topology_topics(request);
  if (checked) checked = groups::streams::check_request(request);
  if (!checked) {
    refusal.error_code = checked.error().code;
    refusal.error_message = checked.error().detail;
    return reply(std::move(refusal));
  }
  if (const auto& watch = services.coordinators.member_watch)
    watch->on_group_heartbeat(context.connection, request, reply);
  auto* protocol = coordinator.protocol_for<groups::streams::StreamsProtocol>(
      request.group_id, groups::GroupCoordinator::Access::kWrite, refusal.error_code);
  if (protocol == nullptr) return reply(std::move(refusal));
  StreamsTopicCreation creation;
  protocol->streams_heartbeat(
      request, group_identity(context),
      [&](const auto& missing) { return creation.prepare(context, request.group_id, missing); },
      std::move(reply));
  creation.start(services);
}

}  // namespace api
