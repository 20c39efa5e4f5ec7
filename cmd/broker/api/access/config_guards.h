// Guards of the APIs of configs, log directories and the cluster's description (guard.h).
#pragma once

#include "cmd/broker/api/access/guard.h"
#include "wire/api/alter_configs.h"
#include "wire/api/alter_replica_log_dirs.h"
#include "wire/api/describe_client_quotas.h"
#include "wire/api/describe_cluster.h"
#include "wire/api/describe_configs.h"
#include "wire/api/describe_user_scram_credentials.h"
#include "wire/api/incremental_alter_configs.h"

namespace api {

Ruling<wire::DescribeConfigsResponse> guard(const Access& access,
                                            wire::DescribeConfigsRequest& request);
Ruling<wire::AlterConfigsResponse> guard(const Access& access, wire::AlterConfigsRequest& request);
Ruling<wire::IncrementalAlterConfigsResponse> guard(const Access& access,
                                                    wire::IncrementalAlterConfigsRequest& request);
Ruling<wire::DescribeClientQuotasResponse> guard(const Access& access,
                                                 wire::DescribeClientQuotasRequest& request);
Ruling<wire::AlterReplicaLogDirsResponse> guard(const Access& access,
                                                wire::AlterReplicaLogDirsRequest& request);
Ruling<wire::DescribeUserScramCredentialsResponse> guard(
    const Access& access, wire::DescribeUserScramCredentialsRequest& request);
Ruling<wire::DescribeClusterResponse> guard(const Access& access,
                                            wire::DescribeClusterRequest& request);

}  // namespace api
