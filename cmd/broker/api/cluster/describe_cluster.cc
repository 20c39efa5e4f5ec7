// DescribeCluster (key 60), v0-v2.  v1: of brokers or of controllers (KIP-919).  v2: fenced brokers
// too.
#include "wire/api/describe_cluster.h"

#include <utility>

#include "cluster/metadata/image.h"
#include "cluster/raft/driver.h"
#include "cmd/broker/api/access/access.h"
#include "cmd/broker/api/authorized_operations.h"
#include "cmd/broker/api/cluster/handlers.h"
#include "cmd/broker/api/emulated_release.h"
#include "cmd/broker/api/leader_hint.h"
#include "cmd/broker/api/partition_view.h"

namespace api {
namespace {

using cluster::metadata::MetadataImage;
using wire::ErrorCode;

constexpr int8_t kEndpointsOfBrokers = 1;
constexpr int8_t kEndpointsOfControllers = 2;

void add_controllers(const MetadataImage& image, const std::string& listener,
                     wire::DescribeClusterResponse& response) {
  for (const auto& [id, controller] : image.cluster().controllers) {
    for (const auto& endpoint : controller->endpoints) {
      if (endpoint.name != listener) continue;
      auto& node = response.brokers.emplace_back();
      node.broker_id = id;
      node.host = endpoint.host;
      node.port = endpoint.port;
    }
  }
}

void add_brokers(const MetadataImage& image, const AdvertisedView& view, bool fenced_too,
                 wire::DescribeClusterResponse& response) {
  for (const auto& [id, broker] : image.cluster().brokers) {
    auto address = address_of(*broker, view);
    if (!address || (broker->fenced && !fenced_too)) continue;
    auto& node = response.brokers.emplace_back();
    node.broker_id = id;
    node.host = std::move(address->host);
    node.port = address->port;
    node.rack = std::move(address->rack);
    node.is_fenced = broker->fenced;
  }
}

}  // namespace

void handle_describe_cluster(RequestContext& context, wire::DescribeClusterRequest request,
                             wire::Reply<wire::DescribeClusterResponse> reply) {
  const Services& services = context.services;
  const bool to_controller = context.connection.kind == ListenerKind::kController;
  wire::DescribeClusterResponse response;
  // KIP-919: only administrators talk to controllers.
  if (to_controller && !Access(context).may(Operation::kAlter)) {
    response.error_code = ErrorCode::kClusterAuthorizationFailed;
    response.error_message = "A request to a controller needs the operation Alter on the cluster.";
    return reply(std::move(response));
  }
  if (request.endpoint_type != (to_controller ? kEndpointsOfControllers : kEndpointsOfBrokers)) {
    const bool unknown = request.endpoint_type != kEndpointsOfBrokers &&
                         request.endpoint_type != kEndpointsOfControllers;
    response.error_code =
        unknown ? ErrorCode::kUnsupportedEndpointType : ErrorCode::kMismatchedEndpointType;
    response.error_message = "The request was sent to an endpoint of the wrong type.";
    return reply(std::move(response));
  }
  response.endpoint_type = request.endpoint_type;
  response.cluster_id = services.cluster_id;
  const MetadataImage& image = *services.image;
  if (to_controller) {
    add_controllers(image, context.connection.view->listener, response);
    const auto* const raft = services.quorum.raft;
    response.controller_id = raft == nullptr ? wire::kNoNode : raft->leader().leader_id;
  } else {
    add_brokers(image, *context.connection.view, request.include_fenced_brokers, response);
    response.controller_id =
        has_zookeeper(emulated_release(context))
            ? zookeeper_controller(services)
            : controller_for_clients(image, context.connection.view->listener, services.node_id);
  }
  if (request.include_cluster_authorized_operations)
    response.cluster_authorized_operations = kClusterOperations;
  reply(std::move(response));
}

}  // namespace api
