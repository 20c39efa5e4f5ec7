// StreamsGroupTopologyDescriptionUpdate (key 93), v0.  KIP-1331.
//
// Apache Kafka hands descriptions to a Java plugin, and has none unless one is configured.  This
// broker responds as Apache does without one, and so never asks a member for its description.
#include <utility>

#include "cluster/groups/cluster_metadata.h"
#include "cluster/groups/group_coordinator.h"
#include "cmd/broker/api/streams/streams_handlers.h"

namespace api {

void handle_streams_group_topology_description_update(
    RequestContext& context, wire::StreamsGroupTopologyDescriptionUpdateRequest,
    wire::Reply<wire::StreamsGroupTopologyDescriptionUpdateResponse> reply) {
  wire::StreamsGroupTopologyDescriptionUpdateResponse response;
  response.error_code = wire::ErrorCode::kUnsupportedVersion;
  if (context.services.coordinators.groups->metadata().admits(cluster::groups::GroupType::kStreams))
    response.error_message =
        "The broker has no streams group topology description plugin configured.";
  reply(std::move(response));
}

}  // namespace api
