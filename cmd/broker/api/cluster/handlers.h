// Handlers of requests about brokers, controllers and the places of replicas.
//
// Each is in the file that is named as its API.  A header a family, so that a change of one does
// not compile all handlers again.
#pragma once

#include "cmd/broker/api/request_context.h"
#include "wire/base/reply.h"

namespace wire {
struct AllocateProducerIdsRequest;
struct AllocateProducerIdsResponse;
struct AlterPartitionReassignmentsRequest;
struct AlterPartitionReassignmentsResponse;
struct AlterPartitionRequest;
struct AlterPartitionResponse;
struct AlterReplicaLogDirsRequest;
struct AlterReplicaLogDirsResponse;
struct AssignReplicasToDirsRequest;
struct AssignReplicasToDirsResponse;
struct BrokerHeartbeatRequest;
struct BrokerHeartbeatResponse;
struct BrokerRegistrationRequest;
struct BrokerRegistrationResponse;
struct ControllerRegistrationRequest;
struct ControllerRegistrationResponse;
struct DescribeClusterRequest;
struct DescribeClusterResponse;
struct DescribeLogDirsRequest;
struct DescribeLogDirsResponse;
struct ElectLeadersRequest;
struct ElectLeadersResponse;
struct EnvelopeRequest;
struct EnvelopeResponse;
struct ListPartitionReassignmentsRequest;
struct ListPartitionReassignmentsResponse;
struct UnregisterBrokerRequest;
struct UnregisterBrokerResponse;
struct UnregisterControllerRequest;
struct UnregisterControllerResponse;
struct UpdateFeaturesRequest;
struct UpdateFeaturesResponse;
}  // namespace wire

namespace api {

void handle_alter_replica_log_dirs(RequestContext& context,
                                   wire::AlterReplicaLogDirsRequest request,
                                   wire::Reply<wire::AlterReplicaLogDirsResponse> reply);
void handle_describe_log_dirs(RequestContext& context, wire::DescribeLogDirsRequest request,
                              wire::Reply<wire::DescribeLogDirsResponse> reply);
void handle_elect_leaders(RequestContext& context, wire::ElectLeadersRequest request,
                          wire::Reply<wire::ElectLeadersResponse> reply);
void handle_envelope(RequestContext& context, wire::EnvelopeRequest request,
                     wire::Reply<wire::EnvelopeResponse> reply);
void handle_alter_partition_reassignments(
    RequestContext& context, wire::AlterPartitionReassignmentsRequest request,
    wire::Reply<wire::AlterPartitionReassignmentsResponse> reply);
void handle_list_partition_reassignments(
    RequestContext& context, wire::ListPartitionReassignmentsRequest request,
    wire::Reply<wire::ListPartitionReassignmentsResponse> reply);
void handle_alter_partition(RequestContext& context, wire::AlterPartitionRequest request,
                            wire::Reply<wire::AlterPartitionResponse> reply);
void handle_update_features(RequestContext& context, wire::UpdateFeaturesRequest request,
                            wire::Reply<wire::UpdateFeaturesResponse> reply);
void handle_describe_cluster(RequestContext& context, wire::DescribeClusterRequest request,
                             wire::Reply<wire::DescribeClusterResponse> reply);
void handle_broker_registration(RequestContext& context, wire::BrokerRegistrationRequest request,
                                wire::Reply<wire::BrokerRegistrationResponse> reply);
void handle_broker_heartbeat(RequestContext& context, wire::BrokerHeartbeatRequest request,
                             wire::Reply<wire::BrokerHeartbeatResponse> reply);
void handle_unregister_broker(RequestContext& context, wire::UnregisterBrokerRequest request,
                              wire::Reply<wire::UnregisterBrokerResponse> reply);
void handle_unregister_controller(RequestContext& context,
                                  wire::UnregisterControllerRequest request,
                                  wire::Reply<wire::UnregisterControllerResponse> reply);
void handle_allocate_producer_ids(RequestContext& context, wire::AllocateProducerIdsRequest request,
                                  wire::Reply<wire::AllocateProducerIdsResponse> reply);
void handle_controller_registration(RequestContext& context,
                                    wire::ControllerRegistrationRequest request,
                                    wire::Reply<wire::ControllerRegistrationResponse> reply);
void handle_assign_replicas_to_dirs(RequestContext& context,
                                    wire::AssignReplicasToDirsRequest request,
                                    wire::Reply<wire::AssignReplicasToDirsResponse> reply);

}  // namespace api
