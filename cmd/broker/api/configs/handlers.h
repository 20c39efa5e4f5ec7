// Handlers of requests about configs and client quotas.
#pragma once

#include "cmd/broker/api/request_context.h"
#include "wire/api_declarations.h"
#include "wire/base/reply.h"

namespace api {

void handle_describe_configs(RequestContext& context, wire::DescribeConfigsRequest request,
                             wire::Reply<wire::DescribeConfigsResponse> reply);
void handle_alter_configs(RequestContext& context, wire::AlterConfigsRequest request,
                          wire::Reply<wire::AlterConfigsResponse> reply);
void handle_incremental_alter_configs(RequestContext& context,
                                      wire::IncrementalAlterConfigsRequest request,
                                      wire::Reply<wire::IncrementalAlterConfigsResponse> reply);
void handle_describe_client_quotas(RequestContext& context,
                                   wire::DescribeClientQuotasRequest request,
                                   wire::Reply<wire::DescribeClientQuotasResponse> reply);
void handle_list_config_resources(RequestContext& context, wire::ListConfigResourcesRequest request,
                                  wire::Reply<wire::ListConfigResourcesResponse> reply);

}  // namespace api
