// Handlers of requests about brokers, controllers and the places of replicas.
#pragma once

#include "cmd/broker/api/request_context.h"
#include "wire/api_declarations.h"
#include "wire/base/reply.h"

namespace api {

void handle_alter_replica_log_dirs(RequestContext& context,
                                   wire::AlterReplicaLogDirsRequest request,
                                   wire::Reply<wire::AlterReplicaLogDirsResponse> reply);
void handle_describe_log_dirs(RequestContext& context, wire::DescribeLogDirsRequest request,
                              wire::Reply<wire::DescribeLogDirsResponse> reply);
void handle_envelope(RequestContext& context, wire::EnvelopeRequest request,
                     wire::Reply<wire::EnvelopeResponse> reply);
void handle_describe_cluster(RequestContext& context, wire::DescribeClusterRequest request,
                             wire::Reply<wire::DescribeClusterResponse> reply);
void handle_broker_heartbeat(RequestContext& context, wire::BrokerHeartbeatRequest request,
                             wire::Reply<wire::BrokerHeartbeatResponse> reply);

}  // namespace api
